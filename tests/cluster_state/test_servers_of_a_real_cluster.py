"""Servers, mons and events out of what the real agent says of a real cluster."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from tests.fixtures.agent import LoadAgent
from tests.fixtures.service.rpc_calls import Service

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

MAPS = ("mon_map", "mon_status", "quorum_status", "osd_map", "health")
Report = Callable[[], str]


@pytest.fixture
def calls(tmp_path: Path, transactional_db: None) -> Iterator[Service]:
    calls = Service(tmp_path)
    yield calls
    calls.manager.eventer.flush(10)
    calls.manager.store.close()


@pytest.fixture
def report(ceph: CephCluster, calls: Service, load_agent: LoadAgent) -> Report:
    """All agents say what they see now, the first one also the maps; returns the fsid."""

    def all_hosts() -> str:
        fsid = ""
        for number, host in enumerate(ceph.hosts):
            agent = load_agent(number)
            server, clusters = agent.get_heartbeats()
            _tell(calls, "ceph/server", host.fqdn, server)
            for fsid, cluster in clusters.items():
                objects = {}
                if number == 0:
                    objects = {
                        kind: agent.get_cluster_object(cluster["name"], kind, compress=True)
                        for kind in MAPS
                    }
                _tell(calls, f"ceph/cluster/{fsid}", host.fqdn, cluster | {"objects": objects})
        return fsid

    return all_hosts


def _tell(calls: Service, tag: str, minion_id: str, payload: dict[str, Any]) -> None:
    calls.manager.hooks.dispatch(tag, {"id": minion_id, "data": payload})


def _quorum(ceph: CephCluster) -> list[int]:
    quorum: list[int] = ceph.command("quorum_status")["quorum"]
    return quorum


def _messages(calls: Service) -> list[str]:
    calls.manager.eventer.flush(10)
    return [row["message"] for row in calls.get("event")]


def test_every_daemon_is_found_on_its_host(
    ceph: CephCluster, calls: Service, report: Report
) -> None:
    ceph.wait_for_health()
    fsid = report()
    rows = {row["fqdn"]: row for row in calls.get("server", fsid)}
    assert set(rows) == {host.fqdn for host in ceph.hosts}
    for row in rows.values():
        types = {service["type"] for service in row["services"] if service["running"]}
        assert types >= {"mon", "osd"}
        assert (row["frontend_addr"], row["backend_addr"]) == ("127.0.0.1", "127.0.0.1")
        (osd_id,) = (s["id"] for s in row["services"] if s["type"] == "osd")
        interface = ceph.command("osd metadata", id=int(osd_id))["front_iface"]
        assert row["frontend_iface"] == (interface or None)
        assert row["ceph_version"]
        assert row["agent"]["state"] == "ok", row["agent"]["problems"]
    assert calls.get("cluster")[0]["health"] == "HEALTH_OK"


def test_the_mons_are_in_quorum_on_their_hosts_and_one_leads(
    ceph: CephCluster, calls: Service, report: Report
) -> None:
    fsid = report()
    rows = calls.get("mon", fsid)
    assert [row["server"] for row in rows] == [host.fqdn for host in ceph.hosts]
    assert [row["in_quorum"] for row in rows] == [True, True, True]
    leader = ceph.command("quorum_status")["quorum_leader_name"]
    assert [row["name"] for row in rows if row["leader"]] == [leader]
    assert calls.get(f"mon/{leader}/status", fsid)["state"] == "leader"


def test_a_killed_mon_is_out_at_once_and_the_cluster_says_so_too(
    ceph: CephCluster, calls: Service, report: Report, load_agent: LoadAgent
) -> None:
    fsid, host = report(), ceph.hosts[2].fqdn
    ceph.kill_daemon("mon.c")
    try:
        # The quorum need not have noticed: the agent of its own host sees that it is gone.
        server, _ = load_agent(2).get_heartbeats()
        _tell(calls, "ceph/server", host, server)
        assert calls.get("mon/c", fsid)["in_quorum"] is False
        assert "daemon_not_responding" in {problem["code"] for problem in server["problems"]}
        assert processes.wait_until(lambda: len(_quorum(ceph)) == 2, 30, 0.2)
        report()
        row = calls.get("mon/c", fsid)
        assert (row["in_quorum"], row["leader"]) == (False, False)
        assert f"Mon 'ceph.c' left quorum (on {host})" in _messages(calls)
    finally:
        ceph.start_daemon("mon.c")
        assert processes.wait_until(lambda: len(_quorum(ceph)) == 3, 30, 0.2)
        ceph.wait_for_health()
    report()
    assert calls.get("mon/c", fsid)["in_quorum"] is True
    assert f"Mon 'ceph.c' joined quorum (on {host})" in _messages(calls)


def test_an_osd_marked_out_and_in_again_are_two_events(
    ceph: CephCluster, calls: Service, report: Report
) -> None:
    fsid = report()
    ceph.command("osd out", ids=["1"])
    report()
    ceph.command("osd in", ids=["1"])
    report()
    server = calls.manager.servers.fqdn_of_service(fsid, "osd", "1")
    assert server == ceph.hosts[1].fqdn
    assert [message for message in _messages(calls) if "marked" in message] == [
        f"OSD ceph.1 marked in (on {server})",
        f"OSD ceph.1 marked out (on {server})",
    ]
    ceph.wait_for_health()
