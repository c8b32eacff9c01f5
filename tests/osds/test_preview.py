"""What a change would do to the data is told before it is made, and is what then happens."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import (
    TWO_REPLICAS,
    carried_out,
    ceph_json,
    create_pool,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    wait_until_it_knows_enough(calamari)
    yield
    with calamari.cluster.commands() as command:
        command("osd in", ids=["0"])
    calamari.cluster.wait_for_health()


def foretold(calamari: Calamari, *changes: dict[str, Any]) -> dict[str, Any]:
    reply = calamari.admin.post(calamari.cluster_path("preview"), {"changes": list(changes)})
    assert reply.status_code == 200, reply
    found: dict[str, Any] = reply.json()
    return found


def placement(calamari: Calamari) -> dict[str, set[int]]:
    """Placement group to the OSDs that have it now."""
    groups = ceph_json(calamari, "pg", "dump", "pgs_brief")["pg_stats"]
    return {group["pgid"]: set(group["acting"]) for group in groups}


def test_as_many_groups_move_as_was_foretold(calamari: Calamari, pool_name: str) -> None:
    create_pool(calamari, pool_name, size=2, pg_num=16, **TWO_REPLICAS)
    calamari.cluster.wait_for_health()
    before = placement(calamari)
    body = {"in": False}
    told = foretold(calamari, {"method": "PATCH", "path": "osd/0", "body": body})
    assert placement(calamari) == before
    accepting = {"accept_risks": ["never_clean"]}  # for the pools with three replicas
    carried_out(calamari, calamari.admin.patch(calamari.cluster_path("osd/0"), body | accepting))

    def moved() -> Counter[int]:
        after = placement(calamari)
        return Counter(
            int(pgid.partition(".")[0]) for pgid in before if after[pgid] != before[pgid]
        )

    expected = {pool["id"]: pool["pgs_remapped"] for pool in told["pools"]}
    assert expected
    assert told["pgs_total"] == len(before)
    assert told["pgs_remapped"] == sum(expected.values())
    calamari.wait_for(lambda: moved() == expected, why=f"{expected} groups of each pool moved")


def test_a_copy_for_which_there_is_no_other_host_stays(calamari: Calamari) -> None:
    """Three hosts, three copies: nothing moves, and the OSD keeps what it has."""
    told = foretold(calamari, {"method": "PATCH", "path": "osd/0", "body": {"in": False}})
    assert (told["pgs_remapped"], told["bytes_to_move"], told["pgs_undersized"]) == (0, 0, 0)
    assert told["pgs_staying"] == told["pgs_total"] > 0


def test_what_operators_regret_of_a_pool_is_told_before_it_is_made(calamari: Calamari) -> None:
    body = {"name": "regretted", "pg_num": 33, "size": 2, "min_size": 1, "applications": ["rbd"]}
    told = foretold(calamari, {"method": "POST", "path": "pool", "body": body})
    assert {warning["field"] for warning in told["warnings"]} == {"pg_num"}
    assert (told["pgs_remapped"], told["uncounted"]) == (0, False)


@pytest.mark.parametrize(
    ("change", "status", "field"),
    [
        ({"method": "PATCH", "path": "osd/999", "body": {"in": False}}, 404, None),
        (
            {"method": "PATCH", "path": "crush_node/-1", "body": {"bucket_type": "chassis"}},
            400,
            "changes",
        ),
        ({"method": "POST", "path": "osd/0/command/purge", "body": {"force": True}}, 403, None),
    ],
)
def test_what_cannot_be_foretold_is_refused(
    calamari: Calamari, change: dict[str, Any], status: int, field: str | None
) -> None:
    reply = calamari.admin.post(calamari.cluster_path("preview"), {"changes": [change]})
    assert reply.status_code == status, reply
    assert reply.json()["field"] == field
