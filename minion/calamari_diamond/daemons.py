"""Polling this host's Ceph daemons over their admin sockets."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from calamari_agent import admin_socket
from calamari_agent.admin_socket import AdminSocket, AdminSocketError
from calamari_diamond import names, perf

Publish = Callable[[str, float], None]

log = logging.getLogger("diamond")

# Backoff, in intervals, for a daemon that does not respond; it doubles up to the maximum
FIRST_BACKOFF = 1
MAX_BACKOFF = 8


@dataclass
class DaemonState:
    """One run of a daemon: its constant data, and its last counters."""

    socket: AdminSocket
    counters: perf.Counters
    fsid: str = ""
    silent: int = 0
    backoff: int = 0

    @property
    def prefix(self) -> str:
        """Such as `ceph.cluster.<fsid>.osd.3`."""
        return f"ceph.cluster.{self.fsid}.{self.socket.type}.{names.component(self.socket.id)}"


class DaemonWatch:
    """Polls the host's daemons, `at_once` at a time, each for at most `timeout` seconds."""

    def __init__(
        self,
        run_dirs: Sequence[Path],
        timeout: float = 3.0,
        detail: str = "useful",
        at_once: int = 4,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._run_dirs = list(run_dirs)
        self._timeout = timeout
        self._detail = detail
        self._clock = clock
        self._pool = ThreadPoolExecutor(at_once, thread_name_prefix="asok")
        self._known: dict[Path, DaemonState] = {}
        self._publishing = threading.Lock()

    def collect(self, publish: Publish) -> None:
        """Publish the points of this interval."""
        asked: list[DaemonState] = []
        found: dict[Path, DaemonState] = {}
        for socket in admin_socket.find(*self._run_dirs):
            known = self._known.get(socket.path)
            if known is None or known.socket.incarnation != socket.incarnation:
                # The daemon has restarted: its old counters are not comparable
                counters = perf.Counters(self._detail, self._clock)
                known = DaemonState(socket, counters, fsid=known.fsid if known else "")
            found[socket.path] = known
            if known.backoff:
                known.backoff -= 1
                self._publish_down(known, publish)
            else:
                asked.append(known)
        self._known = found
        for known in self._pool.map(lambda one: self._poll(one, publish), asked):
            if known.silent:
                self._publish_down(known, publish)

    def _poll(self, known: DaemonState, publish: Publish) -> DaemonState:
        path = known.socket.path
        try:
            points = list(self._points(known))
        except AdminSocketError as error:
            known.silent += 1
            known.backoff = min(FIRST_BACKOFF << (known.silent - 1), MAX_BACKOFF)
            if known.silent == 1:
                log.warning("%s.%s: %s", known.socket.type, known.socket.id, error)
            return known
        except Exception:
            # An unknown reply format must not stop the other daemons' metrics
            log.exception("Cannot parse the reply of %s", path)
            known.silent += 1
            known.backoff = MAX_BACKOFF
            return known
        known.silent = 0
        with self._publishing:
            prefix = known.prefix
            for name, value in points:
                publish(f"{prefix}.{name}", value)
            publish(f"{prefix}.daemon.up", 1)
            publish(f"{prefix}.daemon.uptime", round(time.time() - known.socket.started, 1))
        return known

    def _points(self, known: DaemonState) -> Iterator[tuple[str, float]]:
        path = known.socket.path
        if not known.fsid:
            known.fsid = str(self._ask(path, "config get", var="fsid")["fsid"])
        return known.counters.points(lambda prefix: self._ask(path, prefix))

    def _ask(self, path: Path, prefix: str, **arguments: str) -> dict[str, Any]:
        answer = admin_socket.ask(path, prefix, self._timeout, **arguments)
        if not isinstance(answer, dict):
            raise AdminSocketError(f"{path}: the reply to '{prefix}' is not an object")
        return answer

    @staticmethod
    def _publish_down(known: DaemonState, publish: Publish) -> None:
        """The socket exists, but the daemon is down or hangs."""
        if known.fsid:
            publish(f"{known.prefix}.daemon.up", 0)

    def close(self) -> None:
        self._pool.shutdown(wait=False)
