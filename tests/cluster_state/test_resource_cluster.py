"""Clusters, as the RPC answers them."""

from __future__ import annotations

import pytest

from cthulhu.errors import NotFound
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, OTHER_FSID, mon_map, osd_map, service


def test_a_cluster_is_shown_with_its_health_and_the_age_of_what_we_know(calls: Service) -> None:
    calls.cluster_says("node1", health={"status": "HEALTH_WARN"})
    (row,) = calls.get("cluster")
    assert row == calls.get(f"cluster/{FSID}") | {"age": row["age"]}
    assert row["update_time"].endswith("+00:00")
    assert 0 <= row.pop("age") < 5
    row.pop("update_time")
    assert row == {
        "id": FSID,
        "name": "ceph",
        "display_name": "ceph",
        "stale": False,
        "health": "HEALTH_WARN",
        "health_verdict": {"state": "warning", "reason": "HEALTH_WARN"},
        "last_health": "HEALTH_WARN",
        "error": None,
        "orchestrated": False,
        "client_io": "unknown",
        "pg_summary_stale": False,
        "pg_summary_cause": None,
        "pg_summary_age": None,
        "release": None,
        "release_note": None,
        "connected": False,
        "read_only": None,
        "labels": {},
        "unusable_map": None,
    }


def test_a_release_that_is_not_known_is_monitored_with_a_note(calls: Service) -> None:
    calls.cluster_says("node1", mon_map=mon_map(["a"]) | {"min_mon_release": 21})
    assert calls.get(f"cluster/{FSID}")["release_note"] is None
    calls.cluster_says(
        "node1",
        mon_map=mon_map(["a"]) | {"epoch": 4, "min_mon_release": 22},
        osd_map=osd_map({"node1": [0]}) | {"require_osd_release": "vampire"},
    )
    row = calls.get(f"cluster/{FSID}")
    assert (row["release"], row["stale"], row["error"]) == (22, False, None)
    assert row["release_note"].startswith("Ceph 22 is newer")
    assert [osd["id"] for osd in calls.get("osd", FSID)] == [0]


def test_a_cluster_of_unknown_health_is_shown_too(calls: Service) -> None:
    calls.cluster_says("node1")
    assert calls.get(f"cluster/{FSID}")["health"] is None


def test_a_deleted_cluster_takes_its_services_along_until_it_reports(calls: Service) -> None:
    calls.server_says("node1", service("osd", 0))
    calls.cluster_says("node1")
    assert calls.write("DELETE", f"cluster/{FSID}").status == 204
    assert calls.get("cluster") == []
    assert calls.get("server/node1")["services"] == []
    for path in (f"cluster/{FSID}", f"cluster/{OTHER_FSID}"):
        with pytest.raises(NotFound):
            calls.get(path)
        with pytest.raises(NotFound):
            calls.write("DELETE", path)
    calls.cluster_says("node1")
    assert len(calls.get("cluster")) == 1
