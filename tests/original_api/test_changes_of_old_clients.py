"""The original's clients know nothing of risks. Their ordinary changes pass as they send them, and
a harmful one is refused with the step that lets it go on."""

from __future__ import annotations

from typing import Any

import pytest

from tests.fixtures import crush
from tests.fixtures.changes import (
    carried_out,
    create_pool,
    pool_named,
    put_back,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(600)]


def change(calamari: Calamari, method: str, path: str, body: Any = None) -> None:
    reply = calamari.admin.request(method, calamari.cluster_path(path), body)
    assert reply.status_code == 202, (method, path, body, reply.text)
    carried_out(calamari, reply, 120)


def test_a_pool_is_created_changed_and_deleted(calamari: Calamari, pool_name: str) -> None:
    wait_until_it_knows_enough(calamari)
    path = f"pool/{create_pool(calamari, pool_name, size=3, min_size=2)['id']}"
    for body in (
        {"pg_num": 8, "pgp_num": 8},
        {"quota_max_objects": 1000, "quota_max_bytes": 1 << 30},
        {"quota_max_objects": 0, "quota_max_bytes": 0},
        {"name": f"{pool_name}-renamed"},
        {"name": pool_name},
    ):
        change(calamari, "PATCH", path, body)
    change(calamari, "DELETE", path)


def test_osds_and_flags_are_changed(calamari: Calamari) -> None:
    for body in ({"reweight": 0.9}, {"reweight": 1.0}):
        change(calamari, "PATCH", "osd/0", body)
    for command in ("scrub", "deep_scrub"):
        change(calamari, "POST", f"osd/0/command/{command}")
    flags = "noout", "noscrub", "nodeep-scrub", "nobackfill", "norecover", "noin"
    try:
        change(calamari, "PATCH", "osd_config", dict.fromkeys(flags, True))
    finally:
        put_back(calamari, calamari.cluster_path("osd_config"), dict.fromkeys(flags, False))


def test_the_only_osd_of_one_of_three_hosts_is_marked_out_once_that_is_accepted(
    calamari: Calamari,
) -> None:
    refusal = calamari.admin.patch(calamari.cluster_path("osd/0"), {"in": False})
    assert (refusal.status_code, "add to accept_risks: never_clean" in refusal.text) == (409, True)
    assert calamari.cluster.command("osd dump")["osds"][0]["in"]
    change(calamari, "PATCH", "osd/0", {"in": False, "accept_risks": ["never_clean"]})
    change(calamari, "PATCH", "osd/0", {"in": True})


def test_a_rack_is_added_and_the_crush_map_is_uploaded(calamari: Calamari) -> None:
    with crush.put_back(calamari):
        change(calamari, "POST", "crush_node", {"bucket_type": "rack", "name": "r1", "items": []})
        change(calamari, "DELETE", f"crush_node/{crush.node(calamari, 'r1')['id']}")
        path = calamari.cluster_path("crush_map")
        text = calamari.admin.get(path).json().encode()
        reply = calamari.admin.request("POST", path, None, {"Content-Type": "text/plain"}, text)
        assert reply.status_code == 200, reply.text


def test_a_harmful_change_is_refused_with_its_step(calamari: Calamari, pool_name: str) -> None:
    wait_until_it_knows_enough(calamari)
    path = f"pool/{create_pool(calamari, pool_name)['id']}"
    body = {"size": 2, "min_size": 1}
    refusal = calamari.admin.patch(calamari.cluster_path(path), body)
    assert (refusal.status_code, "add to accept_risks: " in refusal.text) == (409, True), refusal
    pool = pool_named(calamari, pool_name)
    assert pool is not None
    assert pool["min_size"] == 2
    accepted = [entry for risk in refusal.json()["risks"] for entry in risk["accept"]]
    change(calamari, "PATCH", path, body | {"accept_risks": accepted})
