"""Decides the case of each PG that is not clean. If several apply, one that lasts comes first."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from enum import Enum, auto
from functools import cached_property
from typing import NamedTuple

from ..cluster.osd_map import ERASURE, Pool
from ..cluster.placement_groups import PgBrief
from .facts import NO_OSD, Facts, Placed, is_short, words_of
from .marking_out import why_staying_in
from .shortage import Places

PG_LIMIT_CHECK = "PENDING_CREATING_PGS"
_RECOVERY = frozenset({"recovering", "recovery_wait", "recovery_toofull"})
_BACKFILL = frozenset({"backfilling", "backfill_wait", "backfill_toofull"})
_UNFOUND = frozenset({"recovery_unfound", "backfill_unfound"})
_TOO_FULL = frozenset({"recovery_toofull", "backfill_toofull"})


class Case(Enum):
    COPIES_GONE = auto()
    ONLY_ON_DOWN_OSDS = auto()
    PERHAPS_ON_DOWN_OSDS = auto()
    """No running OSD has the PG, and nothing tells which OSDs had it."""
    UNFOUND = auto()
    PG_LIMIT = auto()
    RULE = auto()
    TRIES = auto()
    NO_OTHER_PLACE = auto()
    """An OSD is down, and marking it out gives its replicas no other OSD."""
    STAYS_IN = auto()
    WILL_BE_OUT = auto()
    WILL_BE_OUT_BUT_HELD = auto()
    """A flag or a full OSD may hold the recovery that follows."""
    NO_ROOM = auto()
    PERHAPS_NO_ROOM = auto()
    HELD = auto()
    PERHAPS_HELD = auto()
    RECOVERY = auto()
    RESIZING = auto()
    PEERING = auto()
    UNKNOWN = auto()


class Sorted(NamedTuple):
    """The PGs with the same `case` and `about` have one reason, which names all their `osds`."""

    case: Case
    about: str = ""
    osds: Collection[int] = ()


_RECOVERING = Sorted(Case.RECOVERY)
_TOO_NEW = Sorted(Case.UNKNOWN, "new")


def is_resizing(pool: Pool) -> bool:
    """Return whether the manager has yet to split or merge PGs of the pool, or to place them."""
    pgp_num_goal = min(pool.pgp_num_goal, pool.pg_num_goal)
    return pool.pg_num != pool.pg_num_goal or pool.pgp_num != pgp_num_goal


def targets_of(pg: PgBrief, pool: Pool) -> list[int]:
    """Return the OSDs that are to get the PG. A shard also moves if it changes its position."""
    if pool.type == ERASURE:
        pairs = zip(pg.up, pg.acting, strict=False)
        return [target for target, holder in pairs if target not in (holder, NO_OSD)]
    return [osd for osd in pg.up if osd not in pg.acting]


class Sorter:
    def __init__(self, facts: Facts) -> None:
        self.facts = facts
        osd_map = facts.osd_map
        self.staying_in = why_staying_in(osd_map, facts.options, facts.down_seconds)
        self._running = {osd.id for osd in osd_map.osds if osd.up}
        self._stopped = {osd.id for osd in osd_map.osds if not osd.up and not osd.destroyed}
        self._stopped_by_rule: dict[int, set[int]] = {}
        self._full = {
            osd.id for osd in osd_map.osds if "backfillfull" in osd.state or "full" in osd.state
        }
        self._flags = osd_map.flag_names & {"norecover", "nobackfill", "norebalance"}
        self._resizing = {pool.id for pool in osd_map.pools if is_resizing(pool)}

    @cached_property
    def places(self) -> Places:
        return Places(self.facts.osd_map)

    def case_of(self, pg: PgBrief, pool: Pool) -> Sorted:
        words = words_of(pg.state)
        placed = self.facts.placed.get(pg.pgid)
        if placed and not placed.now and self.places.shortage_of(pool):
            return self._unmet_rule(pool)
        if "stale" in words or "unknown" in words:
            return self._without_report(pg, pool, placed)
        if "down" in words or "incomplete" in words:
            if found := self._without_data(pg, pool, placed):
                return found
        elif not _UNFOUND.isdisjoint(words):
            return Sorted(Case.UNFOUND, osds=self._stopped_of(pool))
        if is_short(pg.up, pool.size):
            return self._short(pg, pool, placed)
        if _RECOVERY.isdisjoint(words) and _BACKFILL.isdisjoint(words):
            return self._peering(pg, pg.up)
        return self._moving(pg, pool, words)

    def _unmet_rule(self, pool: Pool) -> Sorted:
        return Sorted(Case.RULE, f"{pool.rule_id}/{pool.size}")

    def _stopped_of(self, pool: Pool) -> Collection[int]:
        if pool.rule_id not in self._stopped_by_rule:
            usable = self.facts.osd_map.osds_by_rule.get(pool.rule_id, frozenset())
            self._stopped_by_rule[pool.rule_id] = self._stopped & usable
        return self._stopped_by_rule[pool.rule_id]

    def _without_report(self, pg: PgBrief, pool: Pool, placed: Placed | None) -> Sorted:
        """Sort a PG that is stale or unknown."""
        last = pg.acting if "stale" in pg.state else self.facts.last_acting.get(pg.pgid, ())
        holders = [osd for osd in last if osd != NO_OSD]
        if holders and self._running.isdisjoint(holders):
            return self._needing(self._stopped.intersection(holders))
        chosen = placed.now if placed else ()
        if chosen and self._running.isdisjoint(chosen):
            return self._needing(self._stopped.intersection(chosen))
        if self._goes_on_without_primary(pg, pool):
            return self._short(pg, pool, placed)
        found = self._peering(pg, chosen)
        # An OSD that reports other PGs would report this one too, if it had it
        reporting = [osd for osd in chosen if str(osd) in self.facts.summary.by_osd]
        if found != Sorted(Case.UNKNOWN) or not reporting:
            return found
        if stopped := self._stopped_of(pool):
            return Sorted(Case.PERHAPS_ON_DOWN_OSDS, osds=stopped)
        return Sorted(Case.COPIES_GONE)

    def _goes_on_without_primary(self, pg: PgBrief, pool: Pool) -> bool:
        """Return whether the PG is stale only until its other OSDs have peered."""
        if pg.state != "stale+active+clean" or pg.pgid in self.facts.lasting:
            return False
        has_enough = len(self._running.intersection(pg.acting)) >= pool.min_size
        return has_enough and pg.acting_primary in self.staying_in

    def _needing(self, stopped: Collection[int]) -> Sorted:
        return Sorted(Case.ONLY_ON_DOWN_OSDS, osds=stopped) if stopped else Sorted(Case.COPIES_GONE)

    def _without_data(self, pg: PgBrief, pool: Pool, placed: Placed | None) -> Sorted | None:
        """Sort a PG that is down or incomplete; None if it merely lacks OSDs to run on."""
        if "creating" in pg.state:
            return None
        others = self._stopped_of(pool)
        if stopped := self._stopped.intersection(placed.now if placed else ()):
            # An OSD that has failed later may have had the last writes, and be out by now
            by_id = self.facts.osd_map.osd_by_id
            first = min(by_id[osd].down_at for osd in stopped)
            later = {osd for osd in others if not by_id[osd].in_ and by_id[osd].down_at >= first}
            return Sorted(Case.ONLY_ON_DOWN_OSDS, osds=stopped | later)
        if "down" in pg.state and len(others) == 1:  # it waits for an OSD that still exists
            return Sorted(Case.ONLY_ON_DOWN_OSDS, osds=others)
        shortage = self.places.shortage_of(pool)
        if shortage and shortage.blocks_io and "incomplete" in pg.state:
            return self._unmet_rule(pool)
        if pg.pgid not in self.facts.lasting:
            return _TOO_NEW
        if others:
            return Sorted(Case.PERHAPS_ON_DOWN_OSDS, osds=others)
        return Sorted(Case.COPIES_GONE, "incomplete")

    def _short(self, pg: PgBrief, pool: Pool, placed: Placed | None) -> Sorted:
        """Sort a PG whose up set lacks an OSD."""
        if placed is None:
            has_shortage = self.places.shortage_of(pool)
            return self._unmet_rule(pool) if has_shortage else Sorted(Case.UNKNOWN)
        if len(placed.now) < pool.size:
            if self.places.shortage_of(pool):
                return self._unmet_rule(pool)
            return Sorted(Case.TRIES, str(pool.rule_id))
        down = [osd for osd in placed.now if osd not in self._running]
        if not down:  # the report is older than the map
            return self._peering(pg, placed.now)
        if len(placed.without_down) < pool.size:
            return Sorted(Case.NO_OTHER_PLACE, osds=down)
        if not self._running.issuperset(placed.later):
            staying = [osd for osd in placed.later if osd not in self._running]
            return Sorted(Case.STAYS_IN, self.staying_in.get(staying[0], ""), staying)
        if len(placed.later) < pool.size:
            return Sorted(Case.NO_OTHER_PLACE, osds=down)
        # When one OSD is out, CRUSH can also replace another, which stays in
        down = [osd for osd in down if not self.staying_in.get(osd)] or down
        if "norecover" in self._flags and "degraded" in pg.state:
            return Sorted(Case.HELD, "norecover", down)
        if self._flags or not self._full.isdisjoint(placed.later):
            return Sorted(Case.WILL_BE_OUT_BUT_HELD, osds=down)
        return Sorted(Case.WILL_BE_OUT, osds=down)

    def _peering(self, pg: PgBrief, chosen: Iterable[int]) -> Sorted:
        """Sort a PG that has all its OSDs, but has not begun to recover."""
        crowded = [] if "active" in words_of(pg.state) else self._at_limit.intersection(chosen)
        if pg.pgid not in self.facts.lasting:
            # A PG without a report may be new, or lost
            is_in_doubt = crowded or "unknown" in pg.state or "stale" in pg.state
            return _TOO_NEW if is_in_doubt else Sorted(Case.PEERING)
        is_pending = PG_LIMIT_CHECK in self.facts.checks and "active" not in words_of(pg.state)
        if crowded or is_pending:
            return Sorted(Case.PG_LIMIT, osds=crowded)
        return Sorted(Case.UNKNOWN)

    def _moving(self, pg: PgBrief, pool: Pool, words: frozenset[str]) -> Sorted:
        """Sort a PG whose recovery or backfill is running, or queued."""
        is_backfill = not _BACKFILL.isdisjoint(words)
        if self._flags:
            is_held = {
                "norecover": True,
                "nobackfill": is_backfill,
                "norebalance": is_backfill and "degraded" not in words,
            }
            if holding := [flag for flag in sorted(self._flags) if is_held[flag]]:
                return Sorted(Case.HELD, " ".join(holding))
        is_refused = not _TOO_FULL.isdisjoint(words)
        may_be_refused = is_refused or (self._full and "backfill_wait" in words)
        if may_be_refused and (found := self._without_room(pg, pool, is_refused)):
            return found
        # A backfill can follow the recovery, and can need one more step after its last object
        if self._flags and "remapped" in words:
            return Sorted(Case.PERHAPS_HELD, " ".join(sorted(self._flags)))
        if self._full and not is_backfill and not self._full.isdisjoint(targets_of(pg, pool)):
            return Sorted(Case.PERHAPS_NO_ROOM, osds=self._full.intersection(pg.up))
        if pool.id in self._resizing and "degraded" not in words:
            return Sorted(Case.RESIZING, str(pool.id))
        return _RECOVERING

    def _without_room(self, pg: PgBrief, pool: Pool, is_refused: bool) -> Sorted | None:
        targets = targets_of(pg, pool) if "recovery_toofull" not in pg.state else pg.acting
        full = self._full.intersection(targets)
        if full:
            lasts = not full <= self._giving_pgs_away
            return Sorted(Case.NO_ROOM if lasts else Case.PERHAPS_NO_ROOM, osds=full)
        if not is_refused:
            return None
        # An OSD also refuses a PG that would fill it, and a refused PG tries again only after a time
        lasts = pg.pgid in self.facts.lasting and self._giving_pgs_away.isdisjoint(targets)
        return Sorted(Case.NO_ROOM if lasts else Case.PERHAPS_NO_ROOM, osds=targets)

    @cached_property
    def _giving_pgs_away(self) -> set[int]:
        """The OSDs that get emptier, because a PG that can move leaves them."""
        return {
            osd
            for pg in self.facts.pgs
            if "backfill" in pg.state and "toofull" not in pg.state
            if self._full.isdisjoint(set(pg.up).difference(pg.acting))
            for osd in pg.acting
            if osd not in pg.up
        }

    @cached_property
    def pg_counts(self) -> dict[int, int]:
        """By OSD, the PGs that it has or is to get."""
        by_osd = self.facts.summary.by_osd
        counts = {int(osd): sum(states.values()) for osd, states in by_osd.items()}
        for pg in self.facts.pgs:
            placed = self.facts.placed.get(pg.pgid)
            for osd in placed.now if placed else pg.up:
                if osd not in pg.acting:
                    counts[osd] = counts.get(osd, 0) + 1
        return counts

    @cached_property
    def _at_limit(self) -> set[int]:
        options = self.facts.options
        limit = int(options.mon_max_pg_per_osd * options.osd_max_pg_per_osd_hard_ratio)
        return {osd for osd, count in self.pg_counts.items() if count > limit} & self._running


def missing_replicas(pg: PgBrief, pool: Pool) -> int:
    """Return how many replicas or shards of the PG Ceph counts as degraded or misplaced."""
    lacking = pool.size - len(pg.up) + pg.up.count(NO_OSD)
    return lacking if pg.up == pg.acting else lacking + len(targets_of(pg, pool))
