"""The demo in var/ leaves alone the hosts of `make hosts`, which run in var/hosts."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from calamari_demo import __main__ as commands
from calamari_demo import processes
from calamari_demo.demonstration import Demonstration, Options
from calamari_demo.errors import DemoError

pytestmark = pytest.mark.thorough

HOSTS = {"hosts", "hosts/salt", "hosts/server"}


@pytest.fixture
def var() -> Iterator[Path]:
    """With the leftovers of a crashed demo, and running hosts."""
    with TemporaryDirectory(prefix="cal-", dir="/tmp") as name:
        directory = Path(name)
        children = [
            processes.spawn(directory / part, "any", ["sleep", "60"], log=directory / "log.txt")
            for part in (".", "ceph", "salt", "diamond", *HOSTS)
        ]
        yield directory
        for child in children:
            child.kill()
            child.wait()


def running(var: Path) -> set[str]:
    return {str(process.directory.relative_to(var)) for process in processes.find(var)}


def test_a_start_ends_only_the_leftovers_of_the_demo(var: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as web_of_hosts:
        demo = Demonstration(Options(var, port=web_of_hosts.getsockname()[1]))
        with pytest.raises(DemoError, match="is in use"):
            demo.start()
        demo.stop()
    assert running(var) == HOSTS


def test_a_stop_ends_only_the_demo(var: Path) -> None:
    commands.stop(Options(var))
    assert running(var) == HOSTS


def test_the_directory_is_not_removed_under_running_hosts(var: Path) -> None:
    (var / "calamari.conf").touch()
    with pytest.raises(DemoError, match=r"hosts.* is in use"):
        commands.destroy(Options(var))
    assert running(var) >= HOSTS
    assert (var / "calamari.conf").exists()
