"""The doctor of a host without a monitor says what it has left out, and what its cluster lacks."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

from cthulhu.resources.shared import doctor
from tests.fixtures.service.world import FSID, service

CHECKED = "ceph.conf", "rados binding", "admin sockets", "management", "watch engine"


def examine(world, minion_id, connection=None, has_key=True):
    checks = [{"check": name, "ok": True} for name in CHECKED]
    manager = SimpleNamespace(
        config=SimpleNamespace(path=Path("/etc/calamari/calamari.conf")),
        servers=world.servers,
        clusters=lambda: [SimpleNamespace(fsid=FSID, view=SimpleNamespace(connection=connection))],
        gateway=SimpleNamespace(keys=lambda: [{"id": minion_id, "status": "accepted"}] * has_key),
        jobs=SimpleNamespace(run=lambda *_, **__: {"agent_version": "1", "checks": checks}),
        agents=SimpleNamespace(version="1", sync_error=lambda _: None),
        diamond=SimpleNamespace(maintains=lambda _: False),
    )
    return doctor.examine(manager, minion_id)


def test_a_cluster_needs_the_host_of_a_monitor(world) -> None:
    world.heartbeat("osds", service("osd", 0))
    report = examine(world, "osds")
    assert report.verdict == "failed"
    assert "no monitor's host" in report.summary

    world.heartbeat("monitor", service("mon", "a"))
    report = examine(world, "osds")
    assert report.verdict == "ok"
    skipped = [link.message for link in report.links if link.state == "skipped"]
    assert [message.partition(":")[0] for message in skipped] == ["Not needed"] * 5


def test_a_connected_cluster_needs_no_agent_on_any_host(world) -> None:
    world.heartbeat("osds", service("osd", 0))
    assert examine(world, "osds", connection=True).verdict == "ok"
    world.servers.on_metadata(
        FSID, [{"type": "mgr", "id": "x", "hostname": "bare", "running": True}]
    )
    report = examine(world, "bare", connection=True, has_key=False)
    assert (report.verdict, "bare has no agent" in report.summary) == ("unknown", True)
    assert examine(world, "bare", has_key=False).verdict == "failed"
