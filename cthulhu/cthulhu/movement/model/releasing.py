"""One pass of a movement: which PGs may begin to move now."""

from __future__ import annotations

import hashlib

import msgspec
import numpy as np

from ...errors import listed
from ..messages import Release, Released
from . import arrival, balancing
from .arrays import NONE, Array, padded
from .automatic_pace import Pacer
from .destination import MARGIN, Destination, on_the_way
from .dumps import Load
from .editing import changed
from .layout import Layout
from .ledger import Ledger
from .pinning import unsettled, why_unsettled
from .upmaps import applied, pairs_between

MOST_AT_ONCE = 500
"""Entries of one pass. Each makes a PG peer, even if no data moves."""
RECOVERING = ("recovering", "recovery_wait", "backfilling", "backfill_wait")


def hindrance(layout: Layout) -> str:
    """Why no PG may be released now."""
    if count := int(layout.has_state("unknown").sum()):
        return f"Waiting until the manager knows the state of {count} PGs"
    # A recovery that lacks room may need other PGs to move first
    is_degraded = layout.has_state("degraded", "undersized") & ~layout.has_state("backfill_toofull")
    if count := int((is_degraded & layout.has_state(*RECOVERING)).sum()):
        return f"Waiting for the recovery of {count} degraded PGs"
    if len(down := np.setdiff1d(layout.up[~layout.is_up[layout.up]], [NONE])):
        return f"Waiting until osd.{down[0]} is up again or out"
    if flags := sorted(layout.osd_map.flag_names & {"nobackfill", "norebalance", "norecover"}):
        return f"Waiting until the flag {flags[0]} is unset"
    for pool, why in layout.left_alone():
        if pool.id not in layout.unsupported:
            return f"Waiting for pool {pool.name}, because {why}"
    # Until an OSD that has come in reports its size, no plan can keep it from getting too full
    is_unmeasured = layout.sizes[layout.up] == 0
    if len(osds := np.setdiff1d(layout.up[is_unmeasured], [NONE])):
        return f"Waiting for osd.{osds[0]} to report its size"
    return why_unsettled(layout)


def release(layout: Layout, ledger: Ledger, job: Release, load: Load | None = None) -> Released:
    waits, stop = hindrance(layout), ""
    is_planned = ledger.planned_for == _fingerprint(layout, ledger, job)
    if not waits and not is_planned:
        ledger.begin()
        stop = _plan(layout, ledger, job)
        # After a crash, an empty goal must not pass for one that has been reached
        ledger.planned_for = "" if stop else _fingerprint(layout, ledger, job)
        ledger.overhead = layout.overhead.tolist()
    refused = [row for row in ledger.goal if ledger.is_refused(row)]
    ledger.goal = {
        row: pairs
        for row, pairs in ledger.goal.items()
        if pairs != ledger.live(row) and not ledger.is_refused(row)
    }
    pacer = None
    if job.pace_memory is not None:
        pacer = Pacer(layout, load, job.pace_memory, job.clock, job.limited)
    peering = pacer.backfills.peering() if pacer else {}
    # Each backfill begins and ends with peering. Waiting for that would leave other OSDs idle
    if is_planned and waits == why_unsettled(layout) and len(peering) == unsettled(layout).sum():
        waits = ""
    queue = _Queue(layout, ledger, pacer, peering)
    blocked = "" if waits or stop else queue.release(job)
    has_arrived = not (waits or stop or peering or ledger.goal or queue.pgs_moving)
    shortfall, remarks = "", []
    if has_arrived and not job.late:
        shortfall, remarks = arrival.shortfall(layout, job), arrival.remarks(layout, job)
        if count := len(ledger.refused()):
            remarks.append(f"The monitors have not kept the upmaps of {count} PGs")
        if not job.balances:
            ledger.settle()
    return Released(
        ledger=ledger.encoded(),
        entries=ledger.entries(),
        unpinned=layout.pgids(refused if job.late else ()),
        pgs_moving=queue.pgs_moving,
        bytes_moving=round(queue.bytes_moving),
        pgs_left=len(ledger.goal) - len(ledger.written),
        bytes_left=round(queue.bytes_left),
        bytes_released=round(queue.bytes_released),
        is_planned=is_planned or not waits,
        is_counted=not layout.has_state("unknown").any(),
        bytes_of_others=round(queue.bytes_of_others),
        hindrance=waits,
        is_peering=bool(waits) and waits == why_unsettled(layout),
        blocked=blocked,
        stop=stop,
        has_arrived=has_arrived,
        shortfall=shortfall,
        remarks=remarks,
        pgs_held_back=queue.pgs_held_back,
        paced=pacer.result(job.most) if pacer else None,
        bytes_on_drained=round(
            layout.used[[osd for osd in job.drained if osd < len(layout.used)]].sum()
        ),
    )


