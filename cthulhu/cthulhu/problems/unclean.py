"""The signs of PGs that are not clean: one for each reason, whatever Ceph's health says."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from msgspec.structs import replace

from calamari_api.unclean_pgs import ReasonKind

from ..cluster.view import ClusterView
from ..errors import listed
from ..events.event import Severity
from ..monitoring.notifications.problem import Impact, Problem
from ..unclean.facts import is_clean
from ..unclean.held import are_being_derived, reasons_of
from ..unclean.reason import Reason
from ..unclean.words import MOST_NAMES, capitalized, counted, is_or_are, named_osds
from ..work.objects import Objects
from .look import Look

DEGRADED = "PG_DEGRADED"
INACTIVE = "PG_AVAILABILITY"
MISPLACED = "OBJECT_MISPLACED"
EXPECTED_SECONDS = 30.0
REASON = "pgs/"
"""The beginning of the names of the problems that have one reason and nothing else."""
WITHOUT_REASON = "service"
"""The name of the signs of degraded or inactive PGs whose reason is not known."""
_OF_RECOVERY = ReasonKind.RECOVERY, ReasonKind.PEERING
_OF_PLACEMENT = ReasonKind.RULE, ReasonKind.CRUSH_TRIES
_CHECKS = {
    ReasonKind.NO_ROOM: {"PG_BACKFILL_FULL", "PG_RECOVERY_FULL"},
    ReasonKind.PG_LIMIT: {"PENDING_CREATING_PGS"},
}
_NAMES = {
    ReasonKind.FLAG: "check/OSDMAP_FLAGS",
    ReasonKind.NO_ROOM: "check/OSD_BACKFILLFULL",
    ReasonKind.UNFOUND: "damage",
}
"""These reasons have the name of the health check that shows their cause, so both are one problem."""


@dataclass
class _LastKnown:
    reasons: list[Reason] = field(default_factory=list)
    signs: list[Problem] = field(default_factory=list)
    unreported_at: float = 0.0
    """When the PGs' states were last seen to be stale."""


