"""What a movement would do, and which changes of the map it takes."""

from __future__ import annotations

from collections.abc import Iterator

import msgspec
import numpy as np

from calamari_api.resources.movement_plan import (
    BALANCE,
    MovementPlanInput,
    MovementPlanRow,
    OsdFill,
)
from calamari_api.risks import UNPACED, Risk

from ..messages import MOST_NAMED, Changes, Evaluation, Reading
from . import balancing, failures, knowledge, stretch
from .arrays import Array
from .destination import Destination, on_the_way
from .editing import changed
from .goals import Weights, rules_of, weights_of
from .layout import Layout
from .ledger import Ledger
from .pinning import home_now, pins, unsettled
from .remarks import warnings_of, why_no_upmaps


def evaluate(
    layout: Layout, ledger: Ledger, goal: MovementPlanInput, reading: Reading
) -> Evaluation:
    """Raises Invalid."""
    if goal.kind == BALANCE:
        plan = balancing.plan(layout, goal.max_bytes, ledger.foreign())
        found = Evaluation(_row(layout, layout, layout.up, plan.placed(), reading))
        found.plan.warnings += plan.remarks()
        if reading.is_balancer_on:
            found.plan.warnings.append(
                "Ceph's balancer counts PGs, not bytes. It is off during the movement, and "
                "afterwards undoes much of it. To keep the gain, balance continuously, or turn it "
                "off first (`ceph balancer off`)"
            )
    else:
        found = _change(layout, ledger, goal, reading)
    if why := why_no_upmaps(layout, reading):
        found.plan.refusal, found.plan.lacks_upmaps, found.plan.risks = why, True, []
    return found


def _change(
    layout: Layout, ledger: Ledger, goal: MovementPlanInput, reading: Reading
) -> Evaluation:
    weights = weights_of(layout, goal)
    early, late = weights.early, weights.late
    rules, kept = rules_of(layout, goal), ledger.all_kept()
    # A stricter rule forbids the old places, and a looser one is needed for the new ones
    orders = [(msgspec.structs.replace(early, rules=rules), late)]
    orders += [(early, msgspec.structs.replace(late, rules=rules))] if rules else []
    final = changed(changed(layout, orders[0][0], goal.new_disks), late)
    destination = Destination(final, kept)
    unpinned, early, late = min(
        ((_unpinned(layout, destination, first, goal), first, last) for first, last in orders),
        key=lambda each: len(each[0]),
    )
    row = _row(layout, final, layout.home, destination.placed, reading)
    row.pgs_unpinned, row.unpinned = len(unpinned), layout.pgids(unpinned[:MOST_NAMED])
    row.warnings += [*weights.warnings, *filter(None, [stretch.why_uneven(layout, final)])]
    after = failures.analyse(final, destination.entries(), destination.placed, reading)
    row.host_verdict, row.safe_bytes_after = after.host_verdict, after.safe_bytes
    row.survives_host_after, row.heals_host_after = (
        after.survives_host,
        after.host_verdict.as_flag(),
    )
    row.refusal = (
        _why_incalculable(layout, final, weights, goal)
        or destination.why_impossible(layout.up, weights.drained)
        or None
    )
    if row.refusal:
        return Evaluation(row, early, late)
    if len(unpinned) > row.pgs / 2:
        detail = (
            f"{len(unpinned)} of the {max(row.pgs, len(unpinned))} PGs that move cannot be held in "
            "place, and would backfill at once"
        )
        pools = [layout.pools[index].name for index in np.unique(layout.pool_of[unpinned])]
        row.risks = [Risk.of(UNPACED, detail, pools)]
    found = Evaluation(row, early, late)
    found.add_risks(weights.risks)
    return found


def _why_incalculable(
    layout: Layout, final: Layout, weights: Weights, goal: MovementPlanInput
) -> str:
    """Ceph maps every pool again whose rule reaches a changed OSD, and then nothing is checked."""
    osds = {*range(len(layout.sizes) - 1, len(final.sizes) - 1)}
    for changes in (weights.early, weights.late):
        osds.update(changes.crush_weights, changes.reweights)
    renamed = {change.pool for change in goal.rules}
    touched = {
        pool.id
        for pool in layout.pools
        if pool.name in renamed or osds & final.crush.osds_by_rule.get(pool.rule_id, frozenset())
    }
    pools = knowledge.incalculable_pools(layout)
    return knowledge.why_incalculable(layout, {key: pools[key] for key in pools if key in touched})


def _unpinned(
    layout: Layout, destination: Destination, early: Changes, goal: MovementPlanInput
) -> list[int]:
    """The rows that move with the early changes, or with the late ones."""
    interim = changed(layout, early, goal.new_disks)
    held = interim.up.copy()
    for row, _, placed in pins(interim, interim.up, home_now(layout)):
        held[row] = placed
    reached = on_the_way(interim, destination.placed)[1]
    moves = layout.new_in(held, layout.acting) | layout.new_in(destination.placed, reached)
    # The movement waits for PGs that are peering, and can pin them then
    return list(np.flatnonzero(moves.any(axis=1) & ~unsettled(layout)).tolist())


def _row(
    layout: Layout, final: Layout, before: Array, placed: Array, reading: Reading
) -> MovementPlanRow:
    return MovementPlanRow(
        when=reading.when,
        pgs=int(layout.new_in(placed, before).any(axis=1).sum()),
        bytes_to_move=round(layout.bytes_to_move(placed, before).sum()),
        usable_bytes=layout.usable(layout.highest_load(before)) if layout.stored else None,
        usable_bytes_after=layout.usable(final.highest_load(placed)) if layout.stored else None,
        osds=list(_fills(final, placed)),
        warnings=warnings_of(layout),
    )


def _fills(layout: Layout, placed: Array) -> Iterator[OsdFill]:
    crush = layout.crush
    classes = {device.id: device.device_class for device in crush.devices}
    now, after = (layout.fill_of(layout.data_of(it)).tolist() for it in (layout.home, placed))
    for osd in np.flatnonzero(layout.sizes).tolist():
        host = "".join(crush.node_by_id[it].name for it in crush.parents.get(osd, ())[:1])
        yield OsdFill(
            osd, host, classes.get(osd, ""), round(100 * now[osd], 2), round(100 * after[osd], 2)
        )
