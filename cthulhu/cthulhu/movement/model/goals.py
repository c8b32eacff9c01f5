"""The changes of the map that a goal takes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

import numpy as np

from calamari_api.resources.movement_plan import MovementPlanInput
from calamari_api.risks import REDUNDANCY_LOST, Risk

from ...cluster.crush import ONE
from ...cluster.osd_map import ERASURE
from ...errors import Invalid, listed
from ..messages import Changes
from .editing import weight_of
from .layout import Layout
from .steps import MSR_INDEP, why_unsupported


@dataclass(frozen=True)
class Weights:
    """The monitors drop a pin to an OSD that is out or has no weight. So OSDs get both `early`, and
    lose them `late`."""

    early: Changes
    late: Changes
    drained: frozenset[int]
    """The OSDs that must end without PGs."""
    warnings: list[str]
    risks: list[Risk]


def weights_of(layout: Layout, goal: MovementPlanInput) -> Weights:
    """Raises Invalid."""
    weights = {
        item.id: item.weight for node in layout.crush.nodes for item in node.items if item.id >= 0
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
    # A dead disk does not keep the rest of its host from being added
    dead = {osd for osd in added & layout.out if not layout.is_up[osd]}
    dead = set() if dead == added else dead - _named(goal.add)
    added -= dead
    _require_up(layout, {"add": added, "weights": set(given), "drain": drained - layout.out})
    holding = drained.intersection(np.unique(layout.acting).tolist())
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
    emptied = drained | {osd for osd, weight in given.items() if not weight}
    return Weights(
        early, late, frozenset(emptied), _warnings(early, drained, dead), _risks(early, drained)
    )


def _warnings(early: Changes, drained: set[int], dead: set[int]) -> list[str]:
    found = []
    if dead:
        found.append(f"These are down and out, and are not added: {_names(dead)}")
    if weighted := drained & early.crush_weights.keys():
        found.append(
            "To pace the drain, these get their size as CRUSH weight again, until their PGs have "
            f"moved: {_names(weighted)}"
        )
    return found


def _risks(early: Changes, drained: set[int]) -> list[Risk]:
    """Return the risk of undoing an `osd out`, with which Ceph or a person empties a failing disk."""
    if not (marked_in := drained & early.reweights.keys()):
        return []
    detail = (
        f"To pace the drain, these are marked in again until their PGs have moved: {_names(marked_in)}."
        " If a disk is failing, replicas then depend on it for longer: let Ceph's own backfill go on"
    )
    return [Risk.of(REDUNDANCY_LOST, detail, [f"osd.{osd}" for osd in marked_in])]


def _require_up(layout: Layout, needed: Mapping[str, set[int]]) -> None:
    for field, osds in needed.items():
        if down := sorted(osd for osd in osds if not layout.is_up[osd]):
            other = "mark it out" if field == "drain" else "leave it out of this"
            raise Invalid(f"osd.{down[0]} is down: start it, or {other}", field=field)


def _names(osds: Iterable[int]) -> str:
    return listed([f"osd.{osd}" for osd in sorted(osds)], 10)


def _named(names: Sequence[str]) -> set[int]:
    """The OSDs that are given by themselves, and not by their bucket."""
    numbers = (name.removeprefix("osd.") for name in names)
    return {int(number) for number in numbers if number.isdecimal()}


def _osds(layout: Layout, names: Sequence[str], field: str) -> set[int]:
    found: set[int] = set()
    for name in dict.fromkeys(names):
        item = layout.crush.id_by_name.get(f"osd.{name}" if name.isdecimal() else name)
        osds = [] if item is None else layout.crush.osds_below(item)
        if not (osds := [osd for osd in osds if osd in layout.osd_map.osd_by_id]):
            raise Invalid(f"{name} is neither an OSD nor a CRUSH bucket with OSDs", field=field)
        found.update(osds)
    return found


def rules_of(layout: Layout, goal: MovementPlanInput) -> dict[int, int]:
    """The new rule of each pool. Raises Invalid."""
    found, rules = {}, {rule.rule_name: rule for rule in layout.crush.rules}
    for change in goal.rules:
        pool, rule = layout.osd_map.pool_by_name.get(change.pool), rules.get(change.rule)
        if pool is None or rule is None:
            missing = f"CRUSH rule {change.rule}" if pool else f"pool {change.pool}"
            raise Invalid(f"There is no {missing}", field="rules")
        if (rule.type in (ERASURE, MSR_INDEP)) != (pool.type == ERASURE):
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
