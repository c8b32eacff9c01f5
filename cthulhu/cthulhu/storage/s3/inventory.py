"""The S3 users or the buckets of a cluster, with a budget in CPU seconds (`refresh_budget`).

Nothing runs unless somebody reads the list. Each read spends in the background what the budget has
earned since the last one. The first reading of a row, and a full read, are outside the budget.
"""

from __future__ import annotations

import logging
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Sequence
from math import inf
from typing import Any, ClassVar, Self
from weakref import proxy

import gevent

from calamari_agent.protocol.packing import unpacked

from ...base.clock import from_epoch, iso
from ...base.yielding import yielding
from ...cluster import full_read
from ...cluster.command_output import typed
from ...cluster.full_read import JOB_TIMEOUT
from ...cluster.queries import QUERY_TIMEOUT
from ...cluster.query_cache import Cached
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotFound
from ..refresh_budget import Budget, BudgetedRows, R, page_of
from .gateways import S3Unavailable, ask, has_gateway

log = logging.getLogger(__name__)

MAX_AGE = 5.0
REFRESH_EVERY = 10.0
NAMES_PER_SECOND = 80
"""A long list of names is read less often: at most this many names a second."""
MAX_SAVED = 600.0
"""Seconds of unused budget that are kept."""
AT_ONCE = 100
"""The most rows that a reader waits for."""
BATCH = 400
MANY = 1000
"""With more rows that were never read, a full read costs less than reading them one by one."""
PAUSE = 30.0
"""Seconds between two rounds in the background: each costs a Salt job."""
SHOWN_MAX_AGE = 50.0
"""An open page reads again every minute."""


