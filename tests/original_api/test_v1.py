"""The old API's forms, out of scripted replies of cthulhu."""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from calamari_rest.roles import Role
from calamari_rest.v1 import pg_states
from tests.fixtures.web.fake_cthulhu import FSID, FakeCthulhu, Scripted
from tests.fixtures.web.in_process import client_of
from tests.fixtures.web.metrics_world import now, write

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

V1 = f"/api/v1/cluster/{FSID}"
RPC = f"/v1/cluster/{FSID}"
CLUSTER = {"id": FSID, "name": "ceph", "update_time": "2014-11-06T21:15:15.168126+00:00"}
OSDS = [
    {"osd": 0, "uuid": "u0", "up": 1, "in": 1, "up_from": 5, "public_addr": "10.0.0.1:6800/1"},
    {"osd": 1, "uuid": "u1", "up": 0, "in": 1, "up_from": 6},
    {"osd": 2, "uuid": "u2", "up": 0, "in": 0, "up_from": 0},
]
OSD_MAP = {
    "osds": OSDS,
    "pools": [{"pool": 1, "pool_name": "rbd", "quota_max_bytes": 9, "quota_max_objects": 0}],
}
PG_SUMMARY = {
    "all": {"active+clean": 20, "active+degraded": 4},
    "by_osd": {"0": {"active+clean": 20, "active+degraded": 4}, "1": {"active+degraded": 4}},
}
FS_MAP = {"filesystems": [{"mdsmap": {"max_mds": 3, "in": [0], "up": {"mds_0": 1, "mds_1": 2}}}]}


@pytest.fixture
def old(reader: Client, cthulhu: FakeCthulhu) -> Client:
    script = cthulhu.script
    script("GET", "/v1/cluster", [CLUSTER])
    script("GET", f"/v1/cluster/{FSID}", CLUSTER)
    script("GET", f"{RPC}/sync_object/osd_map", OSD_MAP)
    script("GET", f"{RPC}/sync_object/pg_summary", PG_SUMMARY)
    script("GET", f"{RPC}/sync_object/mds_map", FS_MAP)
    script("GET", f"{RPC}/sync_object/health", {"overall_status": "HEALTH_OK"})
    script("GET", f"{RPC}/mon", [{"in_quorum": True}, {"in_quorum": True}, {"in_quorum": False}])
    script("GET", f"{RPC}/osd", [{"id": 0, "server": "a.b", "pools": [1]}])
    services = [
        {"type": "osd", "id": "0", "fsid": FSID},
        {"type": "osd", "id": "0", "fsid": "another"},
    ]
    script("GET", f"{RPC}/server", [{"fqdn": "a.b", "hostname": "a", "services": services}])
    return reader


def get(client: Client, path: str) -> Any:
    reply = client.get(f"{V1}{path}")
    assert reply.status_code == 200, reply.content
    return reply.json()


def test_times_are_also_in_milliseconds(old: Client) -> None:
    expected = {
        "id": FSID,
        "name": "ceph",
        "cluster_update_time": "2014-11-06T21:15:15.168126+00:00",
        "cluster_update_time_unix": 1415308515168,
    }
    assert get(old, "") == expected
    assert old.get("/api/v1/cluster").json() == [expected]
    assert get(old, "/health")["report"] == {"overall_status": "HEALTH_OK"}


def test_the_counters_sort_everything_into_three_classes(old: Client) -> None:
    counters = get(old, "/health_counters")
    assert counters["osd"] == {
        "ok": {"count": 1, "states": {"up/in": 1}},
        "warn": {"count": 1, "states": {"down/in": 1}},
        "critical": {"count": 1, "states": {"down/out": 1}},
    }
    assert counters["mon"] == {
        "ok": {"count": 2, "states": {"in": 2}},
        "warn": {"count": 0, "states": {}},
        "critical": {"count": 1, "states": {"out": 1}},
    }
    assert counters["pg"]["ok"] == {"count": 20, "states": {"active": 20, "clean": 20}}
    assert counters["pg"]["warn"] == {"count": 4, "states": {"degraded": 4}}
    assert counters["mds"] == {"total": 3, "up_in": 1, "up_not_in": 1, "not_up_not_in": 1}


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        ("active+clean", "ok"),
        ("active+clean+snaptrim", "ok"),
        ("active+clean+scrubbing+deep", "warn"),
        ("active+undersized+degraded", "warn"),
        ("active+remapped+backfill_wait", "warn"),
        ("active+clean+inconsistent", "critical"),
        ("down+remapped", "critical"),
        ("unknown", "critical"),
        ("of_a_later_release", "critical"),
    ],
)
def test_a_placement_group_counts_where_its_worst_state_belongs(state: str, expected: str) -> None:
    counted = pg_states.counted({state: 7})
    assert {name: entry["count"] for name, entry in counted.items() if entry["count"]} == {
        expected: 7
    }


