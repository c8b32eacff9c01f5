"""What a movement would do, and which changes of the map it takes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import msgspec
import numpy as np

from calamari_api.resources.movement_plan import (
    BALANCE,
    MovementPlanInput,
    MovementPlanRow,
    OsdFill,
)

from ...cluster.crush import ONE
from ...errors import Invalid, listed
from ..messages import MOST_NAMED, Changes, Evaluation, Reading
from . import balancing, failures
from .arrays import Array
from .destination import Destination, on_the_way
from .editing import changed, weight_of
from .layout import Layout
from .ledger import Ledger
from .mapper import why_unsupported
from .pinning import home_now, pins, unsettled

UPMAP_RELEASE = "luminous"


def evaluate(
    layout: Layout, ledger: Ledger, goal: MovementPlanInput, reading: Reading
) -> Evaluation:
    """Raises Invalid."""
    if goal.kind == BALANCE:
        placed = balancing.plan(layout, goal.max_bytes, ledger.foreign()).placed()
        found = Evaluation(_row(layout, layout, layout.up, placed, reading))
        if reading.is_balancer_on:
            found.plan.warnings.append(
                "Ceph's balancer counts PGs, not bytes. It is off during the movement, and "
                "afterwards undoes much of it. To keep the gain, balance continuously, or turn it "
                "off first (`ceph balancer off`)"
            )
    else:
        found = _change(layout, ledger, goal, reading)
    if why := why_no_upmaps(layout, reading):
        found.plan.refusal, found.plan.can_force, found.plan.lacks_upmaps = why, False, True
    return found


def warnings_of(layout: Layout) -> list[str]:
    found = [
        f"Calamari moves no PG of pool {it.name}, because {why}" for it, why in layout.left_alone()
    ]
    if count := int(layout.differs.sum()):
        found.append(
            f"{count} PGs are not reported where the OSD map puts them, and are left alone"
        )
    return found


def why_no_upmaps(layout: Layout, reading: Reading) -> str:
    required = layout.osd_map.require_min_compat_client
    if required >= UPMAP_RELEASE and required != "unknown":
        return ""
    fix = f"ceph osd set-require-min-compat-client {UPMAP_RELEASE}"
    why = f"Moving single PGs needs upmaps, but the cluster admits clients of {required or 'any release'}, which do not know them."
    if old := [f"{it.name} ({it.release})" for it in reading.old_clients if not it.has_upmaps]:
        return f"{why} Upgrade {listed(old, 20)}, and then run `{fix}`"
    if seem_old := [it.name for it in reading.old_clients]:
        why += f" These report an old release, but do know upmaps: {listed(seem_old, 20)}."
        fix += " --yes-i-really-mean-it"
    return f"{why} If no client is older than Ceph 12 or Linux 4.13, run `{fix}`"


def _change(
    layout: Layout, ledger: Ledger, goal: MovementPlanInput, reading: Reading
) -> Evaluation:
    early, late = _weights(layout, goal)
    rules, kept = _rules(layout, goal), ledger.all_kept()
    # A stricter rule forbids the old places, and a looser one is needed for the new ones
    orders = [(msgspec.structs.replace(early, rules=rules), late)]
    orders += [(early, msgspec.structs.replace(late, rules=rules))] if rules else []
    final = changed(changed(layout, orders[0][0], goal.new_disks), late)
    destination = Destination(final, kept)
    unpinned, early, late = min(
        ((_unpinned(layout, destination, first, goal), first, last) for first, last in orders),
        key=lambda each: len(each[0]),
    )
    row = _row(layout, final, layout.acting, destination.placed, reading)
    row.pgs_unpinned, row.unpinned = len(unpinned), layout.pgids(unpinned[:MOST_NAMED])
    after = failures.verdict(failures.analyse(final, destination.entries(), destination.placed))
    row.survives_host_after, row.heals_host_after, row.safe_bytes_after = after[:3]
    row.refusal = destination.why_impossible(layout.up) or None
    if not row.refusal and len(unpinned) > row.pgs / 2:
        row.refusal = (
            f"{len(unpinned)} of the {row.pgs} PGs that move cannot be held in place, and would "
            "backfill at once. Set force to start all the same"
        )
        row.can_force = True
    return Evaluation(row, early, late)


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


def _weights(layout: Layout, goal: MovementPlanInput) -> tuple[Changes, Changes]:
    """The monitors drop a pin to an OSD that is out or has no weight. So OSDs get both first, and
    lose them last."""
    weights = {
        it.id: it.weight for bucket in layout.crush.nodes for it in bucket.items if it.id >= 0
    }
    added, drained = _osds(layout, goal.add, "add"), _osds(layout, goal.drain, "drain")
    given = {each.osd: round(each.weight * ONE) for each in goal.weights}
    if unknown := sorted(given.keys() - weights.keys()):
        raise Invalid(f"There is no osd.{unknown[0]} in the CRUSH map", field="weights")
    if twice := sorted(drained & {*added, *given}):
        raise Invalid(f"osd.{twice[0]} cannot be drained and get a weight", field="drain")
    added = {osd for osd in added if not weights.get(osd) or osd in layout.out}
    if goal.add and not added:
        raise Invalid("All of these OSDs are in and have a CRUSH weight already", field="add")
    holding = drained.intersection(np.unique(layout.acting).tolist())
    needed = {"add": added, "weights": set(given), "drain": drained - layout.out}
    for field, osds in needed.items():
        if down := sorted(osd for osd in osds if not layout.is_up[osd]):
            raise Invalid(
                f"osd.{down[0]} is down: start it, or mark it out and leave it out of this",
                field=field,
            )
    early, late = Changes(), Changes()
    for osd in sorted(added | holding):
        # A drain that was begun without pacing is undone first, so that its PGs can be pinned
        if not weights.get(osd) and osd in weights:
            if not layout.sizes[osd]:
                raise Invalid(
                    f"The size of osd.{osd} is not known while it is out: mark it in first",
                    field="add" if osd in added else "drain",
                )
            early.crush_weights[osd] = weight_of(layout.sizes[osd])
        if osd in layout.out:
            early.reweights[osd] = ONE
    for osd, weight in given.items():
        (early if weight else late).crush_weights[osd] = weight
    for osd in sorted(drained):
        if goal.mark_out or osd in early.reweights:
            late.reweights[osd] = 0
        if (not goal.mark_out or osd in early.crush_weights) and osd in weights:
            late.crush_weights[osd] = 0
    return early, late


def _osds(layout: Layout, names: Sequence[str], field: str) -> set[int]:
    found: set[int] = set()
    for name in dict.fromkeys(names):
        item = layout.crush.id_by_name.get(f"osd.{name}" if name.isdecimal() else name)
        osds = [] if item is None else layout.crush.osds_below(item)
        if not (osds := [osd for osd in osds if osd in layout.osd_map.osd_by_id]):
            raise Invalid(f"{name} is neither an OSD nor a CRUSH bucket with OSDs", field=field)
        found.update(osds)
    return found


def _rules(layout: Layout, goal: MovementPlanInput) -> dict[int, int]:
    found, rules = {}, {rule.rule_name: rule for rule in layout.crush.rules}
    for change in goal.rules:
        pool, rule = layout.osd_map.pool_by_name.get(change.pool), rules.get(change.rule)
        if pool is None or rule is None:
            missing = f"CRUSH rule {change.rule}" if pool else f"pool {change.pool}"
            raise Invalid(f"There is no {missing}", field="rules")
        if rule.type != pool.type:
            raise Invalid(
                f"The rule {change.rule} is for another type of pool than {pool.name}",
                field="rules",
            )
        if why := why_unsupported(layout.crush, rule):
            raise Invalid(
                f"Calamari could not pace pool {pool.name}, because then {why}", field="rules"
            )
        found[pool.id] = rule.rule_id
    return found


def _row(
    layout: Layout, final: Layout, before: Array, placed: Array, reading: Reading
) -> MovementPlanRow:
    return MovementPlanRow(
        when=reading.when,
        pgs=int(layout.new_in(placed, before).any(axis=1).sum()),
        bytes_to_move=round(layout.bytes_to_move(placed, before).sum()),
        usable_bytes=layout.usable(layout.highest_load(before)),
        usable_bytes_after=layout.usable(final.highest_load(placed)),
        osds=list(_fills(final, placed)),
        warnings=warnings_of(layout),
    )


def _fills(layout: Layout, placed: Array) -> Iterator[OsdFill]:
    crush = layout.crush
    classes = {device.id: device.device_class for device in crush.devices}
    now, after = (layout.fill_of(layout.data_of(it)).tolist() for it in (layout.acting, placed))
    for osd in np.flatnonzero(layout.sizes).tolist():
        host = "".join(crush.node_by_id[it].name for it in crush.parents.get(osd, ())[:1])
        yield OsdFill(
            osd, host, classes.get(osd, ""), round(100 * now[osd], 2), round(100 * after[osd], 2)
        )