class UncleanPgs:
    """The reasons that still hold at one look. They are a few seconds older than its maps.

    Without a manager they stay as they were last known, because nothing shows that they have ended.
    """

    def __init__(self, look: Look) -> None:
        self._look = look
        self._held = reasons_of(look.view)
        self._last = look.view.state(_LastKnown)
        if look.view.manager_contact.doubt or (look.is_first and self._last.signs):
            self._last.unreported_at = look.now
        is_unreported = look.now - self._last.unreported_at < EXPECTED_SECONDS
        self._is_last_known = self._held is None and is_unreported
        if not self._is_last_known:
            self._last.reasons = [it for it in self._held or () if self._still_holds(it)]
        self.reasons = self._last.reasons

    def will_explain(self, since: float) -> bool:
        """Return whether a reason is about to come for PGs that have been unclean since then."""
        is_new = self._held is None or self._look.now - since < EXPECTED_SECONDS
        return is_new and are_being_derived(self._look.view)

    def apart_from_outages(self, code: str) -> Counter[int]:
        """Count by pool the degraded or the inactive PGs whose reason is no OSD that is down."""
        own = [it for it in self.reasons if it.cause.kind not in _OF_RECOVERY]
        return sum((_having(it, code) for it in own if not self._down_osds(it)), Counter[int]())

    def explains(self, code: str, pool: int) -> bool:
        """Return whether a sign of its own tells why PGs of this pool are degraded, or inactive."""
        if self._is_last_known:
            name = self._look.view.osd_map.pool_by_id[pool].name
            return any(name in sign.objects.pools for sign in self._last.signs)
        lasting = [it for it in self.reasons if it.cause.kind is not ReasonKind.PEERING]
        return any(_having(reason, code)[pool] for reason in lasting)

    def signs(self, recovering: set[int], blocking: Mapping[int, set[int]]) -> list[Problem]:
        """`recovering` are the OSDs whose outage has made PGs degraded or inactive. `blocking` has
        those whose outage has stopped the I/O, by the id of the pool."""
        if self._is_last_known:
            return [*map(_as_last_known, self._last.signs)]
        self._last.signs = [*self._current_signs(recovering, blocking)]
        return self._last.signs

    def _current_signs(
        self, recovering: set[int], blocking: Mapping[int, set[int]]
    ) -> Iterator[Problem]:
        look = self._look
        waited_for = {osd for reason in self.reasons for osd in self._down_osds(reason)}
        for reason in self.reasons:
            raised = _checks_of(reason) & look.health.checks.keys()
            if raised and raised.isdisjoint(look.checks):  # they are muted
                continue
            osds = self._down_osds(reason)
            if reason.cause.kind in _OF_RECOVERY and (reason.degraded or reason.inactive):
                osds = sorted(recovering - waited_for or recovering)
            sign = self._sign(reason, [look.daemon(f"osd.{osd}") for osd in osds])
            if self._blocks_io(reason, blocking):
                sign.impact = Impact.BLOCKED
                sign.severity = Severity.CRITICAL
                sign.planned = None
            yield sign

    def _blocks_io(self, reason: Reason, blocking: Mapping[int, set[int]]) -> bool:
        """Return whether its inactive PGs count against it. PGs that have long lacked its OSDs
        served I/O until another OSD failed, so the row of that one tells of them."""
        rows = [row for row in self._look.cluster.client_io.blocked if row.id == "inactive"]
        pools = [pool.id for row in rows for pool in row.pools if reason.inactive[pool.id]]
        own = self._down_osds(reason) if reason.cause.kind is ReasonKind.OSD_STAYS_IN else ()
        if not own:
            return bool(pools)
        return any(not blocking.get(pool) or blocking[pool].intersection(own) for pool in pools)

    def _still_holds(self, reason: Reason) -> bool:
        view = self._look.view
        cause = reason.cause
        if cause.waits_for_osds and not self._down_osds(reason):
            return False
        if cause.flags and view.osd_map.flag_names.isdisjoint(cause.flags):
            return False
        pools = reason.pgs.keys() & view.osd_map.pool_by_id.keys()
        if not pools.isdisjoint(self._look.cluster.client_io.unmapped_pools):
            return True
        states = [state for pool in pools for state in view.pg_summary.by_pool.get(str(pool), ())]
        return bool(pools) and (cause.kind is ReasonKind.RESIZING or not all(map(is_clean, states)))

    def _down_osds(self, reason: Reason) -> Sequence[int]:
        """Return the OSDs whose outage is known to cause it. Others are only worth a try."""
        by_id = self._look.view.osd_map.osd_by_id
        if not reason.cause.waits_for_osds and reason.cause.kind is not ReasonKind.RULE:
            return []
        return [osd for osd in reason.cause.osds if osd in by_id and not by_id[osd].up]

    def _sign(self, reason: Reason, causes: list[Objects]) -> Problem:
        look = self._look
        cause = reason.cause
        row = reason.row(look.view.osd_map)
        checks = _checks_of(reason) & look.checks.keys()
        subject = f"pgs {cause.key}"
        since = look.since(subject, min(checks, default=""))
        planned = self._work_behind(reason, causes, since)
        if planned and not cause.ends_by_itself:  # the work starts its OSDs, and unsets its flags
            row = replace(row, ends_by_itself=None, step=None, fix=None)
        title, _, rest = _title(reason, [*row.pgs], planned).partition(". ")
        targets = [f"osd.{osd}" for osd in cause.osds if cause.kind is ReasonKind.NO_ROOM]
        return Problem(
            name=_NAMES.get(cause.kind, f"{REASON}{cause.kind}"),
            topic="service",
            severity=Severity.INFO if _is_harmless(reason, checks, planned) else Severity.WARNING,
            impact=Impact.REDUCED_REDUNDANCY if DEGRADED in checks else Impact.NONE,
            title=title,
            details=[rest] if rest else [],
            subjects=frozenset([subject]),
            objects=Objects.of(pools=row.pgs, flags=cause.flags, daemons=targets),
            checks=frozenset(checks),
            causes=causes,
            since=since,
            planned=planned,
            page=f"health/{min(checks)}" if checks else "pgs",
            ends_by_itself=row.ends_by_itself,
            seconds_left=row.seconds_left,
            step=row.step or "",
            fix=row.fix,
            unclean=[row],
        )

    def _work_behind(self, reason: Reason, causes: Sequence[Objects], since: float) -> str | None:
        look = self._look
        if causes:
            return look.planned(causes, since)
        if reason.cause.flags:
            return look.planned([Objects.of(flags=reason.cause.flags)], look.now)
        if not reason.cause.ends_by_itself:
            return None
        pools = look.view.osd_map.pool_by_id
        names = [pools[pool].name for pool in reason.pgs if pool in pools]
        return look.planned([Objects.of(pools=names)], since)


