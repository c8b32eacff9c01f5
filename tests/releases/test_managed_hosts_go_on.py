"""Today's agent takes over the units, records and directories that a release has left on a host."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import processes
from tests.fixtures.ceph import NewPath

from .host_agent import ASKED, HostAgent
from .released import json_of, releases_with, require_nothing_lost
from .report_losses import lost_of_report
from .restored_host import HOME, record_of, supervised, under_systemd

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(1800)]

PLACES = (HOME, "/var/lib/ceph", "/etc/systemd/system")


@pytest.fixture(
    params=releases_with("managed"),
    ids=lambda path: path.name,
)
def release(request: pytest.FixtureRequest) -> Path:
    return Path(request.param)


@pytest.fixture
def kept(release: Path) -> Any:
    return json_of(release / "managed/host.json")


@pytest.fixture(params=[under_systemd, supervised])
def agent(request: pytest.FixtureRequest, kept: Any, new_path: NewPath) -> Iterator[HostAgent]:
    with request.param(kept, new_path("old-host")) as made:
        yield made


def daemons(report: dict[str, Any], member: str = "state") -> dict[str, Any]:
    return {f"{row['type']}.{row['id']}": row[member] for row in report["daemons"]}


@pytest.mark.rotating(cases="*-supervised")
def test_its_daemons_are_reported_stopped_started_and_removed(
    release: Path, kept: Any, agent: HostAgent
) -> None:
    host, then = agent.host, kept["report"]
    raw, lvm = record_of(kept, "osd", "raw"), record_of(kept, "osd", "lvm")
    fsid, osds = raw["fsid"], [f"osd.{record['id']}" for record in (raw, lvm)]

    processes.wait_until(lambda: daemons(agent.ask("ceph_daemon.report")) == daemons(then), 180, 1)
    report = agent.ask("ceph_daemon.report", True)
    require_nothing_lost(lost_of_report(then, report), release)

    assert host.run("cat", ASKED).stdout.split()[-2:] == [lvm["id"], lvm["options"]["uuid"]]

    agent.ask("upkeep")
    assert daemons(agent.ask("ceph_daemon.report"), "pid") == daemons(report, "pid")

    def stop_and_start(name: str) -> None:
        assert daemons(agent.do("stop", fsid=fsid, name=name)["host"])[name] == "stopped"
        assert daemons(agent.do("start", fsid=fsid, name=name)["host"])[name] == "running"

    with ThreadPoolExecutor() as side_by_side:
        list(side_by_side.map(stop_and_start, osds))

    for name in sorted(daemons(then), key=lambda name: name == "mon.a"):
        now = agent.do("remove", fsid=fsid, name=name, last=name == "mon.a")["host"]
        left = host.run("find", *PLACES, "-name", f"*{name}", "-o", "-name", f"*{name}.*").stdout
        assert not left
    assert not daemons(now)
    assert host.run("pgrep", "-a", "^ceph-(mon|osd)", check=False).stdout == ""
