"""The demo's supervisor restarts a salt-gateway or cthulhu that hangs, and only those.

salt-master is down throughout. The timeout is shorter than the shipped one, which
tests/server/test_watchdog_under_systemd.py uses.
"""

from __future__ import annotations

import json
import os
import signal
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest

from calamari_ctl.serve.supervisor import Keepalives, Supervisor
from calamari_demo import processes
from calamari_demo.server import CalamariServer
from tests.fixtures.agent import GatewayClient, new_jid
from tests.fixtures.ceph import NewPath

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

TIMEOUT = 6.0
HANGS = Path(__file__).parent / "hangs"
NAMES = ["salt-gateway", "cthulhu"]
JOB_CACHE = """
import threading

def get_jid(jid):
    threading.Event().wait()
"""


class Supervised:
    def __init__(self, directory: Path) -> None:
        (directory / "returners").mkdir(parents=True)
        (directory / "returners/stuck.py").write_text(JOB_CACHE)
        master = {"root_dir": str(directory), "returner_dirs": [str(directory / "returners")]}
        (directory / "master").write_text(json.dumps(master | {"master_job_cache": "stuck"}))
        self.server = CalamariServer(directory, 1, directory / "master")
        self.server.configure()
        self.said: list[str] = []

    def start(self, name: str, wait: bool = True) -> int:
        server = self.server
        server.keepalives[name] = Keepalives(server.directory / "run/test.wd", TIMEOUT)
        server.keepalives[name].environment["PYTHONPATH"] = str(HANGS)
        if name == "cthulhu" and wait:
            server.initialize()
        server.launch(name)
        if wait:
            server.wait_ready(name)
        watched = [each for each in server.watched() if each.name == name]
        self._supervisor = Supervisor(watched, self.said.append)
        self.supervise(1)
        return server.pids()[name] or 0

    def supervise(self, seconds: float, until: Callable[[], object] = bool) -> bool:
        return processes.wait_until(lambda: (self._supervisor.check(), until())[1], seconds, 0.2)

    def log_after_restart(self, name: str, pid: int) -> str:
        assert self.supervise(60, lambda: self.server.pids()[name] not in (None, pid)), self.said
        assert self.said == [
            f"{name} hangs: no keepalive for {TIMEOUT:g} s; see its log",
            f"{name} has exited; restarting in 1 s",
        ]
        self.server.wait_ready(name)
        return self.log(name)

    def log(self, name: str) -> str:
        return (self.server.log_dir / f"{name}.log").read_text()


@pytest.fixture
def supervised(new_path: NewPath) -> Iterator[Supervised]:
    made = Supervised(new_path("hangs"))
    yield made
    processes.sweep(made.server.directory)


def test_a_gateway_that_answers_while_a_thread_is_stuck_is_restarted(
    supervised: Supervised,
) -> None:
    pid = supervised.start("salt-gateway")
    client = GatewayClient(supervised.server.directory / "run/salt-gateway.sock")
    client.send([-1, "job", {"jid": new_jid()}])
    assert client.ok("master")["up"] is False
    log = supervised.log_after_restart("salt-gateway", pid)
    assert " s: jobs thread\n" in log
    assert "in get_jid" in log
    assert "in _answer" in log, "the asyncio task that waits for it"


@pytest.mark.parametrize(
    ("name", "suspended"), [("salt-gateway", "run"), ("cthulhu", "_tick_forever")]
)
def test_an_endless_loop_is_logged_with_the_suspended_tasks_and_without_values(
    supervised: Supervised, name: str, suspended: str
) -> None:
    pid = supervised.start(name)
    processes.send(pid, signal.SIGUSR1)
    log = supervised.log_after_restart(name, pid)
    assert "in endless_loop" in log
    assert f"in {suspended}\n" in log.partition("suspended task")[2].partition("Fatal")[0]
    assert "never-logged" not in log


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize(
    ("number", "where"), [(signal.SIGUSR2, "call_that_holds_the_gil"), (signal.SIGSTOP, "_watch")]
)
def test_a_process_in_which_no_thread_runs_prints_its_stacks_and_is_restarted(
    supervised: Supervised, name: str, number: int, where: str
) -> None:
    pid = supervised.start(name)
    processes.send(pid, number)
    assert f"in {where}\n" in supervised.log_after_restart(name, pid)


@pytest.mark.parametrize("name", NAMES)
def test_no_restart_while_salt_master_and_the_database_are_unavailable(
    supervised: Supervised, name: str
) -> None:
    supervised.start(name)
    files = [*(supervised.server.directory / "state").glob("*.db"), ":memory:"]
    assert len(files) == 2 or name != "cthulhu"
    with closing(sqlite3.connect(files[0])) as database:
        database.execute("BEGIN EXCLUSIVE")
        supervised.supervise(3 * TIMEOUT)
    assert supervised.said == []
    assert "cthulhu.base.watchdog" not in supervised.log(name)


@pytest.mark.parametrize("name", NAMES)
def test_no_restart_during_a_long_start(supervised: Supervised, name: str) -> None:
    supervised.server.config.unlink()
    os.mkfifo(supervised.server.config)  # reading it does not end
    supervised.start(name, wait=False)
    supervised.supervise(3 * TIMEOUT)
    assert supervised.said == []