def test_osds_tell_host_pools_and_the_states_of_their_placement_groups(old: Client) -> None:
    reply = get(old, "/osd")
    first = reply["osds"][0]
    assert (first["id"], first["osd"], first["up"], first["in"]) == (0, 0, 1, 1)
    assert (first["host"], first["fqdn"], first["pools"]) == ("a", "a.b", ["rbd"])
    assert first["pg_states"] == {"active": 24, "clean": 20, "degraded": 4}
    assert reply["pg_state_counts"] == {"active": 2, "clean": 1, "degraded": 2}
    clean = get(old, "/osd?pg_states=CLEAN,nosuch")
    assert [osd["id"] for osd in clean["osds"]] == [0]
    assert clean["pg_state_counts"] == reply["pg_state_counts"]


def test_one_osd_is_the_entry_of_the_map(old: Client) -> None:
    assert get(old, "/osd/1") == {"osd": OSDS[1]}
    assert old.get(f"{V1}/osd/9").status_code == 404


@pytest.mark.parametrize("missing", ["osd_map", "pg_summary"])
def test_before_the_maps_are_there_the_osds_are_202(
    old: Client, cthulhu: FakeCthulhu, missing: str
) -> None:
    cthulhu.replies["GET", f"{RPC}/sync_object/{missing}"] = Scripted(raw=b"null")
    reply = old.get(f"{V1}/osd")
    assert (reply.status_code, reply.json()) == (202, [])


def test_what_cannot_be_asked_is_null_and_not_nothing(old: Client, cthulhu: FakeCthulhu) -> None:
    for name in ("df", "pool_stats"):
        cthulhu.problem("GET", f"{RPC}/{name}", 503, "cluster_unavailable", "nobody there")
    assert get(old, "/space") == {
        "space": {"used_bytes": None, "capacity_bytes": None, "free_bytes": None}
    }
    (pool,) = get(old, "/pool")
    assert pool == {
        "id": 1,
        "cluster": FSID,
        "pool_id": 1,
        "name": "rbd",
        "quota_max_bytes": 9,
        "quota_max_objects": 0,
        "used_objects": None,
        "used_bytes": None,
    }


def test_space_and_pools_tell_what_is_used(old: Client, cthulhu: FakeCthulhu) -> None:
    stats = {"total_used_raw_bytes": 3, "total_bytes": 10, "total_avail_bytes": 7}
    cthulhu.script("GET", f"{RPC}/df", {"stats": stats})
    cthulhu.script("GET", f"{RPC}/pool_stats", [{"id": 1, "num_objects": 2, "num_bytes": 8}])
    space = get(old, "/space")["space"]
    assert space == {"used_bytes": 3, "capacity_bytes": 10, "free_bytes": 7}
    assert get(old, "/pool/1")["used_objects"] == 2
    assert get(old, "/pool/1")["used_bytes"] == 8
    assert old.get(f"{V1}/pool/9").status_code == 404


def test_space_comes_from_the_metrics_while_the_cluster_cannot_be_asked(
    old: Client, cthulhu: FakeCthulhu, settings: Any
) -> None:
    cthulhu.problem("GET", f"{RPC}/df", 503, "cluster_unavailable", "nobody there")
    root = settings.CALAMARI_WHISPER_PATH
    for series, value in (("total_used_raw", 3), ("total", 10), ("total_avail", 7)):
        write(root, f"ceph.cluster.{FSID}.df.{series}_bytes", [value], until=now() - 7200)
    reply = old.get(f"{V1}/space")
    assert reply.json()["space"] == {"used_bytes": 3, "capacity_bytes": 10, "free_bytes": 7}
    assert reply["X-Calamari-Stale"] == "true"
    assert float(reply["X-Calamari-Age"]) >= 7200


def test_servers_name_their_services_of_this_cluster(old: Client) -> None:
    assert get(old, "/server") == [
        {
            "addr": "a.b",
            "hostname": "a",
            "name": "a",
            "services": [{"type": "osd", "service_id": "0", "name": "osd.0"}],
        }
    ]


def test_a_map_is_fetched_again_only_when_it_has_changed(old: Client, cthulhu: FakeCthulhu) -> None:
    path = f"{RPC}/sync_object/osd_map"
    cthulhu.script("GET", path, OSD_MAP, headers={"ETag": '"one"'})
    for _ in range(2):
        assert len(get(old, "/osd")["osds"]) == 3
    cthulhu.script("GET", path, OSD_MAP | {"osds": OSDS[:1]}, headers={"ETag": '"two"'})
    assert len(get(old, "/osd")["osds"]) == 1


def test_it_needs_a_role_and_only_reads(db: None, cthulhu: FakeCthulhu) -> None:
    for role in (None, Role.NONE):
        assert client_of(role).get(V1).status_code == 403
    writer = client_of(Role.READ_WRITE)
    for method in ("POST", "PUT", "PATCH", "DELETE"):
        assert writer.generic(method, f"{V1}/osd", b"{}").status_code == 405
    assert not cthulhu.calls


def test_without_a_manager_no_pg_counts_as_clean(old: Client, cthulhu: FakeCthulhu) -> None:
    cthulhu.script("GET", f"/v1/cluster/{FSID}", CLUSTER | {"pg_summary_stale": True})
    reply = old.get(f"{V1}/health_counters")
    assert reply["X-Calamari-Stale"] == "true"
    assert reply.json()["pg"]["ok"]["count"] == 0
    assert reply.json()["pg"]["critical"]["states"] == {"unknown": 24}
    assert get(old, "/osd")["pg_state_counts"] == {"unknown": 2}
