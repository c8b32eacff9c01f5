"""The subvolumes of a cluster: all names at once, and the details little by little.

Ceph gives details for one subvolume at a time, and each command costs the manager, the MDS and the
monitors some milliseconds. So a row that is shown for the first time is read at once, and all
else only as fast as `RATE` allows, and only while somebody reads the list. A full read, which a
caller asks for, does not wait for that.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from math import inf
from typing import Any
from weakref import WeakKeyDictionary

import gevent
import msgspec
from gevent.event import Event
from gevent.pool import Pool

from calamari_agent.protocol.subvolumes import CLONING, PREFIX, not_serving
from calamari_api.resources.subvolume import SubvolumeRow

from ...base.clock import from_epoch, iso
from ...cluster.command_output import typed
from ...cluster.full_read import JOB_TIMEOUT, FullRead
from ...cluster.queries import QUERY_TIMEOUT
from ...cluster.query_cache import IN_USE, Cached
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotFound
from ...listing.rows import RowList
from .names import place_of
from .rows import Details, detailed, named

log = logging.getLogger(__name__)

RESOURCES = ("subvolume", "subvolume_group", "subvolume_snapshot")
RATE = 1.2
"""Commands a second, on average. `bench/subvolumes.py` measures what that costs."""
NAMES_PER_COMMAND = 250
"""Listing so many names costs as much as one command."""
JOB = 2
"""And the agent's connection as much as so many."""
BATCH = 45
SHOWN_IN_BATCH = 30
"""The rest of a batch is for the oldest rows."""
PAGE = 200
"""Of a longer list, so many rows count as shown."""
MAX_SHOWN = 1000
IN_ONE_JOB = 1000
JOBS_AT_ONCE = 2
"""Of a full read. The manager executes one command at a time: the second job keeps it busy."""
MAX_SAVED, MAX_DEBT = 30.0, 300.0
"""Seconds of `RATE`."""
MIN_PAUSE, MAX_PAUSE = 30.0, 120.0
"""Seconds between two batches. The names of very many groups must not stop them altogether."""
NAMES_AGE = 60.0
CURRENT_AGE = 5.0
DETAILS_AGE = 60.0
CLONE_AGE = 3.0

Names = dict[str, dict[str, list[str]] | None]
"""By file system and group; None: the file system does not serve."""


class Unreadable(CalamariError):
    status, code, title = 503, "subvolumes_unreadable", "Subvolumes cannot be read"


class _Answer(msgspec.Struct):
    found: dict[str, Details | None]
    down: str | None


@dataclass(frozen=True)
class Listed:
    rows: RowList
    groups: Mapping[str, int]
    """The number of subvolumes by `<file system>/<group>`, also for `_nogroup`."""
    when: float
    """Epoch seconds at which the oldest names were read."""
    problem: str | None
    """Why they are stale or incomplete."""

    def age(self) -> tuple[float, bool]:
        """For `Fetched`."""
        return self.when, self.problem is not None


class _Inventory:
    def __init__(self) -> None:
        self.rows: dict[str, SubvolumeRow] = {}
        """In the order of their ids."""
        self.groups: dict[str, int] = {}
        self.listed_at: dict[str, float] = {}
        """By file system."""
        self.down: list[str] = []
        self.asked_at: dict[str, float] = {}
        """When the details of a row were last asked for, in monotonic seconds."""
        self.shown: dict[str, None] = {}
        self.touched: set[str] = set()
        self.sorted: RowList | None = None
        self.read_at = self.free_at = self.batch_at = -inf
        self.refreshing = False
        self.wake = Event()
        self.full_read = FullRead()

    def spend(self, commands: float) -> None:
        now, seconds = time.monotonic(), (JOB + commands) / RATE
        self.free_at = min(max(self.free_at, now - MAX_SAVED) + seconds, now + MAX_DEBT)

    def may_read_batch(self) -> bool:
        allowed = min(max(self.free_at, self.batch_at + MIN_PAUSE), self.batch_at + MAX_PAUSE)
        return time.monotonic() >= allowed

    def set_names(self, names: Names, when: float) -> None:
        self.down = sorted(name for name, groups in names.items() if groups is None)
        ids = [row.id for row in self.rows.values() if row.filesystem in self.down]
        groups = {it: n for it, n in self.groups.items() if it.partition("/")[0] in self.down}
        for filesystem, found in names.items():
            for group, members in (found or {}).items():
                groups[f"{filesystem}/{group}"] = len(members)
                ids += [f"{filesystem}/{group}/{name}" for name in members]
        self.groups = groups
        self.listed_at = {
            name: self.listed_at[name] if found is None else when
            for name, found in names.items()
            if found is not None or name in self.listed_at
        }
        if set(ids) != self.rows.keys():
            self.rows = {each: self.rows.get(each) or named(each) for each in sorted(ids)}
            self.asked_at = {it: at for it, at in self.asked_at.items() if it in self.rows}
            self.sorted = None

    def due(self, ids: Iterable[str]) -> list[str]:
        """Those whose details are missing or old, oldest first."""
        now = time.monotonic()
        found = [
            each
            for each in ids
            if (row := self.rows.get(each)) and row.filesystem not in self.down
            if now - self.asked_at.get(each, -inf)
            >= (CLONE_AGE if row.state in CLONING else DETAILS_AGE)
        ]
        return sorted(found, key=lambda each: self.asked_at.get(each, -inf))

    def urgent(self, ids: Iterable[str]) -> list[str]:
        return self.due(
            each for each in ids if each not in self.asked_at or self.rows[each].state in CLONING
        )


