"""How old the copies of mirrored images are (docs/block-storage.md). Times are in epoch seconds."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Mapping
from typing import NamedTuple

import msgspec
from msgspec.structs import replace

from calamari_agent.protocol.rbd import COPIES
from calamari_agent.protocol.rbd_history import Mark, Role
from calamari_api.verdict import Verdict

from ...base.clock import from_epoch
from ...base.yielding import yielding
from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import CalamariError
from .reports import Image

MAX_AGE = 15.0
"""rbd-mirror reports every 30 seconds."""
SILENT_AFTER = 120
TIMEOUT = 25.0
STALE_AFTER = 300
OVERDUE_AFTER = 1800
UNKNOWN_INTERVAL = 86400
"""A copy cannot see a schedule that Ceph's own tools have set in the primary's cluster."""
NO_SCHEDULES = "The mirror snapshot schedules cannot be read from the manager"
REASONS = {
    "no_schedule": "it has no mirror snapshot schedule; enable mirroring again to add one",
    "no_peer": "its pool has no peer",
    "not_replaying": "rbd-mirror does not report that it copies the image",
}


class DrillSnapshot(NamedTuple):
    name: str
    id: int
    size: int


class Flattening(msgspec.Struct, frozen=True, gc=False):
    """An image has lost its parent while it was mirrored by snapshots, between these two times."""

    clone_at: int
    seen_at: float
    as_copy: bool
    """rbd-mirror may have detached it. Otherwise it was flattened as the primary."""


class Listed(msgspec.Struct, frozen=True, gc=False, kw_only=True):
    """What is read of each image, whether it is mirrored or not."""

    pool: int
    namespace: str
    id: str
    name: str
    size: int = 0
    used: int | None = None
    data_pool: int | None = None
    error: str = ""
    is_clone: bool = False
    is_discarded: bool = False
    """A resync has kept it."""
    enabled_by_calamari: bool = False
    drill_snapshots: tuple[DrillSnapshot, ...] = ()
    created: int = 0
    kept_snapshot: str = ""
    """The newest one in which a forced promotion has kept an interrupted copy."""
    incomplete_snapshots: tuple[str, ...] = ()
    """Those of users whose copy a forced promotion has found interrupted."""

    @property
    def key(self) -> str:
        return f"{self.pool}/{self.namespace}/{self.id}"


class Copy(Listed, frozen=True, gc=False, kw_only=True):
    """A mirrored image in one cluster. For a primary, the times are those of its oldest copy."""

    global_id: str
    mode: str
    primary: bool
    is_read_only: bool = False
    """A primary stays so if its promotion is killed before the last step."""
    interval: int | None = None
    is_scheduled: bool | None = None
    """None: not known, or it needs no schedule here."""
    has_peer: bool = True
    copy_time: int = 0
    """It has all writes before this time; 0: not known."""
    earlier_copy_time: int = 0
    """The `copy_time` that it had before the present one."""
    last_complete_in: str = ""
    """Of an interrupted copy that `mirror_content` has examined: which snapshot has the data."""
    replaying_at: int = 0
    """When rbd-mirror last reported, if it was copying then."""
    description: str = ""
    """What it reported otherwise."""
    since: int = 0
    """From when its delay counts: the last sign of progress, or else when it was first seen."""
    seen: int = 0
    marks: tuple[Mark, ...] = ()
    """Oldest first."""
    resync_requested: bool = False
    role_seen_at: float = 0.0
    read_at: float = 0.0
    """It had its role from the first of these times until the second."""
    flattening: Flattening | None = None
    """It is remembered until the image is replaced, or a drill finds all of both sides equal."""
    differs_from: str = ""
    """The id of the other side's image, if a drill has found different content."""

    @property
    def is_corruptible_clone(self) -> bool:
        return self.is_clone and self.mode == "snapshot"

    @property
    def role(self) -> str:
        """Return the `Role` of its last mark; empty while rbd-mirror creates the image."""
        return self.marks[-1].role if self.marks else ""

    @property
    def problem(self) -> str | None:
        if self.is_scheduled is False:
            return "no_schedule"
        if not self.has_peer:
            return "no_peer"
        return "not_replaying" if self.seen - self.replaying_at > SILENT_AFTER else None

    @property
    def overdue(self) -> int:
        """The seconds by which the copy is older than its interval."""
        may_be_rare = self.mode == "snapshot" and not self.problem
        interval = self.interval or (UNKNOWN_INTERVAL if may_be_rare else 0)
        return max(0, self.seen - self.since - interval)

    @property
    def is_outdated(self) -> bool:
        return time.time() - self.seen > STALE_AFTER

    @property
    def why_unknown(self) -> str | None:
        """Why `overdue` cannot be relied on."""
        if self.is_outdated:
            return "The state of its copy cannot be read now"
        if self._lacks_schedules and not (self.interval or self.problem or self.overdue):
            return NO_SCHEDULES
        return None

    @property
    def _lacks_schedules(self) -> bool:
        return self.primary and self.mode == "snapshot" and self.is_scheduled is None

    @property
    def verdict(self) -> Verdict:
        if why := self.why_unknown:
            return Verdict.unknown(why)
        if self.problem:
            return Verdict.warning(f"The copy is not updated: {REASONS[self.problem]}")
        if self.overdue > OVERDUE_AFTER:
            return Verdict.warning(f"The copy is over {OVERDUE_AFTER // 60} minutes overdue")
        if self._lacks_schedules:
            return Verdict.unknown(NO_SCHEDULES)
        if self.mode == "snapshot" and not self.copy_time:
            return Verdict.unknown("The age of the copy is not known")
        return Verdict.ok()


