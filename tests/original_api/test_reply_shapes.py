"""The fields that clients of the original read: each is there, and of its type. More may be."""

from __future__ import annotations

from typing import Any

import pytest

from tests.fixtures.stack import Calamari

from .conftest import Ids

pytestmark = [pytest.mark.slow, pytest.mark.smoke, pytest.mark.blocking("ceph18", "ceph20")]

NUMBER = (int, float)
TEXT_OR_NULL = (str, type(None))
NUMBER_OR_NULL = (int, float, type(None))

CLUSTER = {"id": str, "name": str, "update_time": str}
USER = {"id": int, "username": str, "email": str}
OSD = {
    "id": int,
    "uuid": str,
    "up": bool,
    "in": bool,
    "reweight": NUMBER,
    "server": TEXT_OR_NULL,
    "public_addr": str,
    "cluster_addr": str,
    "pools": list,
    "valid_commands": list,
    "crush_node_ancestry": list,
    "backend_partition_path": TEXT_OR_NULL,
    "backend_device_node": TEXT_OR_NULL,
    "osd_data": TEXT_OR_NULL,
    "osd_journal": TEXT_OR_NULL,
}
POOL = {
    "id": int,
    "name": str,
    "full": bool,
    "hashpspool": bool,
    "size": int,
    "min_size": int,
    "pg_num": int,
    "pgp_num": int,
    "crush_ruleset": int,
    "crash_replay_interval": int,
    "quota_max_objects": int,
    "quota_max_bytes": int,
    "type": str,
    "erasure_code_profile": TEXT_OR_NULL,
}
POOL_STATS = {
    "name": str,
    **dict.fromkeys(
        (
            "num_objects",
            "num_object_clones",
            "num_object_copies",
            "num_objects_missing_on_primary",
            "num_objects_unfound",
            "num_objects_degraded",
            "num_bytes",
            "num_kb",
            "num_rd",
            "num_rd_kb",
            "num_wr",
            "num_wr_kb",
        ),
        int,
    ),
}
REQUEST = {
    "id": str,
    "state": str,
    "error": bool,
    "error_message": str,
    "status": str,
    "headline": str,
    "requested_at": str,
    "completed_at": TEXT_OR_NULL,
}
EVENT = {"when": str, "severity": str, "message": str}
SERVER = {
    "fqdn": str,
    "hostname": str,
    "managed": bool,
    "last_contact": TEXT_OR_NULL,
    "boot_time": TEXT_OR_NULL,
    "ceph_version": TEXT_OR_NULL,
    "services": list,
}
SERVER_IN_CLUSTER = SERVER | dict.fromkeys(
    ("frontend_addr", "backend_addr", "frontend_iface", "backend_iface"), TEXT_OR_NULL
)
SERVICE = {"type": str, "id": str, "fsid": str, "running": bool}
MON = {
    "name": str,
    "rank": int,
    "in_quorum": bool,
    "server": TEXT_OR_NULL,
    "addr": str,
    "leader": bool,
}
NODE = {
    "id": int,
    "name": str,
    "bucket_type": str,
    "alg": str,
    "hash": str,
    "weight": NUMBER,
    "items": list,
}
ITEM = {"id": int, "weight": NUMBER, "pos": int}
RULE = {
    "id": int,
    "name": str,
    "type": str,
    "ruleset": int,
    "min_size": int,
    "max_size": int,
    "osd_count": int,
    "steps": list,
}
PAGE = {"count": int, "next": TEXT_OR_NULL, "previous": TEXT_OR_NULL, "results": list}
FLAGS = ("pause", "noup", "nodown", "noout", "noin", "nobackfill", "norecover", "noscrub")


def wrong(row: dict[str, Any], shape: dict[str, Any]) -> list[str]:
    """What of the shape is missing, or of another type."""
    return [
        f"{name}: {row.get(name, 'missing')!r}"
        for name, kind in shape.items()
        if name not in row
        or not isinstance(row[name], kind)
        # bool is an int in Python, and not in JSON
        or (isinstance(row[name], bool) and kind in (int, NUMBER))
    ]


