"""The S3 users or the buckets of a cluster: all names at once, the rest within a budget.

Nothing runs unless somebody reads. Each read spends, in the background, what the budget has gained
since the last one: first on the rows that are shown, then on the oldest. Only a full read
is outside the budget: the first one of a long list, and one that a caller asks for.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import Any, Generic, TypeVar
from weakref import WeakKeyDictionary, proxy

import gevent
import msgspec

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
from ...listing.parameters import parse
from ...listing.rows import RowList, query_rows
from .gateways import S3Unavailable, ask, has_gateway

log = logging.getLogger(__name__)

R = TypeVar("R", bound=msgspec.Struct)

MAX_AGE = 5.0
REFRESH_EVERY = 10.0
NAMES_PER_SECOND = 80
"""A long list of names is kept for longer."""
SAVED_UP = 600.0
"""Seconds of unused budget that are kept."""
AT_ONCE = 100
"""Rows that a reader waits for at most."""
BATCH = 400
MANY = 1000
"""With more rows that were never read, a full read costs less than reading them one by one."""
PAUSE = 30.0
"""Seconds between two rounds in the background: each costs a Salt job."""
SHOWN_MAX_AGE = 50.0
"""An open page reads again every minute."""


@dataclass(frozen=True, eq=False)
class Source(Generic[R]):
    resource: str
    noun: str
    """In the agent's commands."""
    row_type: type[R]
    names_of: Callable[[str], tuple[str, str]]
    """The tenant and the name in an id."""
    cost: Callable[[R], float]
    """CPU seconds of gateway and OSDs for reading a row."""
    share: float
    """Of a core."""
    has_scan: bool = False
    """The agent can read many rows with one call to the gateway."""