class Peer(msgspec.Struct, frozen=True):
    """Another site, as a pool has stored it."""

    name: str
    receives: bool
    sends: bool
    mirror_uuid: str
    """Empty until that site's rbd-mirror has connected."""


class MirrorDaemon(msgspec.Struct, frozen=True):
    instance: str
    errors: list[str]


class Peering(msgspec.Struct, frozen=True):
    """How one pool is mirrored. The dictionaries are by namespace."""

    mirror_uuid: str = ""
    peers: list[Peer] = []
    modes: dict[str, str] = {}
    intervals: dict[str, int | None] | None = None
    """Of the schedules that apply to whole namespaces. None: the manager has not answered."""
    daemons: list[MirrorDaemon] | None = None
    """Those of this cluster that work on the pool. None: the manager has not answered."""
    delete_delay: str | None = None
    """The pool's own `rbd_mirroring_delete_delay`; empty if it has none. None: the key cannot read it."""


class Survey(msgspec.Struct):
    """One reading of some pools of a cluster."""

    images: list[Copy] = []
    unread: list[str] = []
    """Beginnings of keys."""
    others: list[Listed] = []
    """The images that are not mirrored, if they were asked for."""
    pools: dict[int, Peering] = {}


class Known:
    def __init__(self) -> None:
        self.copies: dict[str, Copy] | None = None
        """The last that was read of each, by key; None before the first read. `MirrorWatch` stores it."""
        self.pools: dict[int, Peering] = {}
        self.read_at: dict[int, float] = {}
        """By pool: when its last reading began."""
        self._index: tuple[object, dict[str, Copy]] = None, {}

    @property
    def by_global_id(self) -> dict[str, Copy]:
        if self._index[0] is not self.copies:
            copies = (self.copies or {}).values()
            self._index = self.copies, {copy.global_id: copy for copy in copies}
        return self._index[1]


def known(view: ClusterView) -> dict[str, Copy]:
    return view.state(Known).copies or {}


def refresh(view: ClusterView, pools: Mapping[int, str]) -> None:
    """Bring `known` up to date for all `pools` of the cluster. Raises as `view.ask`."""

    def fetch() -> None:
        read(view, pools)
        existing = {key: copy for key, copy in known(view).items() if copy.pool in pools}
        view.state(Known).copies = existing

    view.cache("rbd mirror copies").get(None, fetch, MAX_AGE)