@pytest.mark.parametrize(
    ("url", "shape"),
    [
        ("cluster", CLUSTER),
        ("user", USER),
        ("cluster/{fsid}/osd", OSD),
        ("cluster/{fsid}/pool", POOL),
        ("cluster/{fsid}/pool/stats", POOL_STATS),
        ("cluster/{fsid}/server", SERVER_IN_CLUSTER),
        ("server", SERVER),
        ("cluster/{fsid}/mon", MON),
        ("cluster/{fsid}/crush_node", NODE),
        ("cluster/{fsid}/crush_rule", RULE),
        ("cluster/{fsid}/crush_rule_set", {"id": int, "rules": list}),
        ("cluster/{fsid}/crush_type", {"id": int, "name": str}),
        ("cluster/{fsid}/config", {"key": str, "value": str}),
        ("key", {"id": str, "status": str}),
    ],
)
def test_each_row_of_a_list_has_the_originals_fields(
    calamari: Calamari, ids: Ids, url: str, shape: dict[str, Any]
) -> None:
    rows = calamari.admin.get(url.format_map(ids)).json()
    assert isinstance(rows, list)
    assert rows
    assert not [problem for row in rows for problem in wrong(row, shape)]


@pytest.mark.parametrize(
    ("url", "shape"),
    [
        ("cluster/{fsid}", CLUSTER),
        ("user/me", USER),
        ("cluster/{fsid}/osd/{osd}", OSD),
        ("cluster/{fsid}/pool/{pool}", POOL),
        ("cluster/{fsid}/pool/{pool}/stats", POOL_STATS),
        (
            "cluster/{fsid}/stats",
            {"kb": int, "kb_used": int, "kb_avail": int, "num_objects": int},
        ),
        ("request/{request}", REQUEST),
        ("cluster/{fsid}/server/{fqdn}", SERVER_IN_CLUSTER),
        ("server/{fqdn}", SERVER),
        ("cluster/{fsid}/mon/{mon}", MON),
        ("cluster/{fsid}/crush_node/{node}", NODE),
        ("cluster/{fsid}/crush_rule/{rule}", RULE),
        ("cluster/{fsid}/osd_config", dict.fromkeys((*FLAGS, "nodeep-scrub"), bool)),
        ("cluster/{fsid}/config/{option}", {"key": str, "value": str}),
        ("cluster/{fsid}/osd/{osd}/command/scrub", {"valid": bool}),
        ("event", PAGE),
        ("request", PAGE),
        ("key/{minion}", {"id": str, "status": str}),
        (
            "info",
            dict.fromkeys(
                (
                    "version",
                    "license",
                    "registered",
                    "hostname",
                    "fqdn",
                    "ipaddr",
                    "bootstrap_url",
                    "bootstrap_rhel",
                    "bootstrap_ubuntu",
                ),
                str,
            ),
        ),
        (
            "cluster/{fsid}/sync_object/osd_map",
            {
                "epoch": int,
                "osds": list,
                "pools": list,
                "tree": dict,
                "crush": dict,
                "crush_map_text": str,
                "osd_metadata": list,
            },
        ),
        (
            "cluster/{fsid}/sync_object/pg_summary",
            {"by_osd": dict, "by_pool": dict, "all": dict},
        ),
        (
            "cluster/{fsid}/sync_object/health",
            {"overall_status": str, "summary": list, "timechecks": dict},
        ),
        (
            "cluster/{fsid}/mon/{mon}/status",
            {"election_epoch": int, "state": str, "monmap": dict, "rank": int, "quorum": list},
        ),
    ],
)
def test_an_object_has_the_originals_fields(
    calamari: Calamari, ids: Ids, url: str, shape: dict[str, Any]
) -> None:
    row = calamari.admin.get(url.format_map(ids)).json()
    assert wrong(row, shape) == []


def test_the_rows_of_events_requests_services_and_items_have_them_too(
    calamari: Calamari, ids: Ids
) -> None:
    admin = calamari.admin
    events = admin.get("event").json()["results"]
    requests = admin.get("request").json()["results"]
    server = admin.get(f"server/{ids['fqdn']}").json()
    nodes = admin.get(f"cluster/{ids['fsid']}/crush_node").json()
    items = [item for node in nodes for item in node["items"]]
    for rows, shape in (
        (events, EVENT),
        (requests, REQUEST),
        (server["services"], SERVICE),
        (items, ITEM),
    ):
        assert rows
        assert not [problem for row in rows for problem in wrong(row, shape)]


def test_a_pools_defaults_have_all_fields_and_null_for_what_must_be_chosen(
    calamari: Calamari, ids: Ids
) -> None:
    defaults = calamari.admin.get(f"cluster/{ids['fsid']}/pool?defaults").json()
    chosen = ("name", "id", "pg_num", "pgp_num", "full")
    assert {name: defaults[name] for name in chosen} == dict.fromkeys(chosen)
    given = {name: kind for name, kind in POOL.items() if name not in chosen}
    del given["type"], given["erasure_code_profile"]
    assert wrong(defaults, given) == []


