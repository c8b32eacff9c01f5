"""ChangeGuard: the one gate of all plans. It refuses each risk that the caller has not accepted, and
commands that undo what work holds."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from functools import partial

from msgspec.structs import replace

from calamari_agent.protocol.movement import UPMAPS
from calamari_api.risks import CANNOT_CHECK, NODOWN, PGS_INACTIVE, Override, Risk

from ..cluster.osd_map import OsdMap, Pool
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import CalamariError, listed
from ..requests.collection import RequestCollection
from ..requests.plan import Command, Plan
from ..requests.user_request import UserRequest
from ..risk_check import require_accepted
from ..work.claims import Claims, HeldByWork
from ..work.register import Register
from . import blocked_io, live_state
from .change import Change, Rule
from .effects import Effects, effects_of, layout_of_new_pool, relevant, resized_pools, written
from .never_clean import shortages
from .pg_availability import PgAvailability
from .redundancy import lost_redundancy
from .worst_case import WorstCase


class ChangeGuard:
    def __init__(self, work: Register, requests: RequestCollection) -> None:
        self.work = work
        self._requests = requests
        self.interrupted: Callable[[str], Iterable[str]] = lambda fsid: ()
        """The daemons that requests are stopping or restarting."""
        self.rules: list[Rule] = [
            shortages,
            lost_redundancy,
            blocked_io.pause,
            blocked_io.quotas,
            blocked_io.min_size_before_replicas,
            blocked_io.osds_kept_down,
            blocked_io.old_clients,
        ]
        """Manager adds those of the features above, such as the checkup."""

    @contextmanager
    def admitting(
        self,
        view: ClusterView,
        plan: Plan,
        override: Override | None = None,
        work_id: str | None = None,
        together: Sequence[Risk] | None = None,
    ) -> Iterator[None]:
        """Check the plan, which the caller then submits within the block.

        `override` is None for a step of Calamari's own, which waits in place of a refusal. `work_id`
        is given for an automatic change, and `together` as for `risks_of`.
        Raises HeldByWork, NoReply, and Conflict with the risks.
        """
        commands = relevant(plan.commands)
        # A check that waits for a hanging manager must not delay `noout`
        is_locked = commands and _may_affect_pgs(view, commands)
        with self.work.checking(view.fsid) if is_locked else nullcontext():
            if commands and (why := why_held(self.work.claims(view.fsid), commands, work_id)):
                raise HeldByWork(why)
            risks = self.risks_of(view, plan, together)
            if override is not None:
                require_accepted(override, risks)
            elif risks:
                raise HeldByWork(". ".join(risk.detail for risk in risks), risks=risks)
            yield

    def risks_of(
        self, view: ClusterView, plan: Plan, together: Sequence[Risk] | None = None
    ) -> list[Risk]:
        """Return all risks of the plan. It may query the cluster.

        For a part of a bulk call, `together` is what `judge` has found for all its parts.
        """
        commands = relevant(plan.commands)
        if together is None:
            judged = self.judge(self.change(view, plan.commands))
        else:
            judged = [*together] if _may_affect_pgs(view, commands) else []
        return [*plan.risks, *judged, *(self.risks(view, commands) if commands else ())]

    def change(self, view: ClusterView, commands: Sequence[Command]) -> Change:
        """Return the change that the commands make after the requests that precede them."""
        under_way = self._requests.under_way(view.fsid) if relevant(commands) else []
        plans = (request.plan for request in under_way if not _is_in_map(view, request))
        return Change(view, commands, [command for plan in plans for command in plan.commands])

    def judge(self, change: Change) -> list[Risk]:
        """Return what the rules find in the state after a change."""
        risks: list[Risk] = []
        unknown: dict[str, None] = {}
        for rule in self.rules:
            try:
                risks.extend(rule(change))
            except CalamariError as error:
                unknown[error.detail.removesuffix(".")] = None
        if unknown:
            detail = f"It is not known whether this change is safe: {'. '.join(unknown)}"
            risks.append(Risk.of(CANNOT_CHECK, detail, ["result"]))
        return risks

    def risks(self, view: ClusterView, commands: Sequence[Command]) -> list[Risk]:
        """Return how the commands could stop I/O while OSDs are down or reserved. It may query the cluster."""
        commands = relevant(commands)
        risks = self._risks_to_grants(view, commands) + self._risks_to_stops(view, commands)
        if any(risk.code == PGS_INACTIVE for risk in risks):
            return risks
        try:
            stopped = self.stopped_pgs(view, commands)
        except CalamariError as error:
            detail = f"It is not known whether all PGs have min_size replicas: {error.detail}"
            return [*risks, Risk.of(CANNOT_CHECK, detail, ["min_size"])]
        for name, count in stopped.items():
            detail = (
                f"I/O could stop on {count} PGs of pool {name}, which would be below min_size "
                "without the OSDs that are down or reserved"
            )
            risks.append(Risk.of(PGS_INACTIVE, detail, [f"pool {name}"]))
        return risks

    def stopped_pgs(self, view: ClusterView, commands: Sequence[Command]) -> dict[str, int]:
        """Count by pool the PGs that a higher `min_size` would stop. Raises as `ClusterView.ask`."""
        raised = list(_raised_min_sizes(view, relevant(commands)))
        if not raised:
            return {}
        osd_map = view.osd_map
        absent = self.work.claims(view.fsid).absent_osds(osd_map)
        absent &= osd_map.osd_by_id.keys()
        if not absent and not any(_lacks_replicas(view, pool) for pool, _ in raised):
            return {}
        # The reply about any OSD also has all PGs that are undersized
        named = absent or list(osd_map.osd_by_id)[:1]
        live = live_state.read(view, [f"osd.{osd}" for osd in named])
        counts = {}
        for pool, min_size in raised:
            if pool.id in live.pools:
                limits = {pool.id: replace(live.pools[pool.id], min_size=min_size)}
                before = PgAvailability(live, osd_map, absent).below_min_size(pool.id)
                after = PgAvailability(replace(live, pools=limits), osd_map, absent)
                counts[pool.name] = after.below_min_size(pool.id) - before
        return {name: count for name, count in counts.items() if count}

    def _risks_to_stops(self, view: ClusterView, commands: list[Command]) -> list[Risk]:
        """Return the risk to stops that were admitted for the pools as they are now."""
        stopping = (
            live_state.osd_ids(self.interrupted(view.fsid)) if resized_pools(commands) else []
        )
        if not stopping:
            return []
        absent = self.work.claims(view.fsid).absent_osds(view.osd_map).union(stopping)
        worst = WorstCase(view.osd_map, absent)
        effects = effects_of(view.osd_map, commands, partial(layout_of_new_pool, view))
        pools = [
            f"pool {name}"
            for name in sorted(effects.resized)
            if worst.could_stop(effects.pools[name])
        ]
        names = listed([f"osd.{osd}" for osd in stopping], 5)
        detail = f"A request interrupts {names}. After this change, that could stop I/O on {listed(pools, 5)}"
        return [Risk.of(PGS_INACTIVE, detail, pools)] if pools else []

    def _risks_to_grants(self, view: ClusterView, commands: list[Command]) -> list[Risk]:
        claims = self.work.claims(view.fsid)
        new_pool = partial(layout_of_new_pool, view)
        own = effects_of(view.osd_map, commands, new_pool) if claims.absences else None
        if not own:
            return []
        # Two changes can be harmless alone, and not together. Upmaps are checked PG by PG
        under_way = [
            command
            for request in self._requests.under_way(view.fsid)
            for command in relevant(request.plan.commands)
            if command[0] != UPMAPS
        ]
        effects = effects_of(view.osd_map, [*under_way, *commands], new_pool)
        effects.kept_up = own.kept_up  # the nodown of an earlier request was judged with it
        return risks_to_grants(view.osd_map, claims, effects)


def why_held(claims: Claims, commands: Sequence[Command], work_id: str | None) -> str:
    """Return which other work holds a setting that the commands write; empty if none does."""
    for wanted, value in written(commands):
        for work, claim in claims.held_as(wanted):
            if work.id == work_id or value in claim.tolerates:
                continue
            if work_id is not None:
                return work.awaited_for(claim)
            if not claim.yields_to_people:
                return f"{work.holding(claim)}. Wait for that work, or end it"
    return ""


def why_not_now(
    osd_map: OsdMap | None,
    claims: Claims,
    commands: Sequence[Command],
    earlier: Sequence[Command] = (),
) -> str:
    """Return why an automatic step has to wait. It needs no query, and creates no pool."""
    commands = relevant(commands)
    if why := why_held(claims, commands, work_id=""):
        return why
    if not (commands and osd_map and claims.absences):
        return ""
    risks = risks_to_grants(osd_map, claims, effects_of(osd_map, [*relevant(earlier), *commands]))
    return ". ".join(risk.detail for risk in risks)


def risks_to_grants(osd_map: OsdMap, claims: Claims, effects: Effects) -> list[Risk]:
    """Return how these effects could stop I/O when the absent hosts are down."""
    absent = claims.absent_osds(osd_map)
    if not absent:
        return []
    hosts = sorted({absence.host for _, absence in claims.absences})
    holders = listed([work.name for work, _ in claims.absences], 3)
    because = f"{listed(hosts, 5)} must be able to go down ({holders})"
    risks = []
    if effects.kept_up & absent:
        detail = f"{because}. With nodown, clients would then wait for OSDs that have stopped"
        risks.append(Risk.of(NODOWN, detail, hosts))
    pools = effects.remapped
    if effects.is_unpredictable or effects.moved & absent:
        detail = f"{because}. After this change of CRUSH, that could stop I/O"
        risks.append(Risk.of(PGS_INACTIVE, detail, hosts))
        pools = effects.resized
    worst = WorstCase(osd_map, absent | effects.marked_down, effects.emptied | effects.moved)
    endangered = [
        f"pool {name}"
        for name in sorted(pools)
        if name in effects.resized or not _is_given_up(claims, name)
        if worst.could_stop(effects.pools[name])
    ]
    if not endangered:
        return risks
    detail = f"{because}. After this change, that could stop I/O on {listed(endangered, 5)}"
    return [*risks, Risk.of(PGS_INACTIVE, detail, endangered)]


def _may_affect_pgs(view: ClusterView, commands: list[Command]) -> bool:
    if view.sync_objects.peek(SyncType.OSD_MAP) is None:
        return True
    return bool(resized_pools(commands) or effects_of(view.osd_map, commands))


def _is_in_map(view: ClusterView, request: UserRequest) -> bool:
    """Return whether the held OSD map shows all that the request will change."""
    wanted, held = request.version_of(SyncType.OSD_MAP), view.version(SyncType.OSD_MAP)
    return request.finished or (wanted is not None and held is not None and int(held) >= wanted)


def _is_given_up(claims: Claims, pool: str) -> bool:
    """Return whether an outage of the pool was accepted for all absent hosts."""
    overrides = [absence.override for _, absence in claims.absences]
    return all(override.accepts_for(PGS_INACTIVE, f"pool {pool}") for override in overrides)


def _raised_min_sizes(view: ClusterView, commands: list[Command]) -> Iterator[tuple[Pool, int]]:
    for claim, value in written(commands):
        pool = view.osd_map.pool_by_name.get(claim.name) if claim.setting == "min_size" else None
        if pool and int(value) > pool.min_size:
            yield pool, int(value)


def _lacks_replicas(view: ClusterView, pool: Pool) -> bool:
    if view.unusable_replies.why(SyncType.OSD_MAP, SyncType.PG_SUMMARY):
        return True
    # One that has just been marked out may not be in the summary yet
    if any(not (osd.up or osd.destroyed) for osd in view.osd_map.osds):
        return True
    if view.sync_objects.peek(SyncType.PG_SUMMARY) is None:
        return False
    return any("undersized" in state for state in view.pg_summary.by_pool.get(str(pool.id), {}))
