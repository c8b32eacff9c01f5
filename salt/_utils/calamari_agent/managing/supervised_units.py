"""Units without systemd: files that define what `standalone/supervisor.py` runs."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import signal
import subprocess
import sys
import time
import uuid
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ..programs import environment
from . import files, standalone
from .standalone.supervisor import mark_of
from .units import CRASH_WINDOW, STOP_LIMIT, STOPPED, Unit, Units, UnitState, did_not_stop

HOST_PYTHON = "/usr/bin/python3"
"""Installed wherever Ceph is. The minion's Python may disappear when Salt is updated."""
START_TIMEOUT = 10.0


def python() -> str:
    return HOST_PYTHON if os.access(HOST_PYTHON, os.X_OK) else sys.executable


def install_program(home: Path, name: str) -> tuple[Path, bool]:
    """Copy a standalone program to the host. Returns its path, and whether it has changed."""
    source = standalone.source_of(name)
    target = files.make_directory(home) / name
    if target.is_file() and target.read_bytes() == source:
        return target, False
    files.write(target, source)
    return target, True


class SupervisedUnits(Units):
    """Units as files in `home`, which only root can access."""

    kind = "calamari"

    def __init__(self, home: Path) -> None:
        self._home = home

    def put(self, unit: Unit) -> None:
        self._write(
            unit.name,
            {
                "argv": list(unit.argv),
                "sockets": unit.sockets,
                "environment": dict(unit.environment),
                "crashes": [unit.crash_limit, CRASH_WINDOW * 60],
                "run": self._read("units", unit.name).get("run"),
            },
        )

    def start(self, name: str) -> None:
        if self.states([name])[name].state != "running":
            self.restart(name)
        self.keep_running()

    def restart(self, name: str) -> None:
        run = uuid.uuid4().hex
        self._write(name, {**self._read("units", name), "run": run})
        self.keep_running()
        self._wait(lambda: self._read("states", name).get("run") == run, name)

    def stop(self, name: str) -> None:
        unit = self._read("units", name)
        if unit.get("run") is not None:
            self._write(name, {**unit, "run": None})
        if not self._has_stopped(name):
            self.keep_running()
            self._wait(lambda: self._has_stopped(name), name)

    def _has_stopped(self, name: str) -> bool:
        return bool(self._read("states", name).get("state", "stopped") == "stopped")

    def remove(self, name: str) -> None:
        files.remove(self._home / "units" / f"{name}.json")
        files.remove(self._home / "states" / f"{name}.json")
        files.remove(self._home / "output" / name)
        files.remove(self._home / "output" / f"{name}.old")

    def states(self, names: Iterable[str]) -> dict[str, UnitState]:
        return {name: self._state(name) for name in names}

    def _state(self, name: str) -> UnitState:
        actual = self._read("states", name)
        is_wanted = self._read("units", name).get("run") is not None
        if not is_wanted and actual.get("state") != "ending":
            return STOPPED
        if actual.get("state") in ("running", "ending"):
            if mark_of(actual["pid"]) == actual["mark"]:
                return UnitState("running", actual["pid"])
            # The supervisor has yet to record the exit, and `why` is about an earlier one
            return UnitState("error", None, "It has exited") if is_wanted else STOPPED
        if actual.get("state") == "ended":
            return UnitState("stopped", None, actual["why"])
        return UnitState("error", None, actual.get("why") or "Not started yet")

    def last_log_lines(self, name: str) -> str:
        try:
            output = (self._home / "output" / name).read_bytes()[-4000:]
        except FileNotFoundError:
            return ""
        return output.decode("utf-8", "replace")

    def ensure_started(self) -> None:
        if self._supervisor() is None:
            self.keep_running()

    def keep_running(self) -> None:
        """Start or update the supervisor, and make it reread the units."""
        if not any((self._home / "units").glob("*.json")):
            return
        program, is_new = install_program(self._home, "supervisor.py")
        for name in ("states", "output"):
            files.make_directory(self._home / name)
        deadline = time.monotonic() + START_TIMEOUT
        started = None
        while time.monotonic() < deadline:
            pid = self._supervisor()
            if pid is not None:
                with contextlib.suppress(ProcessLookupError):  # it has just died: start another
                    os.kill(pid, signal.SIGUSR1 if is_new else signal.SIGHUP)
                    return
            if started is None or started.poll() is not None:  # slow to start on a busy host
                started = subprocess.Popen(
                    [python(), "-I", "-S", str(program), str(self._home), "--detach"],
                    stdin=subprocess.DEVNULL,
                    stdout=subprocess.DEVNULL,
                    stderr=subprocess.DEVNULL,
                    cwd="/",
                    env=environment(),
                    start_new_session=True,
                )
            is_new = False
            time.sleep(0.05)

    def _supervisor(self) -> int | None:
        """Its pid; None if nothing holds the lock on the pid file."""
        try:
            with (self._home / "supervisor.pid").open() as lock:
                fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except FileNotFoundError:
            return None
        except OSError:
            text = (self._home / "supervisor.pid").read_text().strip()
            return int(text) if text else None
        return None

    def _wait(self, condition: Any, name: str) -> None:
        deadline = time.monotonic() + STOP_LIMIT
        while not condition():
            if time.monotonic() > deadline:
                raise did_not_stop(name)
            time.sleep(0.05)
            self.ensure_started()  # the supervisor that was signalled may have died since

    def _read(self, kind: str, name: str) -> dict[str, Any]:
        try:
            found: dict[str, Any] = json.loads((self._home / kind / f"{name}.json").read_text())
        except FileNotFoundError:
            return {}
        return found

    def _write(self, name: str, unit: dict[str, Any]) -> None:
        directory = files.make_directory(self._home / "units")
        files.write(directory / f"{name}.json", json.dumps(unit))
