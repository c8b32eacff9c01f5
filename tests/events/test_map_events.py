"""The rules: which change of which map is which event."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from tests.fixtures.service.world import ClusterState, mon_map, mon_status, osd_map, service

pytestmark = pytest.mark.thorough

OSD_MAP, HEALTH = SyncType.OSD_MAP, SyncType.HEALTH
MON_STATUS, QUORUM_STATUS = SyncType.MON_STATUS, SyncType.QUORUM_STATUS
HOSTS = {"node1": [0, 1], "node2": [2]}
MONS = ["a", "b", "c"]


def _events(cluster: ClusterState, sync_type: SyncType, *maps: Any) -> list[tuple[str, str]]:
    for data in maps:
        cluster.receive(sync_type, data)
    return cluster.world.events()


@pytest.mark.parametrize(
    ("sync_type", "data"),
    [
        (OSD_MAP, osd_map(HOSTS, down=(0,), out=(1,), pools={1: "rbd"})),
        (HEALTH, {"status": "HEALTH_ERR"}),
        (MON_STATUS, mon_status("a", 0, 4, [0, 1], MONS)),
        (QUORUM_STATUS, {"quorum_leader_name": "a"}),
    ],
)
def test_the_first_map_of_a_type_is_no_event(
    cluster: ClusterState, sync_type: SyncType, data: Any
) -> None:
    assert _events(cluster, sync_type, data) == []


def test_a_map_that_changes_nothing_of_interest_is_no_event(cluster: ClusterState) -> None:
    assert _events(cluster, OSD_MAP, osd_map(HOSTS), osd_map(HOSTS, epoch=11)) == []


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ({}, {"down": (0,)}, [("WARNING", "OSD ceph.0 went down (on node1)")]),
        ({"down": (0,)}, {}, [("RECOVERY", "OSD ceph.0 came up (on node1)")]),
        ({}, {"out": (2,)}, [("INFO", "OSD ceph.2 marked out (on node2)")]),
        ({"out": (2,)}, {}, [("INFO", "OSD ceph.2 marked in (on node2)")]),
        (
            {},
            {"down": (0,), "out": (0, 1)},
            [
                ("WARNING", "OSD ceph.0 went down (on node1)"),
                ("INFO", "OSD ceph.0 marked out (on node1)"),
                ("INFO", "OSD ceph.1 marked out (on node1)"),
            ],
        ),
    ],
)
def test_osds_that_go_and_come(
    cluster: ClusterState,
    before: dict[str, Any],
    after: dict[str, Any],
    expected: list[tuple[str, str]],
) -> None:
    assert _events(cluster, OSD_MAP, osd_map(HOSTS, **before), osd_map(HOSTS, **after)) == expected


@pytest.mark.parametrize(
    ("down", "facts", "expected"),
    [
        ((), {"down_at": 11, "up_from": 12}, ["went down", "came up"]),
        ((0,), {"up_from": 11, "down_at": 12}, ["came up", "went down"]),
        ((), {"down_at": 10, "up_from": 5}, []),
        ((0,), {"up_from": 9, "down_at": 10}, []),
    ],
)
def test_changes_in_skipped_epochs_are_events(
    cluster: ClusterState, down: tuple[int, ...], facts: dict[str, int], expected: list[str]
) -> None:
    first = osd_map(HOSTS, down=down, epoch=10)
    second = osd_map(HOSTS, down=down, epoch=13)
    second["osds"][0].update(facts)
    events = _events(cluster, OSD_MAP, first, second)
    assert [message for _, message in events] == [f"OSD ceph.0 {w} (on node1)" for w in expected]


def test_osds_added_and_removed(cluster: ClusterState) -> None:
    metadata = {0: "node1", 9: "node3"}
    first = osd_map({"node1": [0], "node3": [9]}, metadata=metadata)
    second = osd_map({"node1": [0], "node2": [2]}, metadata=metadata)
    assert _events(cluster, OSD_MAP, first, second) == [
        ("INFO", "OSD ceph.2 (on node2) added to the cluster map"),
        ("INFO", "OSD ceph.9 (on node3) removed from the cluster map"),
    ]


def test_an_osd_event_belongs_to_its_cluster_server_and_service(cluster: ClusterState) -> None:
    cluster.world.heartbeat("node1.example.com", service("osd", 0), service("osd", 1))
    _events(cluster, OSD_MAP, osd_map(HOSTS), osd_map(HOSTS, down=(0,)))
    event = cluster.world.messages("event")[-1]
    assert event["message"] == "OSD ceph.0 went down (on node1.example.com)"
    assert (event["fsid"], event["fqdn"]) == (cluster.view.fsid, "node1.example.com")
    assert (event["service_type"], event["service_id"]) == ("osd", "0")


def test_a_removed_osd_of_a_managed_host_belongs_to_it(cluster: ClusterState) -> None:
    cluster.world.heartbeat("node1.example.com")
    first = osd_map({"node1": [0]}, metadata={0: "node1"})
    _events(cluster, OSD_MAP, first, osd_map({}))
    assert cluster.world.messages("event")[-1]["fqdn"] == "node1.example.com"


def test_an_osd_of_which_no_host_is_known_is_named_without_one(cluster: ClusterState) -> None:
    first, second = osd_map(HOSTS), osd_map(HOSTS, down=(0,))
    first["tree"] = second["tree"] = {"nodes": [], "stray": []}
    assert _events(cluster, OSD_MAP, first, second) == [("WARNING", "OSD ceph.0 went down")]


def test_pools_added_and_removed(cluster: ClusterState) -> None:
    first = osd_map(HOSTS, pools={1: "rbd", 2: "old"})
    second = osd_map(HOSTS, pools={1: "renamed", 3: "new"})
    assert _events(cluster, OSD_MAP, first, second) == [
        ("INFO", "pool ceph.3 added to cluster ceph (name: new)"),
        ("INFO", "pool ceph.2 removed from cluster ceph (name: old)"),
    ]


def test_mons_that_leave_and_join_the_quorum(cluster: ClusterState) -> None:
    cluster.world.heartbeat("node3", service("mon", "c"))
    events = _events(
        cluster,
        MON_STATUS,
        mon_status("a", 0, 4, [0, 1, 2], MONS),
        mon_status("a", 0, 6, [0, 1], MONS),
        mon_status("a", 0, 8, [0, 1, 2], MONS),
    )
    assert events[1:] == [
        ("WARNING", "Mon 'ceph.c' left quorum (on node3)"),
        ("RECOVERY", "Mon 'ceph.c' joined quorum (on node3)"),
    ]


def test_a_mon_that_changes_its_rank_has_not_left_the_quorum(cluster: ClusterState) -> None:
    before = mon_status("b", 1, 4, [0, 1, 2], ["a", "b", "c"])
    after = mon_status("b", 0, 6, [0, 1], ["b", "c"])
    assert _events(cluster, MON_STATUS, before, after) == [("WARNING", "Mon 'ceph.a' left quorum")]


def test_a_new_leader_is_an_event(cluster: ClusterState) -> None:
    cluster.receive(SyncType.MON_MAP, mon_map(MONS))
    events = _events(
        cluster,
        QUORUM_STATUS,
        {"quorum_leader_name": "a"},
        {"quorum_leader_name": "a"},
        {"quorum_leader_name": "b"},
        {"quorum_leader_name": ""},
    )
    assert events == [("INFO", "Mon 'ceph.b' now quorum leader")]


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("OK", "WARN", ("WARNING", "degraded from HEALTH_OK to HEALTH_WARN")),
        ("OK", "ERR", ("ERROR", "degraded from HEALTH_OK to HEALTH_ERR")),
        ("WARN", "ERR", ("ERROR", "degraded from HEALTH_WARN to HEALTH_ERR")),
        ("ERR", "WARN", ("RECOVERY", "recovered from HEALTH_ERR to HEALTH_WARN")),
        ("WARN", "OK", ("RECOVERY", "recovered from HEALTH_WARN to HEALTH_OK")),
    ],
)
def test_health_that_gets_worse_or_better(
    cluster: ClusterState, before: str, after: str, expected: tuple[str, str]
) -> None:
    events = _events(
        cluster, HEALTH, {"status": f"HEALTH_{before}"}, {"overall_status": f"HEALTH_{after}"}
    )
    severity, words = expected
    assert events == [(severity, f"Health of cluster 'ceph' {words}")]


def _health(muted: bool = False, **checks: str) -> dict[str, Any]:
    """Code to severity. The level stays the same, whatever the checks say."""
    return {
        "status": "HEALTH_ERR",
        "checks": {
            code: {"severity": f"HEALTH_{level}", "summary": {"message": "1 osds down"}}
            for code, level in checks.items()
        },
        "mutes": [{"code": code} for code in checks if muted],
    }


def test_a_health_check_is_an_event_when_it_comes_gets_worse_and_ends(
    cluster: ClusterState,
) -> None:
    reports = [{}, {"OSD_DOWN": "WARN"}, {"OSD_DOWN": "ERR"}, {"OSD_DOWN": "WARN"}, {}]
    events = _events(cluster, HEALTH, *(_health(**checks) for checks in reports))
    assert events == [
        ("WARNING", "Health check OSD_DOWN of cluster 'ceph': 1 osds down"),
        ("ERROR", "Health check OSD_DOWN of cluster 'ceph': 1 osds down"),
        ("RECOVERY", "Health check OSD_DOWN of cluster 'ceph' is over"),
    ]


def test_a_muted_health_check_is_no_event_until_it_is_unmuted(cluster: ClusterState) -> None:
    muted = _health(muted=True, OSD_DOWN="WARN")
    assert _events(cluster, HEALTH, _health(), muted, _health(), muted) == []
    unmuted = _health(OSD_DOWN="WARN")
    told = [("WARNING", "Health check OSD_DOWN of cluster 'ceph': 1 osds down")]
    assert _events(cluster, HEALTH, unmuted, muted, _health()) == told


def test_a_rack_that_goes_down_is_one_event_for_each_osd(cluster: ClusterState) -> None:
    hosts = {f"node{n}": list(range(n * 24, n * 24 + 24)) for n in range(20)}
    down = tuple(range(480))
    events = _events(cluster, OSD_MAP, osd_map(hosts), osd_map(hosts, down=down))
    assert len(events) == 480
