"""The part of `rados.Rados` that the agent uses, served by `relay.py` in another Python.

That is the Python of a monitor's container. On a server whose own Python cannot import the
bindings, it is the system's, or that of the client which `make serve` has fetched."""

from __future__ import annotations

import contextlib
import errno
import functools
import queue
import socket
import subprocess
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from . import Tools, relay

SYSTEM_PYTHON = "/usr/bin/python3"
GRACE = 10.0
"""Seconds beyond librados' own time-out."""


class ContainerRados:
    """One connection, whose commands run one after the other. It ends with the container."""

    def __init__(self, tools: Tools, **options: Any) -> None:
        files = (Path(relay.__file__), Path(options["conffile"]), Path(options["conf"]["keyring"]))
        self._limit = float(options["conf"]["rados_mon_op_timeout"]) + GRACE
        self._answers: queue.Queue[tuple[str, Any]] = queue.Queue()
        self._on_log: Callable[..., None] | None = None
        self._lock = threading.Lock()
        python = tools.python(SYSTEM_PYTHON)
        self._where = "the monitor's container" if tools.pid else f"librados in {python}"
        self._wire, other = socket.socketpair()
        with other:
            end = other.fileno()
            self._process = subprocess.Popen(
                tools.command([python, "-I", *files]), stdin=end, stdout=end, stderr=end
            )
        threading.Thread(target=self._listen, daemon=True).start()
        self._send(options)

    def connect(self, timeout: int) -> None:
        self._call("connect", timeout)

    def get_fsid(self) -> str:
        return str(self._call("get_fsid"))

    def monitor_log2(self, level: str, callback: Callable[..., None] | None, _: None) -> None:
        self._on_log = callback
        if callback:
            self._call("monitor_log2", level)

    def shutdown(self) -> None:
        """SIGTERM first, so that `enter` reaps its child; otherwise the container could not
        stop."""
        self._process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(1)
        self._process.kill()
        self._process.wait()
        self._wire.close()

    def _command(self, method: str, *arguments: Any) -> Any:
        try:
            return self._call(method, *arguments)
        except OSError as error:
            # As with any time-out, what the monitors have done is not known
            return -errno.ETIMEDOUT, b"", error.strerror

    mon_command = functools.partialmethod(_command, "mon_command")
    mgr_command = functools.partialmethod(_command, "mgr_command")
    osd_command = functools.partialmethod(_command, "osd_command")
    pg_command = functools.partialmethod(_command, "pg_command")

    def _call(self, method: str, *arguments: Any) -> Any:
        """Raises OSError."""
        with self._lock:
            return self._exchange(method, arguments)

    def _exchange(self, method: str, arguments: tuple[Any, ...]) -> Any:
        self._send([method, arguments])
        try:
            kind, value = self._answers.get(timeout=self._limit)
        except queue.Empty:
            self.shutdown()
            self._answers = queue.Queue()  # a late answer must not pass for the next one
            kind, value = "ended", (errno.ETIMEDOUT, f"{self._where} does not respond")
        if kind == "ended":
            self._answers.put((kind, value))
        if kind != "result":
            raise OSError(*value)
        return value

    def _send(self, value: Any) -> None:
        with contextlib.suppress(OSError):  # `_listen` reports the cause
            self._wire.sendall(relay.encoded(value))

    def _listen(self) -> None:
        answers, reason = self._answers, f"{self._where} has stopped"
        with contextlib.suppress(OSError), self._wire.makefile("rb") as lines:
            for line in lines:
                try:
                    kind, value = relay.decoded(line)
                except (ValueError, TypeError):
                    reason = line.decode(errors="replace").strip()[:300]
                    continue
                if kind != "log":
                    answers.put((kind, value))
                elif on_log := self._on_log:
                    on_log(*value)
        answers.put(("ended", (errno.EIO, reason)))
