"""What Calamari's own daemons need from a host that runs for long: a limit to crashes, rotated logs,
and files that follow the agent's version."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.agent_calls import FSID, Agent
from tests.fixtures.systemd.guest import guest

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]

UUID = "1f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a60"
OSD = f"calamari-{FSID}-osd.0.service"
RULE = f"/etc/logrotate.d/calamari-{FSID}"
TMPFS = """(
    units := __import__("calamari_agent.managing.units").managing,
    host := units.host.Host.of(settings),
    host.units.put(units.units.Unit("t", "T", ("/bin/touch", "/srv/t/seen"), "/run/t", tmpfs="/srv/t")),
    host.units.start("t"),
    host.units.restart("t"),
)[2:]"""


@pytest.fixture(scope="module")
def agent(new_path: NewPath) -> Iterator[Agent]:
    with guest(new_path("yr")) as host:
        disk, _ = host.add_disk(), host.add_disk()
        host.boot()
        host.shell(
            f"mkdir /etc/systemd/system/{OSD}.d\n"
            f"printf '[Service]\\nRestartSec=1\\n' >/etc/systemd/system/{OSD}.d/quick.conf"
        )
        made = Agent(host)
        made.bootstrap()
        made.call("create_osd", uuid=UUID, data=disk, service="osd")
        yield made


def pids(agent: Agent) -> dict[str, int]:
    return {name: row["pid"] for name, row in agent.daemons().items()}


def test_an_osd_gives_up_after_three_crashes_but_not_after_restarts(agent: Agent) -> None:
    host, pid = agent.guest, None
    for _ in range(4):
        host.run("systemctl", "restart", OSD)
    for _ in range(3):
        row = agent.until("osd.0", lambda row, old=pid: row["version"] and row["pid"] != old)
        host.run("kill", "-ABRT", str(pid := row["pid"]))
    host.wait_for(
        lambda: (
            (host.run("systemctl", "is-failed", OSD, check=False).returncode and "it is retried")
            or None
        )
    )
    row = agent.daemons()["osd.0"]
    assert row["state"] == "error"
    assert "status 6" in row["why"]
    agent.call("start", name="osd.0")
    pid = pids(agent)["osd.0"]
    host.run("kill", "-KILL", str(pid))  # the count has begun again
    agent.until("osd.0", lambda row: row["version"] and row["pid"] != pid)


def test_an_osd_waits_for_a_disk_that_is_late(agent: Agent) -> None:
    host = agent.guest
    agent.call("stop", name="osd.0")
    host.run("mount", "--bind", "/dev/null", host.disks[0])
    assert agent.refusal("start", name="osd.0") == "did_not_start"

    def restarts() -> int:
        return int(host.shell(f"systemctl show --value -p NRestarts {OSD}"))

    host.wait_for(lambda: None if restarts() > 4 else f"{restarts()} restarts")
    host.run("umount", host.disks[0])
    agent.until("osd.0", lambda row: row["state"] == "running")


def test_logs_are_rotated_and_the_daemons_write_into_new_ones(agent: Agent) -> None:
    host, before = agent.guest, pids(agent)
    host.run("logrotate", "--force", "/etc/logrotate.conf")
    for name in ("ceph-mon.a", "ceph-mgr.a", "ceph-osd.0", "ceph.audit"):
        log = f"/var/log/ceph/{FSID}/{name}.log"
        assert host.path(f"{log}.1.gz").exists()
        host.run("ceph", "osd", "set", "noout")
        host.wait_for(
            lambda log=log: (host.run("test", "-s", log, check=False).returncode and log) or None
        )
    assert pids(agent) == before


def test_files_of_an_older_agent_are_updated_and_nothing_restarts(agent: Agent) -> None:
    host, before = agent.guest, pids(agent)
    unit = f"/etc/systemd/system/{OSD}"
    current = host.path(unit).read_text()
    host.shell(
        f"sed -i -e '/^Before=/d' -e 's/--default-crush/--crush/' {unit}\n"
        f"rm {RULE}; systemctl daemon-reload"
    )
    agent.evaluate("agent_upgrade.run(settings)")
    assert host.path(unit).read_text() == current
    assert host.path(RULE).exists()
    assert OSD in host.shell("systemctl show -p After remote-fs-pre.target")
    assert pids(agent) == before


def test_the_tmpfs_of_a_unit_is_mounted_once_and_can_be_seen_from_a_shell(agent: Agent) -> None:
    host = agent.guest
    agent.evaluate(TMPFS)
    host.wait_for(lambda: None if host.path("/srv/t/seen").exists() else "no file")
    assert host.shell("findmnt -no FSTYPE /srv/t") == "tmpfs\n"


def test_a_moved_osd_stays_and_a_new_one_with_its_number_does_not_follow(agent: Agent) -> None:
    host = agent.guest

    def place_when_up() -> dict[str, str]:
        host.wait_for(lambda: None if " 1 up" in host.shell("ceph osd stat") else "down")
        return dict(json.loads(host.shell("ceph osd find 0"))["crush_location"])

    assert place_when_up() == {"host": "ceph1", "root": "default"}
    agent.call("stop", name="osd.0")
    host.shell(  # what renaming a bucket by the API does
        "ceph osd down 0; ceph osd crush rename-bucket ceph1 renamed\n"
        "ceph config set osd.0 crush_location 'root=default host=renamed'"
    )
    agent.call("start", name="osd.0")
    assert place_when_up() == {"host": "renamed", "root": "default"}
    agent.call("remove", name="osd.0")
    host.shell("ceph osd down 0; ceph osd purge 0 --yes-i-really-mean-it")
    new = {"uuid": UUID[:-1] + "1", "data": host.disks[1], "location": {"rack": "r1"}}
    assert agent.call("create_osd", service="osd", **new) == {"id": 0}
    assert place_when_up() == {"host": "ceph1", "rack": "r1", "root": "default"}


def test_the_rules_go_with_the_cluster(agent: Agent) -> None:
    for name in agent.daemons():
        agent.call("remove", name=name, last=True)
    agent.call("leave")
    assert agent.guest.shell(f"find /etc /run -name 'calamari-{FSID}*' ! -name '*.d'") == ""
