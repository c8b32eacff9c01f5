"""systemd restarts a salt-gateway or cthulhu that hangs within a minute, with the shipped units."""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import Guest, guest
from tests.fixtures.systemd.server import Server

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]

UNITS = ("salt-gateway", "cthulhu")


@pytest.fixture
def server(new_path: NewPath) -> Iterator[Server]:
    with guest(new_path("systemd")) as host:
        host.boot()
        host.shell(
            "for unit in salt-gateway cthulhu; do d=/etc/systemd/system/$unit.service.d; mkdir $d;"
            " printf '[Service]\\nEnvironment=PYTHONPATH=/opt/calamari/tests/server/hangs\\n'"
            " >$d/hangs.conf; done"
        )
        yield Server(host)


def restarts(host: Guest) -> list[str]:
    return host.run("systemctl", "show", "--value", "--property=NRestarts", *UNITS).stdout.split()


def test_each_kind_of_hang_is_logged_and_ends_within_a_minute(server: Server) -> None:
    host = server.guest
    host.run("systemctl", "kill", "--signal=STOP", "salt-master")
    time.sleep(50)
    host.run("systemctl", "kill", "--signal=CONT", "salt-master")
    assert restarts(host) == ["0", "0"], "a salt-master that hangs is no reason"

    for count, signals in enumerate([("USR1", "STOP"), ("USR2", "USR1")], 1):
        began = time.monotonic()
        for unit, name in zip(UNITS, signals, strict=True):
            host.run("systemctl", "kill", "--kill-who=main", f"--signal={name}", unit)
        expected = [str(count)] * 2
        host.wait_for(lambda want=expected: None if restarts(host) == want else "no restart")
        print(f"{signals}: restarted after {time.monotonic() - began:.1f} s")
        assert time.monotonic() - began < 60
        server.wait_until_it_serves()
        print(f"{signals}: serving after {time.monotonic() - began:.1f} s")

    gateway, cthulhu = (host.run("journalctl", "-o", "cat", "-u", unit).stdout for unit in UNITS)
    assert "in call_that_holds_the_gil" in gateway
    for log in (gateway, cthulhu):
        assert "in endless_loop" in log
        assert "suspended task" in log
        assert log.count("Fatal Python error: Aborted") == 2
