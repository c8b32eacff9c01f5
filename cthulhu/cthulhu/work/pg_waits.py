"""The one rule for all work that waits for PGs: whether the wait can end, and what it says.

A wait first selects the reasons of the PGs that it waits for, with a `reasons_…` function, and
`prospect_of` then judges them. The result changes only words and the work's state. So it admits
nothing, and the work goes on by itself when the cause is cured.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Set
from dataclasses import dataclass, replace

from calamari_api.resources.work import Kind
from calamari_api.risks import NOT_SAFE_TO_DESTROY
from calamari_api.unclean_pgs import ReasonKind

from ..cluster.maps import PgSummary
from ..cluster.osd_map import OsdMap, Pool
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..unclean.held import reasons_of
from ..unclean.reason import Cause, Reason, Reasons
from ..unclean.resizing import resizing_cause
from ..unclean.words import capitalized, duration
from .claims import Claims

OF_RUNNING_OSDS = ReasonKind.NO_ROOM, ReasonKind.PG_LIMIT
OF_PLACEMENT = ReasonKind.RULE, ReasonKind.CRUSH_TRIES
_MOVING = {"backfilling", "backfill_wait", "recovering", "recovery_wait"}


@dataclass(frozen=True)
class Prospect:
    """What is known about the end of a wait."""

    obstacle: Cause | None = None
    """The most serious cause that does not end by itself."""
    seconds_left: float | None = None

    @property
    def needs_person(self) -> bool:
        return self.obstacle is not None

    def status(self, waiting: str, awaited: str = "") -> str:
        """Return the wait's status, without a full stop. `waiting` is the ordinary one. `awaited`
        is a sentence that comes before the obstacle, which replaces the ordinary status."""
        if cause := self.obstacle:
            why = f"Waiting does not help, because {cause.text}"
            if cause.kind is ReasonKind.RESIZING:  # only its second sentence has the obstacle
                why = capitalized(cause.text)
            return ". ".join(filter(None, [awaited, why, cause.step])).removesuffix(".")
        if self.seconds_left is None:
            return waiting
        return f"{waiting} ({duration(self.seconds_left)} left)"


NO_PROSPECT = Prospect()


def prospect_of(
    awaited: Collection[Reason], osd_map: OsdMap, claims: Claims, restarting: Set[int] = frozenset()
) -> Prospect:
    """Judge a wait. What Calamari's work has stopped or flagged is no obstacle, because that work
    undoes it, and has alerts of its own. `restarting` are further OSDs that work has stopped."""
    if lasting := [reason.cause for reason in awaited if reason.cause.ends_by_itself is False]:
        osds = claims.absent_osds(osd_map) | claims.osds_in_maintenance(osd_map) | restarting
        others = (work for work in claims.work if work.kind is not Kind.SETTING)
        flags = {flag for work in others for claim in work.claims for flag in claim.acts_on.flags}
        obstacles = (
            cause
            for cause in lasting
            if not _is_planned(cause, osds, flags) and not _is_outdated(cause, osd_map)
        )
        return Prospect(next(obstacles, None))
    times = [reason.cause.seconds_left for reason in awaited]
    known = [seconds for seconds in times if seconds is not None]
    return Prospect(seconds_left=max(known) if known and known == times else None)


def _is_planned(cause: Cause, osds: Set[int], flags: Set[str]) -> bool:
    if cause.kind not in OF_RUNNING_OSDS and not osds.isdisjoint(cause.osds):
        return True
    return bool(cause.flags) and flags >= {*cause.flags}


def _is_outdated(cause: Cause, osd_map: OsdMap) -> bool:
    """Return whether the map contradicts the cause. Reasons are some seconds older than the map."""
    if cause.waits_for_osds:
        return any(osd.up for osd in filter(None, map(osd_map.osd_by_id.get, cause.osds)))
    return cause.kind is ReasonKind.FLAG and osd_map.flag_names.isdisjoint(cause.flags)


# Which reasons a wait depends on. Each list has the most serious first


def reasons_of_pgs(reasons: Reasons | None, pgids: Iterable[str]) -> list[Reason]:
    if not reasons or not reasons.ranked:
        return []
    keys = {reasons.by_pg[pgid].cause.key for pgid in pgids if pgid in reasons.by_pg}
    return [reason for reason in reasons if reason.cause.key in keys]


def reasons_against_creation(view: ClusterView, pool: Pool) -> list[Reason]:
    return [reason for reason in reasons_of(view) or () if reason.inactive[pool.id]]


def reasons_against_resizing(view: ClusterView, pool: Pool) -> list[Reason]:
    """Return the reason of a split or a merge, which says what stops it, and those of its new PGs."""
    key = resizing_cause(pool).key
    reasons = reasons_of(view) or ()
    return [reason for reason in reasons if reason.cause.key == key or reason.inactive[pool.id]]


def reasons_against_pinning(view: ClusterView) -> list[Reason]:
    """Return what keeps a movement from pinning PGs to their present OSDs, in any pool."""
    return [reason for reason in reasons_of(view) or () if _hinders_pinning(reason)]


def reasons_against_release(view: ClusterView) -> list[Reason]:
    """Return what keeps a movement from letting its pinned PGs move: whatever hinders pinning,
    and any split or merge."""
    return [
        reason
        for reason in reasons_of(view) or ()
        if _hinders_pinning(reason) or reason.cause.kind is ReasonKind.RESIZING
    ]


def reasons_without_room(view: ClusterView) -> list[Reason]:
    """Return the reasons of the PGs that cannot move because their target OSDs are too full."""
    return [reason for reason in reasons_of(view) or () if reason.cause.kind is ReasonKind.NO_ROOM]


def reasons_against_removal(
    reasons: Reasons | None, osd_map: OsdMap, summary: PgSummary, osds: Collection[int]
) -> list[Reason]:
    """Return why these OSDs are not yet safe to destroy. An OSD that is up waits for its own PGs.
    For one that is down, the manager wants all PGs of the cluster to be clean."""
    known = [osd_map.osd_by_id[osd] for osd in osds if osd in osd_map.osd_by_id]
    is_down = any(not osd.up and not osd.destroyed for osd in known)
    # A PG that stays undersized can still be on its way to another OSD
    states = {state for osd in known for state in summary.by_osd.get(str(osd.id), ())}
    kinds = {kind for state in states for kind in _kinds_that_keep(state)}
    return [
        _for_removal(reason, osds, is_down)
        for reason in reasons or ()
        if (is_down and not _is_clean_for_ceph(reason))
        or (reason.cause.kind in kinds and not reason.holders.isdisjoint(osds))
    ]


def summary_of(view: ClusterView) -> PgSummary:
    return view.pg_summary if view.sync_objects.peek(SyncType.PG_SUMMARY) else PgSummary()


def _hinders_pinning(reason: Reason) -> bool:
    if reason.inactive.total() or reason.cause.waits_for_osds:
        return True
    return reason.cause.kind in (ReasonKind.FLAG, ReasonKind.RECOVERY)


def _kinds_that_keep(state: str) -> Collection[ReasonKind]:
    """Return the kinds of reason that can keep a PG in this state on an OSD that it should leave."""
    words = set(state.split("+"))
    if "toofull" in state:
        return [ReasonKind.NO_ROOM]
    if "unfound" in state:
        return [ReasonKind.UNFOUND]
    if words & _MOVING:
        return ReasonKind.FLAG, ReasonKind.RECOVERY
    if "remapped" not in words:
        return ()
    if "active" in words:
        return *OF_PLACEMENT, ReasonKind.OSD_STAYS_IN
    return ReasonKind.OSD_NEEDED, ReasonKind.PG_LIMIT


def _is_clean_for_ceph(reason: Reason) -> bool:
    """Return whether its PGs are `active+clean+remapped`."""
    is_whole = not (reason.degraded.total() or reason.inactive.total())
    return is_whole and reason.cause.kind in OF_PLACEMENT


def _for_removal(reason: Reason, osds: Collection[int], is_down: bool) -> Reason:
    """Replace a step that would put these OSDs back, because the removal would undo it."""
    cause = reason.cause
    if cause.kind is ReasonKind.NO_ROOM and cause.fix:
        step = "Add OSDs or delete data, or cancel the removal."
    elif cause.kind is ReasonKind.RULE and not {*osds}.isdisjoint(cause.osds):
        step = "Add OSDs that the rule can use instead, or cancel the removal."
        if is_down:
            step += f" To replace a failed disk first, accept the risk {NOT_SAFE_TO_DESTROY}."
    else:
        return reason
    return replace(reason, cause=replace(cause, step=step, fix=None))