def test_lists_of_plain_values(calamari: Calamari, ids: Ids) -> None:
    admin, base = calamari.admin, f"cluster/{ids['fsid']}"
    assert set(admin.get(f"{base}/sync_object").json()) >= {
        "mds_map",
        "osd_map",
        "mon_map",
        "mon_status",
        "quorum_status",
        "pg_summary",
        "health",
        "config",
    }
    commands = admin.get(f"{base}/osd/command").json()
    assert commands == ["scrub", "deep_scrub", "repair"]
    valid = admin.get(f"{base}/osd/{ids['osd']}/command").json()
    assert valid[ids["osd"]]["valid_commands"] == ["scrub", "deep_scrub", "repair"]
    assert isinstance(admin.get(f"{base}/crush_map").json(), str)


def test_times_are_iso_8601_with_a_zone(calamari: Calamari, ids: Ids) -> None:
    from datetime import datetime

    admin = calamari.admin
    request = admin.get(f"request/{ids['request']}").json()
    times = [
        admin.get(f"cluster/{ids['fsid']}").json()["update_time"],
        request["requested_at"],
        request["completed_at"],
        admin.get(f"server/{ids['fqdn']}").json()["last_contact"],
        admin.get("event").json()["results"][0]["when"],
    ]
    for text in times:
        assert datetime.fromisoformat(text).utcoffset() is not None, text


CLASSES = ("ok", "warn", "critical")


def test_the_old_apis_shapes(calamari: Calamari, ids: Ids) -> None:
    def get(path: str) -> Any:
        reply = calamari.admin.get(f"/api/v1/cluster/{ids['fsid']}{path}")
        assert reply.status_code == 200, reply
        return reply.json()

    times = {"cluster_update_time": str, "cluster_update_time_unix": int}
    assert wrong(get(""), {"id": str, "name": str, **times}) == []
    # milliseconds: a number of seconds would lie in 1970
    assert get("")["cluster_update_time_unix"] > 1_500_000_000_000
    assert wrong(get("/health"), {"report": dict, **times}) == []
    counters = get("/health_counters")
    assert wrong(counters, times) == []
    for kind in ("pg", "mon", "osd"):
        for name in CLASSES:
            assert wrong(counters[kind][name], {"count": int, "states": dict}) == []
    assert (
        wrong(counters["mds"], dict.fromkeys(("total", "up_in", "up_not_in", "not_up_not_in"), int))
        == []
    )
    assert counters["osd"]["ok"]["states"]["up/in"] >= 1
    assert counters["mon"]["ok"]["states"]["in"] >= 1
    space = get("/space")["space"]
    assert wrong(space, dict.fromkeys(("used_bytes", "capacity_bytes", "free_bytes"), int)) == []
    assert 0 < space["free_bytes"] <= space["capacity_bytes"]
    # After an earlier test has restarted the manager, the PGs can be unknown until the next dump
    calamari.wait_for(lambda: "active" in get("/osd")["pg_state_counts"], 60, 0.5)
    osds = get("/osd")
    assert wrong(osds, {"osds": list, "pg_state_counts": dict}) == []
    shape = dict.fromkeys(
        (
            "uuid",
            "public_addr",
            "cluster_addr",
            "heartbeat_back_addr",
            "heartbeat_front_addr",
            "host",
            "fqdn",
        ),
        str,
    )
    shape |= dict.fromkeys(("id", "osd", "up", "in", "up_from"), int)
    for osd in osds["osds"]:
        assert wrong(osd, shape | {"pg_states": dict, "pools": list}) == []
    assert osds["pg_state_counts"]["active"] == len(osds["osds"])
    assert get("/osd?pg_states=nosuch")["osds"] == []
    assert len(get("/osd?pg_states=nosuch,active")["osds"]) == len(osds["osds"])
    assert get(f"/osd/{ids['osd']}")["osd"]["osd"] == int(ids["osd"])
    pools = get("/pool")
    shape = {"id": int, "cluster": str, "pool_id": int, "name": str}
    shape |= dict.fromkeys(("quota_max_bytes", "quota_max_objects"), int)
    shape |= dict.fromkeys(("used_objects", "used_bytes"), NUMBER_OR_NULL)
    for pool in pools:
        assert wrong(pool, shape) == []
    assert get(f"/pool/{pools[0]['id']}")["name"] == pools[0]["name"]
    for server in get("/server"):
        assert wrong(server, {"addr": str, "hostname": str, "name": str, "services": list}) == []
        for service in server["services"]:
            assert service["name"] == f"{service['type']}.{service['service_id']}"
