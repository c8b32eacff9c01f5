"""The server's processes as children of this one."""

from __future__ import annotations

import contextlib
import ctypes
import os
import resource
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

from cthulhu.base.forked import Forked

from .console import say
from .programs import CARBON, PROGRAMS, WITH_KEEPALIVES
from .supervisor import Keepalives, Supervisor, Watched, send

STOP_TIMEOUT, CARBON_STOP_TIMEOUT = 15.0, 180.0
"""Seconds. Carbon first writes its cache."""
LARGEST_LOG = 32 * 2**20
_PR_SET_PDEATHSIG = 1


def server_commands() -> dict[str, list[str]]:
    return {name: [sys.executable, "-m", *words] for name, words in PROGRAMS.items()}


def set_limits() -> None:
    """As systemd's units have them. A core dump would hold keys and passwords."""
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(most, 65536), most))


class ControlFiles:
    """By these files, another process sees whether a child runs, and keeps it from starting."""

    def __init__(self, run_dir: Path, name: str) -> None:
        self.pid_file, self.hold = run_dir / f"{name}.child", run_dir / f"{name}.hold"

    def pid(self) -> int | None:
        with contextlib.suppress(OSError, ValueError):
            return int(self.pid_file.read_text())
        return None


class Child:
    """Without `log`, it writes where this process does."""

    def __init__(self, name: str, command: Sequence[str], run_dir: Path, log: Path | None) -> None:
        self.name, self.log, self._command = name, log, command
        self._files = ControlFiles(run_dir, name)
        self.is_forked = False
        self._process: subprocess.Popen[bytes] | Forked | None = None
        keepalives = Keepalives(run_dir / f"{name}.wd") if name in WITH_KEEPALIVES else None
        self.watched = Watched(name, self.pid, self.start, keepalives, self._files.hold.exists)

    def start(self) -> None:
        keepalives = self.watched.keepalives
        environment = keepalives.environment if keepalives else {}
        with self.log.open("ab") if self.log else contextlib.nullcontext() as output:
            if self.is_forked:
                descriptor = (output or sys.stdout).fileno()
                self._process = Forked(self._command, lambda: _detach(descriptor, environment))
            else:
                self._process = subprocess.Popen(
                    self._command,
                    stdin=subprocess.DEVNULL,
                    stdout=output,
                    stderr=subprocess.STDOUT,
                    env=os.environ | environment,
                    cwd="/",
                    start_new_session=True,
                    preexec_fn=_stop_with_parent,
                )
        self._files.pid_file.write_text(f"{self._process.pid}\n")

    def pid(self) -> int | None:
        """What is left of its process group is killed when it has ended, as systemd would. The
        workers of a salt-master would otherwise keep its ports from the next one."""
        process = self._process
        if process and process.poll() is not None:
            send(-process.pid, signal.SIGKILL)
            self._files.pid_file.unlink(missing_ok=True)
            self._process = None
        return self._process.pid if self._process else None

    def wait_for_end(self, deadline: float) -> None:
        if process := self._process:
            try:
                process.wait(max(0.0, deadline - time.monotonic()))
                say(f"{self.name} has stopped")
            except subprocess.TimeoutExpired:
                say(f"{self.name} does not stop, and is killed")
                process.kill()
                process.wait()
            self.pid()


def rotate_log(log: Path) -> None:
    """Empty a large log into `.log.1`. It is copied, because a process keeps the file open."""
    with contextlib.suppress(OSError):
        if log.stat().st_size > LARGEST_LOG:
            log.with_suffix(".log.1").write_bytes(log.read_bytes())
            os.truncate(log, 0)


class Children:
    def __init__(
        self, commands: Mapping[str, Sequence[str]], run_dir: Path, log_dir: Path | None
    ) -> None:
        self.all = [
            Child(name, command, run_dir, log_dir / f"{name}.log" if log_dir else None)
            for name, command in commands.items()
        ]
        self._supervisor = Supervisor([child.watched for child in self.all], say)

    def start(self) -> None:
        for child in self.all:
            child.start()

    def check(self) -> None:
        """Call it about twice a second."""
        self._supervisor.check()
        self._reap_orphans()
        for child in self.all:
            if child.log:
                rotate_log(child.log)

    def stop(self) -> None:
        began = time.monotonic()
        for child in self.all:
            if pid := child.pid():
                send(pid, signal.SIGTERM)
        for child in self.all:
            child.wait_for_end(
                began + (CARBON_STOP_TIMEOUT if child.name == CARBON else STOP_TIMEOUT)
            )

    def _reap_orphans(self) -> None:
        """In a container, this is process 1."""
        own = {child.pid() for child in self.all}
        with contextlib.suppress(ChildProcessError):
            while ended := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT):
                if ended.si_pid in own:
                    return
                os.waitpid(ended.si_pid, 0)


def _detach(output: int, environment: Mapping[str, str]) -> None:
    os.setsid()
    _stop_with_parent()
    os.chdir("/")
    os.environ.update(environment)
    for target, source in enumerate((os.open(os.devnull, os.O_RDONLY), output, output)):
        os.dup2(source, target)
    sys.stdout = os.fdopen(1, "w", buffering=1, closefd=False)


def _stop_with_parent() -> None:
    ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGTERM)