_inventories = WeakKeyDictionary[ClusterView, _Inventory]()


def _of(view: ClusterView) -> _Inventory:
    if view not in _inventories:
        _inventories[view] = _Inventory()
    return _inventories[view]


def ask(view: ClusterView, verb: str, timeout: float = QUERY_TIMEOUT, **arguments: Any) -> Any:
    """One of the agent's reading commands. A late answer to an earlier call is not good enough."""
    return view.asker.ask([(f"{PREFIX} {verb}", arguments)], timeout, resume=False)[0]


def listed(view: ClusterView, max_age: float = NAMES_AGE) -> Listed:
    """For showing: it may be stale. Raises a CalamariError if nothing is known."""
    held = _of(view)
    if not _filesystems(view):
        held.set_names({}, time.time())
        return Listed(RowList(), {}, time.time(), None)
    held.read_at = time.monotonic()
    stale = _names(view, held, max_age).stale
    if not held.refreshing:
        held.refreshing = True
        gevent.spawn(_refresh, view, held)
    problem = not_serving(held.down[0]) if held.down else None
    if problem and not held.listed_at:
        raise Unreadable(problem)
    if held.sorted is None:
        held.sorted = RowList(held.rows.values())
    problem = f"The subvolumes of {view.name} cannot be listed now" if stale else problem
    return Listed(
        held.sorted, held.groups, min(held.listed_at.values(), default=time.time()), problem
    )


def complete(view: ClusterView) -> Listed:
    """Raises a CalamariError in place of a stale or incomplete list."""
    found = listed(view, CURRENT_AGE)
    if found.problem:
        raise Unreadable(found.problem)
    return found


def current(view: ClusterView) -> Sequence[SubvolumeRow]:
    """All, with the details that are known. A call at least every `IN_USE` seconds keeps the
    background refresh going."""
    return complete(view).rows


def read_all(view: ClusterView) -> None:
    """Read all names and details now. Raises a CalamariError, such as StillReading."""
    if _filesystems(view):
        _of(view).full_read.wait(lambda: _read_all(view, _of(view)))


def measured(view: ClusterView, ids: Iterable[str]) -> list[SubvolumeRow]:
    """Those that exist, with details read now. Raises a CalamariError if one cannot be read."""
    wanted = [str(place_of(each)) for each in ids]
    return list(_measure(view, _of(view), wanted, insist=True).values())


def one(view: ClusterView, identifier: str) -> SubvolumeRow:
    """Read now. Raises NotFound."""
    for row in measured(view, [identifier]) if _filesystems(view) else ():
        return row
    raise NotFound.of("subvolume", identifier)


def show(view: ClusterView, rows: Sequence[SubvolumeRow]) -> None:
    """Somebody looks at these: their details are read first."""
    held, ids = _of(view), [row.id for row in rows[:PAGE]]
    held.shown = dict.fromkeys([*dict.fromkeys([*ids, *held.shown])][:MAX_SHOWN])
    if held.urgent(ids):
        held.wake.set()


def touch(view: ClusterView, identifier: str) -> None:
    """A request has changed it: the next list has its new details."""
    _of(view).touched.add(identifier)


def _filesystems(view: ClusterView) -> list[str]:
    return [each.mdsmap.fs_name for each in view.object(SyncType.MDS_MAP).data.filesystems]