class S3Inventory(BudgetedRows[R], ABC):
    resource: ClassVar[str]
    noun: ClassVar[str]
    """The resource's name in the agent's commands."""
    row_type: type[R]
    share: ClassVar[float]
    """The share of a core that refreshing may cost the gateway and the OSDs."""
    has_scan: ClassVar[bool] = False
    """The agent can read many rows with one call to the gateway."""
    _view: ClusterView

    def __init__(self) -> None:
        super().__init__(self._row, Budget(self.share, MAX_SAVED))
        self._digest = ""
        self._touches = 0
        self._next_round = 0.0
        self._worker: gevent.Greenlet[..., None] | None = None

    @classmethod
    def of(cls, view: ClusterView) -> Self:
        held = view.state(cls)
        held._view = proxy(view)  # reading in the background must not keep a removed cluster
        return held

    @staticmethod
    @abstractmethod
    def names_of(identifier: str, /) -> tuple[str, str]:
        """The tenant and the name in an id."""

    @abstractmethod
    def cost(self, row: R) -> float:
        """The CPU seconds that the gateway and the OSDs need to read this row."""

    def current(self) -> Sequence[R]:
        """All rows, with the details read so far. Raises S3Unavailable if the names are stale."""
        if self._names(max(MAX_AGE, self._names_last())).stale:
            raise S3Unavailable(f"The S3 gateway of {self._view.name} does not answer")
        self._work()
        return self.rows

    def listed(
        self, query: dict[str, list[str]]
    ) -> tuple[Sequence[R], Callable[[], tuple[float, bool]]]:
        """All rows and their age, for the list that `query` asks for."""
        if full_read.is_asked_for(query):
            self.full_read.wait(self._read_all)
        every = max(REFRESH_EVERY, self._names_last())
        cached = self._names(1.5 * every, every if self._digest else None)
        if not cached.stale:
            page: Sequence[Any] = page_of(self.rows, query, self.row_type)
            self.shown = [row.id for row in page[:AT_ONCE]]
            self._try_to_read([each for each in self.shown if each not in self.read_at])
            self._work()
        return self.rows, cached.age

    def read_names(self) -> None:
        """Read the names now. It waits longer than a list does, and raises why that failed."""
        if self._names(0).stale:
            self._refresh()

    def measured(self, ids: Iterable[str]) -> list[R]:
        """Reads these rows now, and leaves out those that do not exist."""
        wanted = list(dict.fromkeys(ids)) if has_gateway(self._view) else []
        found: dict[str, R | None] = {}
        while missing := [each for each in wanted if each not in found]:
            found |= self._read(missing[:BATCH], exact=True, in_budget=False)
        return [row for each in wanted if (row := found[each]) is not None]

    def get(self, identifier: str) -> R:
        """Reads the row now, for planning a change. Raises NotFound or a 503."""
        row: Any = self.find(identifier)
        if row is None:
            raise NotFound.of(self.resource, identifier)
        if row.error:
            raise S3Unavailable(f"{identifier} cannot be read: {row.error}")
        return row  # type: ignore[no-any-return]

    def find(self, identifier: str) -> R | None:
        return next(iter(self.measured([identifier])), None)

    def one(self, identifier: str) -> tuple[R, Callable[[], tuple[float, bool]]]:
        """Reads the row now. If the gateway does not answer, returns the last one as stale."""
        try:
            row, when = self.find(identifier), time.time()
        except CalamariError as error:
            if error.status != 503 or identifier not in self.read_at:
                raise
            then = time.time() - (time.monotonic() - self.read_at[identifier])
            return self.by_id[identifier], lambda: (then, True)
        if row is None:
            raise NotFound.of(self.resource, identifier)
        return row, lambda: (when, False)

    def touch(self, ids: Iterable[str]) -> None:
        super().touch(ids)
        self._touches += 1  # expires the names, so that the next list waits for these rows

    def _names_last(self) -> float:
        return len(self.by_id) / NAMES_PER_SECOND

    def _names(self, max_age: float, refresh_every: float | None = None) -> Cached[None]:
        if not has_gateway(self._view):
            self._set_names("", [])
            return Cached(None, time.time(), 0, None)
        cache = self._view.cache(self.resource, lambda: self._touches)
        return cache.get(None, self._refresh, max_age, refresh_every)

    def _refresh(self) -> None:
        answer = ask(self._view, f"{self.noun} ls", digest=self._digest)
        if answer["digest"] != self._digest:
            self._set_names(answer["digest"], unpacked(answer["names"]))
        few = self._affordable(MAX_AGE) if len(self.by_id) <= AT_ONCE else []
        self._try_to_read([*self.touched(), *few])

    def _set_names(self, digest: str, names: list[str]) -> None:
        self._digest = digest
        if self.set_ids(names):
            self._view.announce([self.resource])

    def _row(self, identifier: str, **more: Any) -> R:
        tenant, name = self.names_of(identifier)
        found = {"id": identifier, "name": name, "tenant": tenant, **more}
        return typed(found, self.row_type)

    def _read_all(self) -> Iterator[tuple[int, int]]:
        began = time.monotonic()
        self.read_names()
        steps = self._scan() if self.has_scan and len(self.by_id) > AT_ONCE else iter(())
        while ids := [each for each in self.by_id if self.read_at.get(each, -inf) < began]:
            yield len(self.by_id) - len(ids), len(self.by_id)
            if not next(steps, False):
                self._read(ids[:BATCH], in_budget=False, timeout=JOB_TIMEOUT)

    def _scan(self) -> Iterator[bool]:
        for parts, began in self._scanned():
            for part in parts:
                self._store(part, began, in_budget=False)
            yield True

    def _scanned(self, **more: bool) -> Iterator[tuple[Iterable[dict[str, Any]], float]]:
        """The facts of each job of the agent, and its start. An older agent lacks the command."""
        words, after, count = f"{self.noun} scan", None, len(self.by_id)
        while True:
            began = time.monotonic()
            try:
                answer = ask(self._view, words, JOB_TIMEOUT, after=after, count=count, **more)
            except CalamariError as error:
                log.info("Reading %s one by one: %s", self.resource, error)
                return
            yield map(unpacked, answer["parts"]), began
            if (after := answer["after"]) is None:
                return

    def _read(
        self,
        ids: Sequence[str],
        exact: bool = False,
        in_budget: bool = True,
        timeout: float = QUERY_TIMEOUT,
    ) -> dict[str, R | None]:
        """Reads at least one of the rows: the agent stops before the query times out."""
        began = time.monotonic()
        answer = ask(self._view, f"{self.noun} read", timeout, ids=list(ids), exact=exact)
        return self._store(unpacked(answer), began, in_budget)

    def _store(self, answer: dict[str, Any], began: float, in_budget: bool) -> dict[str, R | None]:
        at = iso(from_epoch(time.time() - (time.monotonic() - began)))
        found = {
            each: None if facts is None else self._row(each, **facts, measured_at=at)
            for each, facts in yielding(answer.items())
        }
        changed = False
        for each, row in found.items():
            if row is None and each in self.by_id:
                self._digest = "gone"  # the agent must send all names again
            elif row and in_budget and each in self.read_at:
                self.budget.spend(self.cost(row))
            changed |= self.store(each, row, began)
        if changed:
            self._view.announce([self.resource])
        return found

    def _try_to_read(self, ids: Sequence[str]) -> None:
        try:
            if ids:
                self._read(ids)
        except CalamariError as error:
            log.info("Reading %s: %s", self.resource, error)

    def _affordable(self, max_age: float) -> list[str]:
        """The next batch: the rows that were never read, then as many as the budget allows."""
        batch, left = [each for each in self.by_id if each not in self.read_at], self.budget.left()
        for each in self.queue(lambda _: max_age):
            if left > 0 and each in self.read_at:
                left -= self.cost(self.by_id[each])
                batch.append(each)
        return batch[:BATCH]

    def _work(self) -> None:
        is_busy = self._worker or self.full_read.is_running
        if is_busy or not self.by_id or time.monotonic() < self._next_round:
            return
        unread = len(self.by_id) - len(self.read_at)
        if self.has_scan and unread > max(MANY, len(self.read_at)):
            self._next_round = time.monotonic() + PAUSE
            self.full_read.start(self._read_all)
        else:
            self._worker = gevent.spawn(self._round)

    def _round(self) -> None:
        try:
            gevent.sleep(0.05)  # the reader's reply goes first
            while not self.full_read.is_running and (due := self._affordable(SHOWN_MAX_AGE)):
                if len(self._read(due)) == len(due) < BATCH:
                    break
        except (CalamariError, ReferenceError) as error:
            log.info("Reading %s: %s", self.resource, error)
        self._next_round = time.monotonic() + PAUSE
