"""Pretend hosts are as separate as real ones, and leave nothing behind."""

from __future__ import annotations

import errno
import json
import signal
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from calamari_demo import processes
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.rack import Rack, RackHost, unmet_prerequisite
from calamari_demo.rack.host import RESTART_MINION
from tests.fixtures.ceph import NewPath
from tests.fixtures.sandbox import opened

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

KNOCK = """
import socket, sys
with socket.socket() as caller:
    caller.settimeout(2)
    print(caller.connect_ex((sys.argv[1], 9)))
"""

LIST_DISKS = ("lsblk", "--noheadings", "--output", "path")


def is_seen(host: RackHost, name: str) -> bool:
    """Whether a host is there, from another one: nobody listens on the port, and it says so."""
    return host.run("python3", "-c", KNOCK, name).stdout.strip() == str(errno.ECONNREFUSED)


def comes_back(host: RackHost, name: str) -> bool:
    """The same of one that was away: for a second or two the kernel remembers that."""
    return processes.wait_until(lambda: is_seen(host, name), 10)


@pytest.fixture(scope="module")
def hosts(new_path: NewPath) -> Iterator[dict[str, RackHost]]:
    """Four hosts of this file's own, where nothing runs."""
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    rack = Rack(new_path("bare"))
    rack.switch_on()
    rack.salt.stop_master(signal.SIGKILL)
    for host in rack.hosts.values():
        host.kill_minion()
    yield rack.hosts
    rack.destroy()


@pytest.fixture
def n1(hosts: dict[str, RackHost]) -> RackHost:
    return hosts["n1"]


@pytest.fixture
def n4(hosts: dict[str, RackHost]) -> RackHost:
    return hosts["n4"]


def minion_of(host: RackHost) -> str:
    """The process id of a host's salt-minion, if it runs."""
    return host.run("pgrep", "--parent", "1", "--full", "lean_salt_minion", check=False).stdout


def test_salt_lists_a_job_that_runs_on_a_host(rack: Rack, n1: RackHost) -> None:
    jid = rack.salt.salt("--async", n1.fqdn, "test.sleep", "120").split()[-1]
    assert "test.sleep" in rack.salt.salt("--timeout=50", n1.fqdn, "saltutil.find_job", jid)


def test_a_new_host_knows_nothing_of_the_machines_clusters_and_people(n1: RackHost) -> None:
    empty = ("/etc/ceph", "/var/lib/ceph", "/var/log/ceph", "/var/run/ceph", "/root")
    assert n1.run("find", *empty, "-mindepth", "1").stdout == ""


def test_hosts_see_each_other_and_nobody_else(hosts: dict[str, RackHost]) -> None:
    for host in hosts.values():
        assert all(is_seen(host, other.fqdn) for other in hosts.values())
        (route,) = json.loads(host.run("ip", "-json", "route").stdout)
        assert route["dst"] == "10.88.0.0/24"


def test_each_host_has_a_name_of_its_own(hosts: dict[str, RackHost]) -> None:
    for host in hosts.values():
        assert host.run("hostname", "--fqdn").stdout.strip() == host.fqdn


def test_each_host_has_only_its_own_disks(hosts: dict[str, RackHost]) -> None:
    for host in hosts.values():
        assert host.run(*LIST_DISKS).stdout.split() == host.disks
        by_number = host.run("find", "/sys/dev/block", "-type", "l", "-printf", "%l\n").stdout
        assert {f"/dev/{Path(link).name}" for link in by_number.split()} == set(host.disks)
        with pytest.raises(CommandFailed, match="not permitted"):
            host.run("mknod", "/dev/another", "b", "8", "0")


def test_ceph_would_take_a_disk(n1: RackHost) -> None:
    found = json.loads(n1.run("ceph-volume", "inventory", "--format", "json").stdout)
    assert [(disk["path"], disk["available"]) for disk in found] == [(n1.disks[0], True)]


def test_a_disk_can_be_plugged_in_and_pulled_out(n1: RackHost) -> None:
    disk = n1.add_disk()
    assert disk in n1.run(*LIST_DISKS).stdout.split() == n1.disks
    n1.pull_disk(disk)
    assert disk not in n1.run(*LIST_DISKS).stdout.split() == n1.disks


def test_a_power_cut_ends_everything_on_one_host_and_its_files_are_there_again(
    n1: RackHost, n4: RackHost
) -> None:
    n4.run("touch", "/var/lib/ceph/kept", "/run/lost")
    n4.run("sh", "-c", "sleep 1000 >/dev/null 2>&1 &")
    n4.power_off()
    assert not is_seen(n1, n4.fqdn)
    with pytest.raises(DemoError, match="n4 is off"):
        n4.run("true")

    n4.boot()
    assert comes_back(n1, n4.fqdn)
    assert n4.run("ls", "/var/lib/ceph").stdout.split() == ["kept"]
    assert n4.run("test", "-e", "/run/lost", check=False).returncode == 1
    assert "sleep" not in n4.run("ps", "-e").stdout


def test_a_host_that_is_cut_off_is_seen_again_when_the_cable_is_mended(
    n1: RackHost, n4: RackHost
) -> None:
    n4.cut()
    assert not is_seen(n1, n4.fqdn)
    n4.mend()
    assert comes_back(n1, n4.fqdn)


def test_a_frozen_host_goes_on_where_it_stopped(n4: RackHost) -> None:
    with ThreadPoolExecutor(1) as somebody:
        running = somebody.submit(n4.run, "sh", "-c", "sleep 0.5; echo done")
        time.sleep(0.2)
        n4.freeze()
        time.sleep(0.5)
        assert not running.done()
        n4.thaw()
        assert running.result(10).stdout == "done\n"


def test_a_killed_minion_stays_away_and_its_agent_can_have_it_restarted(n1: RackHost) -> None:
    n1.start_minion()
    assert processes.wait_until(lambda: minion_of(n1), 5)
    first = minion_of(n1)
    n1.run(*RESTART_MINION)
    assert processes.wait_until(lambda: minion_of(n1) not in ("", first), 15)
    n1.kill_minion()
    assert processes.wait_until(lambda: minion_of(n1) == "", 5)


def test_nothing_is_left_behind_when_whoever_started_it_is_gone() -> None:
    if reason := unmet_prerequisite():
        pytest.skip(reason)
    with opened() as sandbox:
        directory = sandbox.directory
        Rack(directory / "rack", hosts=2).switch_on()
        assert disks_in(directory)
    # the guard has done what it does when its owner is killed
    assert not disks_in(directory)
    assert not list(processes.find(directory))
    assert str(directory) not in Path("/proc/mounts").read_text()
    assert not directory.exists()


def disks_in(directory: Path) -> list[Path]:
    """The machine's loop devices whose files are there."""
    files = Path("/sys/block").glob("loop*/loop/backing_file")
    return [file for file in files if file.read_text().startswith(str(directory))]