def continue_reason(view: ClusterView, told: Problem) -> None:
    """Let a problem from before a restart stand until its PGs can be read."""
    if told.unclean and is_of_pgs(told):
        view.state(_LastKnown).signs.append(told)


def _as_last_known(sign: Problem) -> Problem:
    rows = [replace(row, ends_by_itself=None, seconds_left=None, fix=None) for row in sign.unclean]
    return replace(
        sign, is_known=False, ends_by_itself=None, seconds_left=None, fix=None, unclean=rows
    )


def is_of_pgs(problem: Problem) -> bool:
    """Return whether a sign or problem is about unclean PGs, and about nothing else."""
    return problem.name.startswith(REASON) or problem.name.partition("/")[0] == WITHOUT_REASON


def lacks_reason(problem: Problem) -> bool:
    vague = ReasonKind.UNKNOWN, ReasonKind.PEERING
    return all(pgs.reason in vague for pgs in problem.unclean)


def repeating_findings(problems: Iterable[Problem], view: ClusterView) -> tuple[str, ...]:
    """Return how the ids of the findings begin that only repeat an unmet rule of these problems."""
    unmet = [pgs for it in problems for pgs in it.unclean if pgs.reason == ReasonKind.RULE]
    names = {name for pgs in unmet for name in pgs.pgs}
    pools = [pool for pool in view.osd_map.pools if pool.name in names] if names else []
    return tuple(f"rule_finds_too_few_osds:rule-{pool.rule_id}-" for pool in pools)


def _checks_of(reason: Reason) -> set[str]:
    """Return the health checks that say no more than this reason."""
    checks = {code for code in (DEGRADED, INACTIVE) if _having(reason, code)}
    if reason.pgs.total() > reason.inactive.total():
        checks.add(MISPLACED)
    return checks | _CHECKS.get(reason.cause.kind, set())


def _having(reason: Reason, code: str) -> Counter[int]:
    return reason.degraded if code == DEGRADED else reason.inactive


def _is_harmless(reason: Reason, checks: set[str], planned: str | None) -> bool:
    """Return whether the PGs only move, as they do all day in a cluster that is being balanced."""
    cause = reason.cause
    is_too_new = cause.kind is ReasonKind.UNKNOWN and cause.about
    # A split that has to wait harms nobody, and what it waits for has its own sign
    goes_on = cause.ends_by_itself or cause.kind is ReasonKind.RESIZING or is_too_new or planned
    return bool(goes_on) and not checks


def _title(reason: Reason, pools: Sequence[str], planned: str | None) -> str:
    cause = reason.cause
    if cause.kind is ReasonKind.RESIZING:
        return capitalized(cause.text)
    count = reason.pgs.total()
    of = "the pool" if len(pools) == 1 else "the pools"
    pgs = f"{counted(count, 'PG')} of {of} {listed(pools, MOST_NAMES)}"
    if cause.kind is ReasonKind.RECOVERY:
        return f"{pgs} {is_or_are(count)} recovering or backfilling"
    if cause.kind is ReasonKind.PEERING:
        return f"{pgs} {is_or_are(count)} peering, or being created"
    if cause.kind is ReasonKind.UNKNOWN:
        return f"{pgs} {is_or_are(count)} not clean. {capitalized(cause.text)}"
    if planned and cause.waits_for_osds:
        return f"{pgs} {'waits' if count == 1 else 'wait'} for {named_osds(cause.osds)}"
    if cause.kind in _OF_PLACEMENT and not (reason.degraded or reason.inactive):
        # Ceph calls these PGs clean
        return f"{pgs} {'stays' if count == 1 else 'stay'} remapped, because {cause.text}"
    return f"{pgs} {is_or_are(count)} not clean, because {cause.text}"
