"""Forked: a child process that shares the modules which its parent has imported."""

from __future__ import annotations

import atexit
import gc
import os
import runpy
import signal
import subprocess
import sys
import time
import traceback
from collections.abc import Callable, Sequence
from typing import NoReturn


def prepare_titles() -> None:
    """Let children change their titles. Call it before this process changes its environment.

    setproctitle finds the title by the address of the first variable, and otherwise does nothing.
    """
    from setproctitle import getproctitle

    getproctitle()


class Forked:
    """Runs `python -m MODULE …` or `python FILE …` without a new interpreter, and is used like
    `subprocess.Popen`. The parent must have no other thread. `prepare` is called in the child."""

    def __init__(self, command: Sequence[str], prepare: Callable[[], None]) -> None:
        self._command = command
        self.returncode: int | None = None
        sys.stdout.flush()
        sys.stderr.flush()
        gc.freeze()  # a collection writes to each object, and so would copy the shared pages
        # No handler of the parent may run in the child
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        try:
            self.pid = os.fork()
            if not self.pid:
                _be_child(command, prepare)
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)

    def poll(self) -> int | None:
        if self.returncode is None:
            pid, status = os.waitpid(self.pid, os.WNOHANG)
            self.returncode = os.waitstatus_to_exitcode(status) if pid else None
        return self.returncode

    def wait(self, timeout: float | None = None) -> int:
        began = time.monotonic()
        while (status := self.poll()) is None:
            if timeout is not None and time.monotonic() - began > timeout:
                raise subprocess.TimeoutExpired(self._command, timeout)
            time.sleep(0.02)
        return status

    def terminate(self) -> None:
        if self.poll() is None:
            os.kill(self.pid, signal.SIGTERM)

    def kill(self) -> None:
        if self.poll() is None:
            os.kill(self.pid, signal.SIGKILL)


def _be_child(command: Sequence[str], prepare: Callable[[], None]) -> NoReturn:
    """It never returns into the parent's code, whose `finally` blocks would stop the server."""
    status = 1
    try:
        prepare()
        os.closerange(3, os.sysconf("SC_OPEN_MAX"))
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_DFL)
        signal.signal(signal.SIGINT, signal.default_int_handler)
        signal.pthread_sigmask(signal.SIG_SETMASK, ())
        status = _run(command)
        atexit._run_exitfuncs()
    except BaseException:
        traceback.print_exc()
    finally:
        try:
            sys.stdout.flush()
            sys.stderr.flush()
        finally:
            os._exit(status)


def _run(command: Sequence[str]) -> int:
    from setproctitle import setproctitle

    is_module = command[1] == "-m"
    sys.argv = [*command[1 + is_module :]]
    # Salt knows its jobs by the word "salt" in their title, which may be cut short
    setproctitle(" ".join([os.path.basename(sys.argv[0]), *sys.argv[1:]]))
    try:
        if is_module:
            runpy.run_module(sys.argv[0], run_name="__main__", alter_sys=True)
        else:
            runpy.run_path(sys.argv[0], run_name="__main__")
    except SystemExit as end:
        if not isinstance(end.code, str):
            return end.code or 0
        print(end.code, file=sys.stderr)
        return 1
    return 0
