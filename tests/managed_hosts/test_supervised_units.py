"""Daemons where there is no systemd: `sleep` stands for one of Ceph's."""

from __future__ import annotations

import os
import signal
import threading
import time
from collections.abc import Callable

import psutil
import pytest

from calamari_agent.managing.host import Host
from calamari_agent.managing.units import Unit, Units, UnitState

pytestmark = pytest.mark.thorough

NAME = "calamari-1-osd.3"


def put(host: Host, *argv: str) -> Units:
    host.units.put(Unit(NAME, "A test", argv, "/", {"GREETING": "hello"}))
    return host.units


def state(units: Units) -> UnitState:
    return units.states([NAME])[NAME]


def wait_for(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 10
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def test_a_unit_runs_from_its_start_to_its_stop(host: Host) -> None:
    units = put(host, "sleep", "100")
    assert state(units).state == "stopped"
    units.start(NAME)
    running = state(units)
    assert running.state == "running"
    units.start(NAME)
    assert state(units) == running
    units.stop(NAME)
    assert state(units) == UnitState("stopped")
    units.stop(NAME)


def test_a_daemon_that_was_killed_is_started_again(host: Host) -> None:
    units = put(host, "sleep", "100")
    units.start(NAME)
    before = state(units).pid
    assert before is not None
    os.kill(before, signal.SIGKILL)
    wait_for(lambda: state(units) == UnitState("error", None, "It was killed by SIGKILL"))
    wait_for(lambda: state(units).pid not in (None, before))


def test_an_exit_is_reported_before_the_supervisor_has_recorded_it(host: Host) -> None:
    units = put(host, "sleep", "100")
    units.start(NAME)
    supervisor = int((host.places.home / "supervisor.pid").read_text())
    os.kill(supervisor, signal.SIGSTOP)
    try:
        os.kill(state(units).pid, signal.SIGKILL)
        wait_for(lambda: state(units).state != "running")
        assert state(units) == UnitState("error", None, "It has exited")
    finally:
        os.kill(supervisor, signal.SIGCONT)


def test_a_restart_takes_what_is_defined_now(host: Host) -> None:
    units = put(host, "sleep", "100")
    units.start(NAME)
    before = state(units).pid
    put(host, "sh", "-c", "echo $GREETING; exec sleep 100")
    assert state(units).pid == before
    units.restart(NAME)
    assert state(units).pid != before
    wait_for(lambda: units.last_log_lines(NAME) == "hello\n")


def test_daemons_survive_the_supervisor_and_are_looked_after_again(host: Host) -> None:
    units = put(host, "sleep", "100")
    units.start(NAME)
    before = state(units)
    supervisor = int((host.places.home / "supervisor.pid").read_text())
    os.kill(supervisor, signal.SIGKILL)
    wait_for(lambda: not os.path.exists(f"/proc/{supervisor}/exe"))
    assert state(units) == before
    units.stop(NAME)
    assert state(units).state == "stopped"


def test_daemons_are_no_descendants_of_the_minion_which_salt_would_terminate(host: Host) -> None:
    units = put(host, "sleep", "100")
    units.start(NAME)
    daemon = psutil.Process(state(units).pid)
    wait_for(lambda: psutil.Process() not in daemon.parents())


def test_a_stop_completes_if_the_supervisor_dies_after_it_was_signalled(host: Host) -> None:
    units = put(host, "sleep", "100")
    units.start(NAME)
    supervisor = int((host.places.home / "supervisor.pid").read_text())
    os.kill(supervisor, signal.SIGSTOP)
    threading.Timer(0.5, os.kill, [supervisor, signal.SIGKILL]).start()
    units.stop(NAME)
    assert state(units) == UnitState("stopped")


def test_a_program_that_is_missing_is_an_error_with_its_words(host: Host) -> None:
    units = put(host, "/no/such/program")
    units.start(NAME)
    wait_for(lambda: state(units).state == "error")
    assert "No such file or directory: '/no/such/program'" in units.last_log_lines(NAME)


def test_a_unit_that_is_removed_is_forgotten(host: Host) -> None:
    units = put(host, "sleep", "100")
    units.start(NAME)
    units.stop(NAME)
    units.remove(NAME)
    assert list(host.places.home.glob("*/*")) == []


def test_a_daemon_that_keeps_crashing_is_given_up_until_it_is_started(host: Host) -> None:
    units = host.units
    units.put(Unit(NAME, "A test", ("sh", "-c", "echo once; kill -KILL $$"), "/", crash_limit=2))
    for crashes in (2, 4):
        units.start(NAME)
        wait_for(lambda: "not restarted after 2 crashes" in state(units).why)
        assert (state(units).state, units.last_log_lines(NAME)) == ("error", "once\n" * crashes)


def test_an_exit_status_is_no_crash(host: Host) -> None:
    host.units.put(Unit(NAME, "A test", ("sh", "-c", "echo late; exit 1"), "/", crash_limit=1))
    host.units.start(NAME)
    wait_for(lambda: host.units.last_log_lines(NAME) == "late\n" * 2)