def _fingerprint(layout: Layout, ledger: Ledger, job: Release) -> str:
    """Of all that a goal depends on, except sizes."""
    pools = [(it.id, it.rule_id, it.size, it.pg_num, it.pgp_num) for it in layout.pools]
    facts = layout.crush, layout.reweights.tolist(), pools, layout.whole_upmaps, ledger.foreign()
    return hashlib.sha256(msgspec.msgpack.encode([facts, job.late, job.plan])).hexdigest()


def _plan(layout: Layout, ledger: Ledger, job: Release) -> str:
    """Sets the ledger's goal, or returns why there is none."""
    if job.balances:
        plan = balancing.plan(layout, job.budget, ledger.foreign())
        if layout.usable(plan.steps[-1].load) >= layout.usable(plan.steps[0].load) * (
            1 + job.least_gain
        ):
            ledger.goal = plan.entries()
        return ""
    destination = Destination(changed(layout, job.late), ledger.all_kept())
    if why := destination.why_impossible(layout.up, job.drained):
        return why
    ledger.goal = on_the_way(layout, destination.placed)[0]
    if job.pace_memory is not None:
        _keep_final_order(layout, ledger, destination.placed)
    # A pin without an effect is removed too
    for row in ledger.pins.keys() - ledger.goal.keys():
        if found := layout.towards(row, layout.up[row].tolist()):
            ledger.goal[row] = found[0]
    return ""


def _keep_final_order(layout: Layout, ledger: Ledger, final: Array) -> None:
    """Gives replicas the order that they will have without the drained OSDs, so the PG need not peer
    again at the end. Mostly its primary is then one that stays. Otherwise a drained OSD would send
    many PGs one after the other, while it is busy deleting those that have left."""
    for row, pairs in ledger.goal.items():
        raw, wanted = layout.raw[row].tolist(), final[row].tolist()
        if layout.is_erasure[row] or ledger.live(row) or {*applied(raw, pairs, ())} != {*wanted}:
            continue
        if ordered := pairs_between(raw, wanted):
            placed, kept = layout.cleaned(row, ordered)
            if placed == wanted and kept.pairs == ordered:
                ledger.goal[row] = ordered