def read(
    view: ClusterView,
    pools: Mapping[int, str],
    timeout: float = TIMEOUT,
    with_others: bool = False,
    is_urgent: bool = False,
) -> Survey:
    """Read these pools now, and note the result in `known`. Raises as `view.ask`.

    An urgent reading does not ask the manager, which may be slow. It has the last known schedules
    and daemons instead.
    """
    began = time.time()
    options = {"with_others": with_others, "without_manager": is_urgent}
    survey = _ask(view, pools, timeout, **options) if pools else Survey()
    state = view.state(Known)
    if is_urgent:
        _add_last_known_of_manager(survey, state)
    # A drill can note its result while this yields
    survey.images = [
        _after(known(view).get(new.key), new, began) for new in yielding(survey.images)
    ]
    # Readings can overtake each other
    newer = {pool for pool in pools if state.read_at.get(pool, 0.0) <= began}
    unread = tuple(survey.unread)
    kept = {
        key: copy
        for key, copy in known(view).items()
        if copy.pool not in newer or key.startswith(unread)
    }
    state.copies = kept | {copy.key: copy for copy in survey.images if copy.pool in newer}
    state.pools |= {pool: survey.pools[pool] for pool in newer & survey.pools.keys()}
    state.read_at |= dict.fromkeys(newer, began)
    return survey


def current(view: ClusterView, pool: str, image: Image) -> Copy | None:
    """Read one image for this call; None if it cannot be read."""
    began = time.time()
    with contextlib.suppress(CalamariError):
        for copy in _ask(view, {image.pool: pool}, TIMEOUT, id=image.id).images:
            if copy.key == image.key:
                return _after(known(view).get(copy.key), copy, began)
    return None


def note_comparison(view: ClusterView, copy: Copy, other: Copy, is_equal: bool) -> None:
    """Remember that a drill has found a difference, or all of both sides equal."""
    if (held := known(view).get(copy.key)) is None:
        return
    held = replace(held, differs_from="" if is_equal else other.id)
    if is_equal:
        held = replace(held, flattening=None)
    view.state(Known).copies = known(view) | {held.key: held}


def iso(copy: Copy) -> str | None:
    return from_epoch(copy.copy_time).isoformat() if copy.copy_time else None


def _ask(view: ClusterView, pools: Mapping[int, str], timeout: float, **more: object) -> Survey:
    command = COPIES, {"pools": [*map(list, pools.items())], **more}
    return typed(view.asker.ask([command], timeout, resume=False)[0], Survey)


def _add_last_known_of_manager(survey: Survey, state: Known) -> None:
    for pool in survey.pools.keys() & state.pools.keys():
        last = state.pools[pool]
        survey.pools[pool] = replace(
            survey.pools[pool], intervals=last.intervals, daemons=last.daemons
        )
    for at, new in enumerate(survey.images):
        old = (state.copies or {}).get(new.key)
        if old and old.primary and new.primary:
            survey.images[at] = replace(new, interval=old.interval, is_scheduled=old.is_scheduled)


def _with_history(old: Copy, new: Copy) -> Copy:
    """Add what no header shows. It belongs to the image's id, whatever its role becomes."""
    flattening = old.flattening
    if old.is_corruptible_clone and not new.is_clone:
        as_copy = not all(side.role in (Role.PRIMARY, Role.DEMOTED) for side in (old, new))
        flattening = Flattening(int(old.read_at), time.time(), as_copy)
    if flattening is None and not old.differs_from:
        return new
    return replace(new, flattening=flattening, differs_from=old.differs_from)


def _after(old: Copy | None, new: Copy, began: float) -> Copy:
    """Complete a new reading with what the last one knew.

    rbd-mirror reports the time only while it replays, but it matters most after a failure. A copy
    in this cluster still has its data then, so its time is kept. That of another cluster is not: it
    may have been deleted for a resync.
    """
    now = int(time.time())
    if old and old.global_id == new.global_id:
        new = _with_history(old, new)
    if old and (old.global_id, old.primary) != (new.global_id, new.primary):
        old = None
    # A time in the future shows that the primary's clock is wrong
    copy_time = new.copy_time if new.copy_time <= now else 0
    earlier = 0
    if old and not new.primary:
        copy_time = copy_time or old.copy_time
        if copy_time >= old.copy_time:
            earlier = old.copy_time if copy_time > old.copy_time else old.earlier_copy_time
    progress = new.replaying_at if new.mode == "journal" else copy_time
    since = progress or (old.since if old else now)
    role_seen_at = old.role_seen_at if old and old.role == new.role else time.time()
    times = {"since": since, "seen": now, "read_at": began, "role_seen_at": role_seen_at}
    return replace(new, copy_time=copy_time, earlier_copy_time=earlier, **times)
