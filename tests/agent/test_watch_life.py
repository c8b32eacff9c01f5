"""The watch's own life, without Salt: it ends when told to, leaves no connection, and never spins."""

from __future__ import annotations

import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.processes import send, wait_until
from tests.fixtures.agent import LoadAgent

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

Sent = list[tuple[str, dict[str, Any]]]
Watch = Callable[..., Any]


@contextmanager
def supervised(load_agent: LoadAgent, host_index: int = 0, **settings: Any) -> Iterator[Sent]:
    """A Supervisor in a thread, with the settings of a host; what it sends."""
    agent = load_agent(host_index, **settings)
    from calamari_agent import watch  # the very modules that load_agent imported

    sent: Sent = []
    going = threading.Event()
    supervisor = watch.Supervisor(agent._settings(), lambda tag, data: sent.append((tag, data)))
    thread = threading.Thread(target=lambda: supervisor.run(lambda: not going.is_set()))
    thread.start()
    try:
        yield sent
    finally:
        going.set()
        thread.join(15)
    assert not thread.is_alive()
    assert wait_until(lambda: not _watching(), 10), "a watch outlives its supervisor"


def _watching() -> list[str]:
    return [thread.name for thread in threading.enumerate() if thread.name.startswith("watch-")]


def clusters(sent: Sent) -> list[dict[str, Any]]:
    return [data for tag, data in sent if tag.startswith("ceph/cluster/")]


def problems(sent: Sent) -> set[str]:
    servers = [data for tag, data in sent if tag == "ceph/server"]
    return {item["code"] for item in servers[-1]["problems"]} if servers else set()


def connections(ceph: CephCluster) -> int:
    sessions = ceph.ceph("tell", "mon.*", "sessions")
    return sessions.count("client.calamari")


def test_it_starts_reports_and_ends_without_leaving_a_connection(
    ceph: CephCluster, load_agent: LoadAgent
) -> None:
    before = connections(ceph)
    with supervised(load_agent) as sent:
        assert wait_until(lambda: bool(clusters(sent)), 20)
        assert connections(ceph) > before
        first = clusters(sent)[0]
        assert first["fsid"] == ceph.fsid
        assert set(first["versions"]) >= {"osd_map", "health", "pg_summary", "config"}
        if first["leader"]:
            assert set(first["objects"]) == set(first["versions"])
    assert wait_until(lambda: connections(ceph) <= before, 20)


def test_it_waits_for_a_keyring_saying_so_and_starts_when_it_is_there(
    ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path
) -> None:
    keyring = tmp_path / "late.keyring"
    with supervised(load_agent, keyring=str(keyring)) as sent:
        assert wait_until(lambda: "no_keyring" in problems(sent), 10), sent
        assert clusters(sent) == []
        keyring.write_bytes((ceph.hosts[0].etc_dir / "ceph.client.calamari.keyring").read_bytes())
        assert wait_until(lambda: bool(clusters(sent)), 10)
        assert wait_until(lambda: problems(sent) == set(), 5)


def test_it_waits_for_a_ceph_conf(ceph: CephCluster, load_agent: LoadAgent, tmp_path: Path) -> None:
    conf = tmp_path / "etc" / "ceph.conf"
    conf.parent.mkdir()
    with supervised(load_agent, ceph_conf=[str(conf)]) as sent:
        assert wait_until(lambda: "no_ceph_conf" in problems(sent), 10)
        conf.write_bytes(ceph.hosts[0].conf.read_bytes())
        assert wait_until(lambda: bool(clusters(sent)), 10)


def test_a_manager_that_does_not_answer_hides_nothing_that_the_monitors_know(
    ceph: CephCluster, load_agent: LoadAgent
) -> None:
    manager = ceph.pids()[f"mgr.{ceph.command('mgr dump')['active_name']}"]
    with supervised(load_agent) as sent:
        assert wait_until(lambda: bool(clusters(sent)), 20)
        before = clusters(sent)[-1]["versions"]["osd_map"]
        send(manager, signal.SIGSTOP)
        try:
            # A new OSD map, after which the placement groups are asked for
            ceph.command("osd primary-affinity", id=0, weight=1.0)
            assert wait_until(lambda: clusters(sent)[-1]["versions"]["osd_map"] > before, 20)
            told = len(clusters(sent))
            assert wait_until(lambda: len(clusters(sent)) > told, 20), "it goes on"
        finally:
            send(manager, signal.SIGCONT)
    servers = [data for tag, data in sent if tag == "ceph/server"]
    assert "command_failed" not in {item["code"] for data in servers for item in data["problems"]}
    ceph.wait_for_health()


def test_a_failing_watch_costs_next_to_nothing(load_agent: LoadAgent, tmp_path: Path) -> None:
    with supervised(load_agent, keyring=str(tmp_path / "nothing")):
        time.sleep(1)
        began = time.process_time()
        time.sleep(4)
        assert time.process_time() - began < 1.0


def test_a_heartbeat_leaves_out_what_is_watched(ceph: CephCluster, load_agent: LoadAgent) -> None:
    with supervised(load_agent) as sent:
        assert wait_until(lambda: bool(clusters(sent)), 20)
        agent = load_agent()
        from calamari_agent import heartbeat

        assert wait_until(lambda: heartbeat.read_watch_state(agent._settings()).watched, 20)
        agent.heartbeat()
        assert [tag for tag, _data in agent.sent] == ["ceph/server", f"ceph/cluster/{ceph.fsid}"]
        assert agent.sent[1][1]["period"] == 5, "the watch's next pulse, not the next heartbeat"
        again = load_agent()
        again.heartbeat()
        assert [tag for tag, _data in again.sent] == ["ceph/server"]
        scheduled = load_agent()
        assert scheduled.heartbeat(**{"__pub_schedule": "ceph.heartbeat"}) is True
        assert scheduled.sent == []