class _Queue:
    """Backfills that others have started count against the same limits."""

    def __init__(
        self, layout: Layout, ledger: Ledger, pacer: Pacer | None, peering: dict[int, list[int]]
    ) -> None:
        self._layout, self._ledger, self._pacer, self._peering = layout, ledger, pacer, peering
        up, acting = layout.up, layout.acting.copy()
        # While it peers, a PG may report its new OSDs as acting before they have its data
        acting[list(peering)] = padded(list(peering.values()), layout.width)
        # A PG of unknown state has no acting set, and nothing moves to an OSD that is down
        is_known = ~layout.has_state("unknown")
        arriving = layout.new_in(up, acting) & layout.is_up[up] & is_known[:, None]
        self._arriving, self._is_moving = arriving, np.asarray(arriving.any(axis=1))
        # These make no load, and must not keep other PGs from making room for them
        self._runs = runs = self._is_moving & ~layout.has_state("backfill_toofull")
        busy = [up[arriving & runs[:, None]], acting[layout.new_in(acting, up) & runs[:, None]]]
        self._backfills = np.bincount(np.concatenate(busy), minlength=len(layout.sizes))
        # An OSD reports its usage some seconds after a PG has arrived
        overhead = layout.overhead
        if len(ledger.overhead) == len(overhead):
            overhead = np.maximum(overhead, ledger.overhead)
        self._used = (
            overhead + layout.data_of(acting) + layout.data_of(np.where(arriving, up, NONE))
        )
        self.pgs_moving, self._running = int(self._is_moving.sum()), int(runs.sum())
        is_open = self._is_moving | unsettled(layout)
        ledger.under_way = {row: size for row, size in ledger.under_way.items() if is_open[row]}
        of_others = arriving.sum(axis=1) * layout.bytes
        of_others[list(ledger.under_way)] = 0
        self.bytes_of_others = float(of_others.sum())
        self.bytes_moving = self.bytes_of_others + sum(ledger.under_way.values())
        self._rows = rows = np.array(list(ledger.goal), int)
        goals = [applied(layout.raw[row].tolist(), it, ()) for row, it in ledger.goal.items()]
        self._placed = placed = padded(goals, layout.width)
        self.pgs_held_back = 0
        is_new = layout.new_in(placed, up[rows], rows) & layout.new_in(placed, acting[rows], rows)
        self._targets = np.where(is_new, placed, NONE)
        self._sources = np.where(layout.new_in(up[rows], placed, rows), up[rows], NONE)
        self._costs = (self._targets != NONE).sum(axis=1) * layout.bytes[rows]
        self.bytes_left, self.bytes_released = float(self._costs.sum()), 0.0
        if pacer:
            moving = {row: up[row, arriving[row]].tolist() for row in np.flatnonzero(runs).tolist()}
            pacer.observe(moving, rows, self._targets, placed)

    def release(self, job: Release) -> str:
        """Returns why nothing can move, if that is so."""
        layout, blocked = self._layout, ""
        most_bytes = layout.sizes * (layout.osd_map.backfillfull_ratio - MARGIN)
        is_held_back = self._would_depend_on(job.absent)
        self.pgs_held_back = int(is_held_back.sum())
        for index in self._order():
            row, size = int(self._rows[index]), layout.bytes[self._rows[index]]
            targets = [osd for osd in self._targets[index].tolist() if osd != NONE]
            osds = [*targets, *(osd for osd in self._sources[index].tolist() if osd != NONE)]
            is_free = not targets or layout.is_empty[row]
            if len(self._ledger.written) >= MOST_AT_ONCE or job.most == 0:
                break
            if self._runs[row] or row in self._peering or is_held_back[index]:
                continue
            if not (is_free or self._has_turn(row, targets, osds, job)):
                continue
            if full := [osd for osd in targets if self._used[osd] + size > most_bytes[osd]]:
                blocked = (
                    f"osd.{full[0]} has no room for PG {layout.pgid(row)} below backfillfull_ratio"
                )
                continue
            self._ledger.write(row, self._ledger.goal[row], as_pin=not job.balances)
            self._used[targets] += size
            if self._pacer:
                self._pacer.release(row, [] if is_free else targets)
            if not is_free:
                self._backfills[osds] += 1
                self._running += 1
            self._ledger.under_way[row] = float(self._costs[index])
            if not self._is_moving[row]:
                self.pgs_moving += 1
            self.bytes_released += self._costs[index]
        self.bytes_moving += self.bytes_released
        self.bytes_left -= self.bytes_released
        return "" if self._running or self._ledger.written else blocked or self._why_stopped()

    def _would_depend_on(self, absent: list[int]) -> Array:
        """Return for each waiting PG whether it would be below min_size without these OSDs."""
        layout = self._layout
        is_absent = np.isin(self._placed, absent)
        left = ((self._placed != NONE) & layout.is_up[self._placed] & ~is_absent).sum(axis=1)
        min_sizes = layout.by_row(pool.min_size for pool in layout.pools)[self._rows]
        return np.asarray(is_absent.any(axis=1) & (left < min_sizes))

    def _why_stopped(self) -> str:
        if not len(rows := np.flatnonzero(self._is_moving & ~self._runs)):
            return ""
        targets = [f"osd.{osd}" for osd in self._layout.up[rows[0], self._arriving[rows[0]]]]
        return (
            f"Ceph has stopped the backfill of {len(rows)} PGs for lack of room (backfill_toofull), "
            f"such as {self._layout.pgid(rows[0])} to {listed(targets, 5)}"
        )

    def _has_turn(self, row: int, targets: list[int], osds: list[int], job: Release) -> bool:
        if job.most is not None and self._running >= job.most:
            return False
        if self._pacer:
            return self._pacer.has_turn(row, targets)
        return all(self._backfills[osd] < job.per_osd for osd in osds)

    def _order(self) -> list[int]:
        """From full OSDs to empty ones first, which makes room for the rest. The automatic pace
        does that for OSDs that are nearly full, and else begins with those that take longest."""
        fills = self._used / np.where(self._layout.sizes, self._layout.sizes, np.inf)
        urgency: Array = fills[self._sources].max(axis=1) - fills[self._targets].max(axis=1)
        if self._pacer:
            is_pressing = fills[self._sources].max(axis=1) > self._layout.osd_map.nearfull_ratio
            first = np.where(is_pressing, urgency, -np.inf)
            return list(np.lexsort((-self._pacer.urgency, -first)).tolist())
        return list(np.argsort(-urgency, kind="stable").tolist())
