"""What pools have got since the original Calamari, set through REST and read back with `ceph`."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.changes import (
    accepted,
    carried_out,
    ceph_json,
    ceph_pools,
    create_pool,
    pool_named,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]


@pytest.fixture(autouse=True)
def _ready(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    calamari.cluster.wait_for_health()


def test_applications_compression_targets_and_flags_are_set_and_unset(
    calamari: Calamari, pool_name: str
) -> None:
    wanted = {
        "applications": ["rgw"],
        "compression_mode": "aggressive",
        "compression_algorithm": "zstd",
        "compression_required_ratio": 0.7,
        "target_size_bytes": 1 << 30,
        "pg_num_min": 4,
        "nodelete": True,
        "nodeep-scrub": True,
    }
    pool = create_pool(calamari, pool_name, **wanted)
    assert {name: pool[name] for name in wanted} == wanted
    told = ceph_pools(calamari)[pool_name]
    assert told["application_metadata"] == {"rgw": {}}
    assert told["options"] == {
        "compression_mode": "aggressive",
        "compression_algorithm": "zstd",
        "compression_required_ratio": pytest.approx(0.7),
        "target_size_bytes": 1 << 30,
        "pg_num_min": 4,
    }
    assert {"nodelete", "nodeep-scrub"} <= set(told["flags_names"].split(","))
    path = calamari.cluster_path(f"pool/{pool['id']}")
    refused = calamari.admin.delete(path)
    assert (refused.status_code, "nodelete" in refused.text) == (409, True)
    undone = {
        "applications": ["backup", "rgw"],
        "compression_mode": "unset",
        "compression_required_ratio": 0.0,
        "target_size_bytes": 0,
        "pg_num_min": 0,
        "nodelete": False,
        "nodeep-scrub": False,
    }
    carried_out(calamari, calamari.admin.patch(path, undone))
    shown = calamari.admin.get(path).json()
    assert {name: shown[name] for name in undone} == undone
    told = ceph_pools(calamari)[pool_name]
    assert set(told["application_metadata"]) == {"backup", "rgw"}
    assert told["options"] == {"compression_algorithm": "zstd"}
    assert not {"nodelete", "nodeep-scrub"} & set(told["flags_names"].split(","))
    assert calamari.admin.patch(path, undone).status_code == 304


def test_a_pool_is_moved_to_a_rule_by_its_name(calamari: Calamari, pool_name: str) -> None:
    rule = f"{pool_name}-hdd"
    calamari.ceph("osd", "crush", "rule", "create-replicated", rule, "default", "osd", "hdd")
    try:
        number = int(ceph_json(calamari, "osd", "crush", "rule", "dump", rule)["rule_id"])
        calamari.wait_for(
            lambda: create_status(calamari, {"name": "rbd", "pg_num": 1, "crush_rule": rule}) == 409
        )
        pool = create_pool(calamari, pool_name, crush_rule=rule)
        assert (pool["crush_rule"], pool["crush_ruleset"]) == (rule, number)
        path = calamari.cluster_path(f"pool/{pool['id']}")
        carried_out(calamari, calamari.admin.patch(path, {"crush_ruleset": 0}))
        assert ceph_pools(calamari)[pool_name]["crush_rule"] == 0
        carried_out(calamari, calamari.admin.delete(path))
    finally:
        with calamari.cluster.commands() as command:
            if pool_name in ceph_pools(calamari):
                command(
                    "osd pool delete",
                    pool=pool_name,
                    pool2=pool_name,
                    yes_i_really_really_mean_it=True,
                )
            command("osd crush rule rm", name=rule)


def create_status(calamari: Calamari, body: dict[str, object]) -> int:
    """409 (the name is taken) only once the rule is known: an unknown one is named beside it."""
    reply = calamari.admin.post(calamari.cluster_path("pool"), body)
    return 0 if "crush_rule" in reply.json() else int(reply.status_code)


def test_where_pools_cannot_be_deleted_nothing_happens_and_the_reason_is_told(
    calamari: Calamari, pool_name: str
) -> None:
    pool = create_pool(calamari, pool_name)
    path = calamari.cluster_path(f"pool/{pool['id']}")
    allow_deleting(calamari, "false")
    try:
        reply = calamari.admin.delete(path)
        if reply.status_code == 202:  # our copy of the option is from before
            row = calamari.wait_for_request(accepted(reply))
            assert row["phase"] == "failed"
            assert "mon_allow_pool_delete" in row["error_message"]
        else:
            assert reply.status_code == 409
            assert "ceph config set mon mon_allow_pool_delete true" in reply.json()["detail"]
        assert pool_name in ceph_pools(calamari)
        assert pool_named(calamari, pool_name) is not None
    finally:
        allow_deleting(calamari, "true")
    carried_out(calamari, calamari.admin.delete(path))
    assert pool_name not in ceph_pools(calamari)


def allow_deleting(calamari: Calamari, value: str) -> None:
    for name in ("a", "b", "c"):
        calamari.ceph("tell", f"mon.{name}", "config", "set", "mon_allow_pool_delete", value)
