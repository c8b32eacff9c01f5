"""The perf counters of monitors and OSDs over the network, where the key allows it."""

from __future__ import annotations

import errno
import time
from collections.abc import Callable, Collection, Iterator
from functools import partial
from typing import Any

from calamari_agent.mon_client import MonClient
from calamari_agent.protocol import ceph_json
from calamari_agent.protocol.problems import CommandError
from calamari_diamond import names, perf
from calamari_diamond.cluster import Point

# Seconds after a refusal until the next attempt: the key may have got the cap meanwhile
RETRY_AFTER = 600.0


class Tell:
    """Asks the daemons of one type, one at a time, for about `most_time` seconds in all.

    `connect` returns an unopened client. Each interval has a new one: only that gets new caps, and
    an open one would keep a connection to each OSD, and follow the OSD map.
    """

    def __init__(self, kind: str, connect: Callable[[], MonClient], most_time: float) -> None:
        self._kind = kind
        self._connect = connect
        self._most_time = most_time
        self._counters: dict[str, perf.Counters] = {}
        self._failed_at: dict[str, float] = {}
        self._is_allowed = False
        self._retry_at = 0.0
        self.answered: set[str] = set()
        """The daemons that the last `points` has read."""

    def points(self, up: Collection[str], down: Collection[str] = ()) -> Iterator[Point]:
        """Raises AgentError."""
        self.answered = set()
        self._counters = {name: self._counters[name] for name in up if name in self._counters}
        self._failed_at = {name: at for name, at in self._failed_at.items() if name in up}
        if up and time.monotonic() >= self._retry_at:
            with self._connect() as client:
                yield from self._points(client, up)
        for name in (*down, *self._failed_at) if self._is_allowed else ():
            yield f"{self._prefix(name)}.daemon.up", 0

    def _points(self, client: MonClient, up: Collection[str]) -> Iterator[Point]:
        deadline = time.monotonic() + self._most_time
        # Those that hung come last, so that they cannot use up the time of the others
        for name in sorted(up, key=lambda name: self._failed_at.get(name, 0.0)):
            counters = self._counters.setdefault(name, perf.Counters())
            try:
                found = counters.points(partial(self._ask, client, name))
            except CommandError as error:
                self._failed_at[name] = time.monotonic()
                # A key without any cap for OSDs gets no ticket for them, which shows as a time-out
                if error.code in (errno.EACCES, errno.EPERM) or not self._is_allowed:
                    self._is_allowed, self._retry_at = False, time.monotonic() + RETRY_AFTER
                    return
            else:
                self._is_allowed = True
                self._failed_at.pop(name, None)
                self.answered.add(name)
                prefix = self._prefix(name)
                for counter, value in (*found, ("daemon.up", 1)):
                    yield f"{prefix}.{counter}", value
            if time.monotonic() > deadline:
                return

    def _prefix(self, name: str) -> str:
        return f"{self._kind}.{names.component(name)}"

    def _ask(self, client: MonClient, name: str, prefix: str) -> Any:
        request = {"prefix": prefix, "format": "json"}
        code, out, message = client.raw(request, target=[self._kind, name])
        if code:
            raise CommandError.from_reply(code, message)
        return ceph_json.loads(out)