def _names(view: ClusterView, held: _Inventory, max_age: float) -> Cached[None]:
    def fetch() -> None:
        began, before = time.time(), (held.rows.keys(), held.groups, held.down)
        held.set_names(typed(ask(view, "ls"), Names), began)
        held.spend(len(held.listed_at) + len(held.groups) + len(held.rows) / NAMES_PER_COMMAND)
        touched, held.touched = held.touched, set()
        try:
            _measure(view, held, sorted(touched & held.rows.keys()))
        except CalamariError:
            held.touched |= touched
            raise
        if before[1] and before != (held.rows.keys(), held.groups, held.down):
            view.announce(RESOURCES)

    cache = view.cache("subvolumes", lambda: view.version(SyncType.MDS_MAP))
    return cache.get(None, fetch, max_age)


def _measure(
    view: ClusterView,
    held: _Inventory,
    ids: Sequence[str],
    insist: bool = False,
    timeout: float = QUERY_TIMEOUT,
) -> dict[str, SubvolumeRow]:
    """Without `insist`, file systems that do not serve are left out."""
    rows: dict[str, SubvolumeRow] = {}
    rest = list(ids)
    while rest:
        some, began, when = rest[:IN_ONE_JOB], time.monotonic(), iso(from_epoch(time.time()))
        last = {each: held.rows.get(each) or named(each) for each in some}
        known = {row.id: row.path for row in last.values() if _owner_is_final(row)}
        answer = typed(ask(view, "details", timeout, ids=some, known=known), _Answer)
        held.spend(sum(1 + bool(it and it.csi is not None) for it in answer.found.values()))
        if answer.down and insist:
            raise Unreadable(answer.down)
        for identifier, details in answer.found.items():
            row = detailed(last[identifier], details, when) if details else named(identifier)
            if details:
                rows[identifier] = row
            # An answer to a later question may have arrived first
            if identifier in held.rows and held.asked_at.get(identifier, began) <= began:
                held.rows[identifier], held.asked_at[identifier], held.sorted = row, began, None
        rest = [each for each in rest if each not in answer.found] if answer.found else []
    return rows


def _read_all(view: ClusterView, held: _Inventory) -> Iterator[tuple[int, int]]:
    began = time.time()
    if _names(view, held, 0).stale:  # wait longer, and raise the reason
        held.set_names(typed(ask(view, "ls", JOB_TIMEOUT), Names), began)
    if held.down:
        raise Unreadable(not_serving(held.down[0]))
    ids, done = list(held.rows), 0
    yield done, len(ids)

    def read(some: list[str]) -> int | CalamariError:
        """Returns the error, which gevent would log as a crash if it were raised."""
        try:
            _measure(view, held, some, insist=True, timeout=JOB_TIMEOUT)
        except CalamariError as error:
            return error
        return len(some)

    size = min(IN_ONE_JOB, len(ids) // JOBS_AT_ONCE + 1)
    parts = (ids[start : start + size] for start in range(0, len(ids), size))
    results = Pool(JOBS_AT_ONCE).imap_unordered(read, parts)
    try:
        for result in results:
            if isinstance(result, CalamariError):
                raise result
            done += result
            view.announce(["subvolume"])
            yield done, len(ids)
    finally:
        results.kill()


def _owner_is_final(row: SubvolumeRow) -> bool:
    """CSI names the PVC a moment after it has created the subvolume, if at all."""
    return not (row.owner and row.owner.kind == "kubernetes" and row.owner.namespace is None)


def _refresh(view: ClusterView, held: _Inventory) -> None:
    try:
        while time.monotonic() - held.read_at < IN_USE:
            held.wake.clear()
            try:
                _refresh_once(view, held)
            except CalamariError as error:
                log.info("Refreshing the subvolumes of %s: %s", view.name, error)
                gevent.sleep(NAMES_AGE / 6)
            held.wake.wait(CLONE_AGE)
    finally:
        held.refreshing, held.shown = False, {}


def _refresh_once(view: ClusterView, held: _Inventory) -> None:
    ids = held.urgent(held.shown)
    if _filesystems(view):
        _names(view, held, NAMES_AGE * 0.8)  # so that no reader waits for them
    if not ids and held.may_read_batch():
        held.batch_at = time.monotonic()
        ids = [*dict.fromkeys(held.due(held.shown)[:SHOWN_IN_BATCH] + held.due(held.rows))]
    before = {each: held.rows.get(each) for each in ids[:BATCH]}
    rows = _measure(view, held, list(before))
    if any(_differs(before[each], row) for each, row in rows.items()):
        view.announce(["subvolume"])
    if rows and any(each in held.rows and each not in held.asked_at for each in held.shown):
        held.wake.set()


def _differs(old: SubvolumeRow | None, new: SubvolumeRow) -> bool:
    """An open page reads again every minute, which is enough for a new age."""
    return old is None or msgspec.structs.replace(old, measured_at=new.measured_at) != new