class Inventory(Generic[R]):
    def __init__(self, view: ClusterView, source: Source[R]) -> None:
        self._view: ClusterView = proxy(view)
        self._source = source
        self._by_id: dict[str, R] = {}
        """In the order of the ids."""
        self._rows = RowList()
        self._digest = ""
        self._read_at: dict[str, float] = {}
        self._touched: set[str] = set()
        self._touches = 0
        self._shown: set[str] = set()
        self._paid_until = time.time() - PAUSE
        """The budget is spent up to this time."""
        self._next_round = 0.0
        self._worker: gevent.Greenlet[..., None] | None = None
        self._full_read = full_read.FullRead()

    def current(self) -> Sequence[R]:
        """Raises S3Unavailable instead of returning stale names."""
        if self._names(max(MAX_AGE, self._names_last())).stale:
            raise S3Unavailable(f"The S3 gateway of {self._view.name} does not answer")
        self._work()
        return self._rows

    def listed(
        self, query: dict[str, list[str]]
    ) -> tuple[Sequence[R], Callable[[], tuple[float, bool]]]:
        """All rows and their age, for the list that `query` asks for."""
        if full_read.is_asked_for(query):
            self._full_read.wait(self._read_all)
        every = max(REFRESH_EVERY, self._names_last())
        cached = self._names(1.5 * every, every if self._digest else None)
        if not cached.stale:
            self._shown = set(self._page(query))
            if new := [each for each in self._shown if each not in self._read_at]:
                self._try_to_read(new)
            self._work()
        return self._rows, cached.age

    def detailed(self) -> tuple[int, int]:
        """How many rows have been read, and how many there are."""
        return len(self._read_at), len(self._by_id)

    def measured(self, ids: Iterable[str]) -> list[R]:
        """Those of them that exist, read now."""
        wanted = list(dict.fromkeys(ids)) if has_gateway(self._view) else []
        found: dict[str, R | None] = {}
        while missing := [each for each in wanted if each not in found]:
            found |= self._read(missing[:BATCH], exact=True, in_budget=False)
        return [row for each in wanted if (row := found[each]) is not None]

    def get(self, identifier: str) -> R:
        """For planning a change. Raises NotFound."""
        row: Any = self.find(identifier)
        if row is None:
            raise NotFound.of(self._source.resource, identifier)
        if row.error:
            raise S3Unavailable(f"{identifier} cannot be read: {row.error}")
        return row  # type: ignore[no-any-return]

    def find(self, identifier: str) -> R | None:
        return next(iter(self.measured([identifier])), None)

    def one(self, identifier: str) -> tuple[R, Callable[[], tuple[float, bool]]]:
        """Read now; else the last known row, as stale."""
        try:
            row, when = self.find(identifier), time.time()
        except CalamariError as error:
            if error.status != 503 or identifier not in self._read_at:
                raise
            then = self._read_at[identifier]
            return self._by_id[identifier], lambda: (then, True)
        if row is None:
            raise NotFound.of(self._source.resource, identifier)
        return row, lambda: (when, False)

    def touch(self, ids: Iterable[str]) -> None:
        """A request may have changed these: the next list waits for them."""
        self._touched.update(ids)
        self._touches += 1

    def _names_last(self) -> float:
        return len(self._rows) / NAMES_PER_SECOND

    def _names(self, max_age: float, refresh_every: float | None = None) -> Cached[None]:
        if not has_gateway(self._view):
            self._set_names("", [])
            return Cached(None, time.time(), 0, None)
        cache = self._view.cache(self._source.resource, lambda: self._touches)
        return cache.get(None, self._refresh, max_age, refresh_every)

    def _refresh(self) -> None:
        answer = ask(self._view, f"{self._source.noun} ls", digest=self._digest)
        if answer["digest"] != self._digest:
            self._set_names(answer["digest"], unpacked(answer["names"]))
        touched = self._touched & self._by_id.keys()
        self._touched = set()
        few = self._due(MAX_AGE) if len(self._rows) <= AT_ONCE else []
        if not self._try_to_read([*touched, *few]):
            self._touched |= touched

    def _set_names(self, digest: str, names: list[str]) -> None:
        self._digest = digest
        if not names and not self._by_id:
            return
        self._by_id = {each: self._by_id.get(each) or self._row(each) for each in sorted(names)}
        self._read_at = {each: at for each, at in self._read_at.items() if each in self._by_id}
        self._publish()

    def _row(self, identifier: str, **more: Any) -> R:
        tenant, name = self._source.names_of(identifier)
        found = {"id": identifier, "name": name, "tenant": tenant, **more}
        return typed(found, self._source.row_type)

    def _publish(self, announce: bool = True) -> None:
        self._rows = RowList(self._by_id.values())
        if announce:
            self._view.announce([self._source.resource])

    def _page(self, query: dict[str, list[str]]) -> list[str]:
        listing, rows = parse({k: v for k, v in query.items() if k != "fields"}), self._rows
        if listing is not None and (listing.limit is not None or listing.page is not None):
            row_type = self._source.row_type
            rows = query_rows(listing, rows, attrgetter("id"), row_type, rows.orders)["results"]
        return [row.id for row in rows[:AT_ONCE]]

    def _read_all(self) -> Iterator[tuple[int, int]]:
        began, answered = time.time(), set[str]()

        def rest() -> list[str]:
            old = (each for each in self._by_id if self._read_at.get(each, 0) < began)
            return [each for each in old if each not in answered]  # the clock may be set back

        if self._names(0).stale:
            self._refresh()  # waits longer, and raises the reason
        steps = self._scan() if self._source.has_scan and len(self._rows) > AT_ONCE else iter(())
        while ids := rest():
            yield len(self._rows) - len(ids), len(self._rows)
            if not next(steps, False):
                answered.update(self._read(ids[:BATCH], in_budget=False, timeout=JOB_TIMEOUT))

    def _scan(self) -> Iterator[bool]:
        """Each step is one job of the agent. An older agent does not have the command."""
        words, after = f"{self._source.noun} scan", None
        while True:
            began = time.time()
            try:
                answer = ask(self._view, words, JOB_TIMEOUT, after=after, count=len(self._rows))
            except CalamariError as error:
                log.info("Reading %s one by one: %s", self._source.resource, error)
                return
            for part in answer["parts"]:
                self._store(unpacked(part), began, in_budget=False)
            yield True
            if (after := answer["after"]) is None:
                return

    def _read(
        self,
        ids: Sequence[str],
        exact: bool = False,
        in_budget: bool = True,
        timeout: float = QUERY_TIMEOUT,
    ) -> dict[str, R | None]:
        """At least one of them: the agent answers before the query times out."""
        began = time.time()
        answer = ask(self._view, f"{self._source.noun} read", timeout, ids=list(ids), exact=exact)
        return self._store(unpacked(answer), began, in_budget)

    def _store(self, answer: dict[str, Any], began: float, in_budget: bool) -> dict[str, R | None]:
        at, source = iso(from_epoch(began)), self._source
        found = {
            each: None if facts is None else self._row(each, **facts, measured_at=at)
            for each, facts in yielding(answer.items())
        }
        changed = False
        for each, row in found.items():
            old = self._by_id.get(each)
            if old is None or self._read_at.get(each, 0) > began:
                continue
            if row is None:
                del self._by_id[each]
                self._read_at.pop(each, None)
                self._digest, changed = "gone", True
                continue
            if each in self._read_at and in_budget:
                self._paid_until = self._unpaid_since() + source.cost(row) / source.share
            self._by_id[each], self._read_at[each] = row, began
            changed = changed or msgspec.structs.replace(old, measured_at=at) != row
        self._publish(changed)
        return found

    def _try_to_read(self, ids: Sequence[str]) -> bool:
        try:
            return not ids or len(self._read(ids)) == len(set(ids))
        except CalamariError as error:
            log.info("Reading %s: %s", self._source.resource, error)
            return False

    def _unpaid_since(self) -> float:
        return max(self._paid_until, time.time() - SAVED_UP)

    def _due(self, max_age: float) -> list[str]:
        """Rows that were never read are outside the budget: that happens once."""
        due = [each for each in self._by_id if each not in self._read_at][:BATCH]
        now, source = time.time(), self._source
        budget = (now - self._unpaid_since()) * source.share
        old = [each for each, at in self._read_at.items() if now - at > max_age]
        old.sort(key=lambda each: (each not in self._shown, self._read_at[each]))
        for each in old[: BATCH - len(due)]:
            if budget <= 0:
                break
            budget -= source.cost(self._by_id[each])
            due.append(each)
        return due

    def _work(self) -> None:
        is_busy = self._worker or self._full_read.is_running
        if is_busy or not self._rows or time.monotonic() < self._next_round:
            return
        unread = len(self._rows) - len(self._read_at)
        if self._source.has_scan and unread > max(MANY, len(self._read_at)):
            self._next_round = time.monotonic() + PAUSE
            self._full_read.start(self._read_all)
        else:
            self._worker = gevent.spawn(self._round)

    def _round(self) -> None:
        try:
            gevent.sleep(0.05)  # the reader's reply goes first
            while not self._full_read.is_running and (due := self._due(SHOWN_MAX_AGE)):
                if len(self._read(due)) == len(due) < BATCH:
                    break
        except (CalamariError, ReferenceError) as error:
            log.info("Reading %s: %s", self._source.resource, error)
        self._next_round = time.monotonic() + PAUSE


_inventories = WeakKeyDictionary[ClusterView, dict[str, Inventory[Any]]]()


def inventory_of(view: ClusterView, source: Source[R]) -> Inventory[R]:
    known = _inventories.setdefault(view, {})
    if source.resource not in known:
        known[source.resource] = Inventory(view, source)
    return known[source.resource]


def touch(view: ClusterView, resource: str, ids: Iterable[str]) -> None:
    if found := _inventories.get(view, {}).get(resource):
        found.touch(ids)
