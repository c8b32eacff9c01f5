"""The subvolumes of a cluster, with a budget in commands (`refresh_budget`).

Ceph reports the details of one subvolume at a time, and each command costs the manager, the MDS and
the monitors some milliseconds. A row that is shown for the first time is read at once. All others
are read as fast as `RATE` allows, and only while somebody reads the list.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from math import inf
from typing import Any

import gevent
import msgspec
from gevent.event import Event
from gevent.pool import Pool

from calamari_agent.protocol.subvolumes import CLONING, PREFIX, not_serving
from calamari_api.resources.subvolume import SubvolumeRow

from ...base.clock import from_epoch, iso
from ...cluster.command_output import typed
from ...cluster.full_read import JOB_TIMEOUT
from ...cluster.queries import QUERY_TIMEOUT
from ...cluster.query_cache import IN_USE, Cached
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotFound
from ...listing.rows import RowList
from ..refresh_budget import Budget, BudgetedRows
from .names import parse_subvolume
from .rows import SubvolumeDetails, detailed, named

log = logging.getLogger(__name__)

RESOURCES = ("subvolume", "subvolume_group", "subvolume_snapshot")
RATE = 1.2
"""Commands a second, on average. `bench/subvolumes.py` measures what that costs."""
NAMES_PER_COMMAND = 250
"""Listing this many names costs as much as one command."""
JOB = 2
"""The cost of one job of the agent, in commands."""
BATCH = 45
SHOWN_IN_BATCH = 30
"""The rest of a batch is for the oldest rows."""
PAGE = 200
"""The most rows of one reply that count as shown."""
MAX_SHOWN = 1000
IN_ONE_JOB = 1000
JOBS_AT_ONCE = 2
"""The jobs of a full read. The manager runs one command at a time; a second job keeps it busy."""
MAX_SAVED, MAX_DEBT = 30.0, 300.0
"""Seconds of `RATE`."""
MIN_PAUSE, MAX_PAUSE = 30.0, 120.0
"""Seconds between two batches. A batch follows `MAX_PAUSE` even if the names used the budget."""
NAMES_AGE = 60.0
CURRENT_AGE = 5.0
DETAILS_AGE = 60.0
CLONE_AGE = 3.0

Names = dict[str, dict[str, list[str]] | None]
"""The subvolumes by file system and group; None for a file system without an active MDS."""


class Unreadable(CalamariError):
    status, code, title = 503, "subvolumes_unreadable", "Subvolumes cannot be read"


class _Answer(msgspec.Struct):
    found: dict[str, SubvolumeDetails | None]
    down: str | None


@dataclass(frozen=True)
class SubvolumeList:
    rows: RowList
    groups: Mapping[str, int]
    """The number of subvolumes by `<file system>/<group>`, also for `_nogroup`."""
    when: float
    """Epoch seconds at which the oldest names were read."""
    problem: str | None
    """Why the names are stale or incomplete."""

    def age(self) -> tuple[float, bool]:
        """For `Fetched`."""
        return self.when, self.problem is not None


class SubvolumeInventory(BudgetedRows[SubvolumeRow]):
    def __init__(self) -> None:
        super().__init__(named, Budget(RATE, MAX_SAVED, MAX_DEBT))
        self.groups: dict[str, int] = {}
        self.listed_at: dict[str, float] = {}
        """When the names of each file system were read, in epoch seconds."""
        self.down: list[str] = []
        self.wanted_at = self.batch_at = -inf
        self.refreshing = False
        self.wake = Event()

    def may_read_batch(self) -> bool:
        pause = MIN_PAUSE if self.budget.left() >= 0 else MAX_PAUSE
        return time.monotonic() >= self.batch_at + pause

    def set_names(self, names: Names, when: float) -> bool:
        """Returns whether anything has changed. A file system that is down keeps its names."""
        before = self.groups, self.down
        self.down = sorted(name for name, groups in names.items() if groups is None)
        ids = [row.id for row in self.by_id.values() if row.filesystem in self.down]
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
        return self.set_ids(ids) or before != (self.groups, self.down)

    def max_age(self, row: SubvolumeRow) -> float:
        if row.filesystem in self.down:
            return inf
        return CLONE_AGE if row.state in CLONING else DETAILS_AGE

    def urgent(self, ids: Iterable[str]) -> list[str]:
        """The rows that do not wait for the budget: those never read, and unfinished clones."""
        due = self.due(ids, self.max_age)
        return [it for it in due if it not in self.read_at or self.by_id[it].state in CLONING]

    def show(self, rows: Sequence[SubvolumeRow]) -> None:
        """Somebody looks at these rows, so their details are read first."""
        ids = [row.id for row in rows[:PAGE]]
        self.shown = list(dict.fromkeys(ids + self.shown))[:MAX_SHOWN]
        if self.urgent(ids):
            self.wake.set()


def ask(view: ClusterView, verb: str, timeout: float = QUERY_TIMEOUT, **arguments: Any) -> Any:
    """Runs a reading command of the agent. A late answer to an earlier call is never used."""
    return view.asker.ask([(f"{PREFIX} {verb}", arguments)], timeout, resume=False)[0]


def listed(view: ClusterView, max_age: float = NAMES_AGE) -> SubvolumeList:
    """The list for showing, which may be stale. Raises a CalamariError if nothing is known."""
    held = view.state(SubvolumeInventory)
    if not _filesystems(view):
        held.set_names({}, time.time())
        return SubvolumeList(RowList(), {}, time.time(), None)
    held.wanted_at = time.monotonic()
    stale = _names(view, held, max_age).stale
    if not held.refreshing:
        held.refreshing = True
        gevent.spawn(_refresh, view, held)
    problem = not_serving(held.down[0]) if held.down else None
    if problem and not held.listed_at:
        raise Unreadable(problem)
    problem = f"The subvolumes of {view.name} cannot be listed now" if stale else problem
    when = min(held.listed_at.values(), default=time.time())
    return SubvolumeList(held.rows, held.groups, when, problem)


def complete(view: ClusterView) -> SubvolumeList:
    """Raises a CalamariError in place of a stale or incomplete list."""
    found = listed(view, CURRENT_AGE)
    if found.problem:
        raise Unreadable(found.problem)
    return found


def current(view: ClusterView) -> Sequence[SubvolumeRow]:
    """All rows, with the details read so far. A call at least every `IN_USE` seconds keeps the
    background refresh going."""
    return complete(view).rows


def read_all(view: ClusterView) -> None:
    """Read all names and details now. Raises a CalamariError, such as StillReading."""
    if _filesystems(view):
        view.state(SubvolumeInventory).full_read.wait(lambda: _read_all(view))


def measured(view: ClusterView, ids: Iterable[str]) -> list[SubvolumeRow]:
    """Reads these rows now, and leaves out those that do not exist. Raises a CalamariError."""
    return _measure(view, [str(parse_subvolume(each)) for each in ids], insist=True)


def one(view: ClusterView, identifier: str) -> SubvolumeRow:
    """Reads the row now. Raises NotFound."""
    for row in measured(view, [identifier]) if _filesystems(view) else ():
        return row
    raise NotFound.of("subvolume", identifier)


def _filesystems(view: ClusterView) -> list[str]:
    return [each.mdsmap.fs_name for each in view.object(SyncType.MDS_MAP).data.filesystems]


def _names(view: ClusterView, held: SubvolumeInventory, max_age: float) -> Cached[None]:
    def fetch() -> None:
        began, was_listed = time.time(), bool(held.groups)
        changed = held.set_names(typed(ask(view, "ls"), Names), began)
        commands = len(held.listed_at) + len(held.groups) + len(held.by_id) / NAMES_PER_COMMAND
        held.budget.spend(JOB + commands)
        _measure(view, held.touched())
        if changed and was_listed:
            view.announce(RESOURCES)

    cache = view.cache("subvolumes", lambda: view.version(SyncType.MDS_MAP))
    return cache.get(None, fetch, max_age)


def _measure(
    view: ClusterView,
    ids: Sequence[str],
    insist: bool = False,
    announce: bool = False,
    timeout: float = QUERY_TIMEOUT,
) -> list[SubvolumeRow]:
    """Without `insist`, the rows of file systems that are down are left out."""
    held, rows, rest = view.state(SubvolumeInventory), dict[str, SubvolumeRow](), list(ids)
    while rest:
        some, began, when = rest[:IN_ONE_JOB], time.monotonic(), iso(from_epoch(time.time()))
        last = {each: held.by_id.get(each) or named(each) for each in some}
        known = {row.id: row.path for row in last.values() if _owner_is_final(row)}
        answer = typed(ask(view, "details", timeout, ids=some, known=known), _Answer)
        commands = sum(1 + bool(it and it.csi is not None) for it in answer.found.values())
        held.budget.spend(JOB + commands)
        if answer.down and insist:
            raise Unreadable(answer.down)
        changed = False
        for identifier, details in answer.found.items():
            row = detailed(last[identifier], details, when) if details else named(identifier)
            if details:
                rows[identifier] = row
            changed |= held.store(identifier, row, began)
        if changed and announce:
            view.announce(["subvolume"])
        rest = [each for each in rest if each not in answer.found] if answer.found else []
    return list(rows.values())


def _read_all(view: ClusterView) -> Iterator[tuple[int, int]]:
    held, began = view.state(SubvolumeInventory), time.time()
    if _names(view, held, 0).stale:  # wait longer, and raise the reason
        held.set_names(typed(ask(view, "ls", JOB_TIMEOUT), Names), began)
    if held.down:
        raise Unreadable(not_serving(held.down[0]))
    ids, done = list(held.by_id), 0
    yield done, len(ids)

    def read(some: list[str]) -> int | CalamariError:
        """Returns the error, which gevent would log as a crash if it were raised."""
        try:
            _measure(view, some, insist=True, announce=True, timeout=JOB_TIMEOUT)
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
            yield done, len(ids)
    finally:
        results.kill()


def _owner_is_final(row: SubvolumeRow) -> bool:
    """CSI names the PVC a moment after it has created the subvolume, if at all."""
    return not (row.owner and row.owner.kind == "kubernetes" and row.owner.namespace is None)


def _refresh(view: ClusterView, held: SubvolumeInventory) -> None:
    try:
        while time.monotonic() - held.wanted_at < IN_USE:
            held.wake.clear()
            try:
                _refresh_once(view, held)
            except CalamariError as error:
                log.info("Refreshing the subvolumes of %s: %s", view.name, error)
                gevent.sleep(NAMES_AGE / 6)
            held.wake.wait(CLONE_AGE)
    finally:
        held.refreshing, held.shown = False, []


def _refresh_once(view: ClusterView, held: SubvolumeInventory) -> None:
    ids = held.urgent(held.shown)
    if _filesystems(view):
        _names(view, held, NAMES_AGE * 0.8)  # so that no reader waits for them
    if not ids and held.may_read_batch():
        held.batch_at = time.monotonic()
        ids = held.queue(held.max_age, SHOWN_IN_BATCH)
    rows = _measure(view, ids[:BATCH], announce=True)
    if rows and any(each in held.by_id and each not in held.read_at for each in held.shown):
        held.wake.set()
