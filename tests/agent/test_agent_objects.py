"""What the agent reads out of a real cluster."""

from __future__ import annotations

import json
import sys
import zlib

import pytest

from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.agent import LoadAgent

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

SYNC_TYPES = [
    "osd_map", "mds_map", "mon_map", "mon_status", "quorum_status", "pg_summary", "health", "config",
]  # fmt: skip


def test_a_heartbeat_tells_of_the_host_and_of_each_cluster(
    ceph: CephCluster, load_agent: LoadAgent
) -> None:
    agent = load_agent()
    assert agent.heartbeat() is True
    (server_tag, server), (cluster_tag, cluster) = agent.sent
    assert server_tag == "ceph/server"
    assert server["fqdn"] == ceph.hosts[0].fqdn
    assert server["hostname"] == ceph.hosts[0].name
    assert server["problems"] == []
    assert server["boot_time"] == agent.get_boot_time()
    assert server["ceph_version"].split(".")[0].isdigit()
    assert server["period"] == 60  # no watch runs: the schedule is the only source
    assert cluster_tag == f"ceph/cluster/{ceph.fsid}"
    assert cluster["fsid"] == ceph.fsid
    assert cluster["name"] == "ceph"
    assert cluster["source"] == "heartbeat"
    assert set(cluster["versions"]) == set(SYNC_TYPES)
    assert cluster["versions"]["osd_map"] <= ceph.command("status")["osdmap"]["epoch"]
    json.dumps([server, cluster])


def test_services_carry_the_daemons_of_this_host_and_their_processes(
    ceph: CephCluster, load_agent: LoadAgent
) -> None:
    server, _clusters = load_agent(0).get_heartbeats()
    here = {name for name in ceph.daemons() if ceph.host_of(name) == ceph.hosts[0]}
    services = {f"{item['type']}.{item['id']}": item for item in server["services"].values()}
    assert set(services) == here
    for name, item in services.items():
        assert item["pid"] == ceph.pids()[name]
        assert item["fsid"] == ceph.fsid
        assert item["version"]
        assert (item["status"] is not None) == (item["type"] == "mon")
    assert f"ceph-{sorted(here)[0]}" in server["services"]


def test_one_monitor_leads_and_only_its_host_says_so(load_agent: LoadAgent) -> None:
    said = [
        cluster["leader"]
        for index in range(3)
        for cluster in load_agent(index).get_heartbeats()[1].values()
    ]
    assert sorted(said) == [False, False, True]


@pytest.mark.parametrize("sync_type", SYNC_TYPES)
def test_every_object_is_the_same_compressed_and_plain(
    ceph: CephCluster, load_agent: LoadAgent, sync_type: str
) -> None:
    agent = load_agent()
    for _attempt in range(5):  # the cluster lives: two readings may be of different versions
        plain = agent.get_cluster_object("ceph", sync_type)
        packed = agent.get_cluster_object(ceph.fsid, sync_type, compress=True)
        if plain["version"] == packed["version"]:
            break
    assert packed["encoding"] == "zlib+json"
    data = json.loads(zlib.decompress(packed["data"]))
    if sync_type not in ("mon_status", "quorum_status"):  # they hold an age
        assert data == plain["data"]
    assert (plain["type"], plain["fsid"]) == (sync_type, ceph.fsid)
    assert plain["version"] == packed["version"]


def test_the_osd_map_holds_the_tree_crush_its_text_and_metadata(
    ceph: CephCluster, load_agent: LoadAgent
) -> None:
    found = load_agent().get_cluster_object("ceph", "osd_map")
    data = found["data"]
    assert data["epoch"] == found["version"]
    assert [osd["osd"] for osd in data["osds"]] == ceph.osd_ids()
    assert {node["type"] for node in data["tree"]["nodes"]} >= {"root", "host", "osd"}
    assert data["crush"]["rules"]
    assert "# begin crush map" in data["crush_map_text"]
    assert {item["id"] for item in data["osd_metadata"]} == set(ceph.osd_ids())
    assert {item["hostname"] for item in data["osd_metadata"]} == {h.name for h in ceph.hosts}


def test_the_summary_counts_every_placement_group(ceph: CephCluster, load_agent: LoadAgent) -> None:
    data = load_agent().get_cluster_object("ceph", "pg_summary")["data"]
    pools = ceph.command("osd dump")["pools"]
    assert sum(data["all"].values()) == sum(pool["pg_num"] for pool in pools)
    assert {int(pool) for pool in data["by_pool"]} == {pool["pool"] for pool in pools}
    assert set(data["by_osd"]) == {str(osd) for osd in ceph.osd_ids()}


def test_options_have_one_version_on_all_hosts(load_agent: LoadAgent) -> None:
    versions = {
        load_agent(index).get_cluster_object("ceph", "config")["version"] for index in range(3)
    }
    assert len(versions) == 1


def test_health_names_its_checks_and_an_overall_status(
    ceph: CephCluster, load_agent: LoadAgent
) -> None:
    ceph.ceph("osd", "set", "noout")
    try:
        data = load_agent().get_cluster_object("ceph", "health")["data"]
    finally:
        ceph.ceph("osd", "unset", "noout")
    assert data["overall_status"] == "HEALTH_WARN"
    assert "OSDMAP_FLAGS" in data["checks"]


def test_an_unknown_object_is_refused_with_those_that_exist(load_agent: LoadAgent) -> None:
    from salt.exceptions import CommandExecutionError

    with pytest.raises(CommandExecutionError, match="no cluster object 'nonsense'"):
        load_agent().get_cluster_object("ceph", "nonsense")


def test_programs_are_run_with_argument_lists(load_agent: LoadAgent) -> None:
    agent = load_agent()
    assert agent.ceph_command("ceph", ["osd", "ls"])["status"] == 0
    refused = agent.ceph_command("ceph", ["osd", "ls; true"])
    assert refused["status"] != 0
    assert refused["err"]
    assert agent.ceph_command("nonsense", ["status"])["status"] != 0


def no_containers(monkeypatch: pytest.MonkeyPatch) -> None:
    """The daemons of tools/newer-ceph.sh pass for containers, whose librados would be borrowed."""
    containers = sys.modules["calamari_agent.containers"]
    monkeypatch.setattr(containers, "of_process", lambda _: containers.OF_HOST)


def test_without_the_bindings_the_ceph_program_serves_and_says_so(
    ceph: CephCluster, load_agent: LoadAgent, monkeypatch: pytest.MonkeyPatch
) -> None:
    agent = load_agent()
    monkeypatch.setattr(sys.modules["calamari_agent.mon_client"], "HAS_RADOS", False)
    no_containers(monkeypatch)
    server, clusters = agent.get_heartbeats()
    assert [item["code"] for item in server["problems"]] == ["no_rados_binding"]
    assert clusters[ceph.fsid]["versions"]["osd_map"] > 0
    assert agent.get_cluster_object("ceph", "osd_map")["data"]["tree"]
    answer = agent.rados_commands(
        ceph.fsid, "ceph", [["osd pool create", {"pool": "x", "pg_num": "many"}]]
    )
    assert answer["error"] is True
    assert answer["error_code"] == 22


def test_without_the_bindings_every_kind_of_change_is_carried_out(
    ceph: CephCluster, load_agent: LoadAgent, monkeypatch: pytest.MonkeyPatch
) -> None:
    """`ceph` takes --id, --name and --key for itself: they say who logs in."""
    agent = load_agent()
    monkeypatch.setattr(sys.modules["calamari_agent.mon_client"], "HAS_RADOS", False)
    no_containers(monkeypatch)
    sure = "--yes-i-really-really-mean-it"
    answer = agent.rados_commands(
        ceph.fsid,
        "ceph",
        [
            ["osd reweight", {"id": 0, "weight": 0.5}],
            ["osd reweight", {"id": 0, "weight": 1.0}],
            ["osd primary-affinity", {"id": 0, "weight": 1.0}],
            ["osd set", {"key": "noscrub"}],
            ["osd unset", {"key": "noscrub"}],
            ["osd crush add-bucket", {"name": "rack-x", "type": "rack"}],
            ["osd crush move", {"name": "rack-x", "args": ["root=default"]}],
            ["osd crush rm", {"name": "rack-x"}],
            ["osd erasure-code-profile set", {"name": "x", "profile": ["k=2", "m=1"]}],
            ["osd crush rule create-erasure", {"name": "x", "profile": "x"}],
            ["osd crush rule rm", {"name": "x"}],
            ["osd erasure-code-profile rm", {"name": "x"}],
            ["config set", {"who": "osd", "name": "osd_max_backfills", "value": "2"}],
            ["config rm", {"who": "osd", "name": "osd_max_backfills"}],
            ["osd pool create", {"pool": "x", "pg_num": 1}],
            [
                "osd pool delete",
                {"pool": "x", "pool2": "x", "yes_i_really_really_mean_it": True, "sure": sure},
            ],
        ],
    )
    assert answer["error"] is False, answer
