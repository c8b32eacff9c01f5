"""Compares the OSD map with what a movement has found at its start, and with what it was to reach."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from calamari_api.resources.movement import Stage
from calamari_api.resources.movement_plan import BALANCE

from ..cluster.crush import ONE
from ..cluster.osd_map import OsdMap
from ..errors import listed
from . import new_osds
from .messages import Changes
from .record import Record

ROUNDING = 2
"""By which a CRUSH weight that Ceph reports may differ from the one that was set."""


def names(osds: Iterable[int]) -> str:
    return listed([f"osd.{osd}" for osd in sorted(osds)], 10)


def merged(*in_order: Changes) -> Changes:
    result = Changes()
    for changes in in_order:
        result.crush_weights |= changes.crush_weights
        result.reweights |= changes.reweights
        result.rules |= changes.rules
    return result


def values_in(osd_map: OsdMap, osds: Iterable[int], pools: Iterable[int]) -> Changes:
    """The weights and rules of those that exist."""
    existing = [osd for osd in osds if osd in osd_map.osd_by_id]
    nodes = osd_map.osd_node_by_id
    return Changes(
        {osd: round(nodes[osd].crush_weight * ONE) for osd in existing if osd in nodes},
        {osd: round(osd_map.osd_by_id[osd].weight * ONE) for osd in existing},
        {pool: osd_map.pool_by_id[pool].rule_id for pool in pools if pool in osd_map.pool_by_id},
    )


def drained(wanted: Changes) -> list[int]:
    values = [*wanted.crush_weights.items(), *wanted.reweights.items()]
    return sorted({osd for osd, value in values if not value})


def filled(wanted: Changes) -> list[int]:
    """The OSDs that are added, or get another weight than 0."""
    return sorted({*wanted.crush_weights, *wanted.reweights}.difference(drained(wanted)))


def still_there(record: Record, osd_map: OsdMap, osds: Iterable[int]) -> list[int]:
    """Without those that are gone, or whose id another disk has got."""
    known = osd_map.osd_by_id
    return [osd for osd in osds if osd in known and known[osd].uuid == record.uuids.get(osd)]


def why_not_in_map(record: Record, osd_map: OsdMap) -> str:
    """What the map lacks of the request, after all changes have been sent."""
    wanted, now = record.wanted, _now(record, osd_map)
    sentences, meant_to_be_in = [], _meant_to_be_in(record)
    for osd in filled(wanted):
        if osd not in now.reweights:
            sentences.append(f"osd.{osd} has been removed or replaced")
        elif not now.reweights[osd] and osd in meant_to_be_in:
            sentences.append(f"osd.{osd} is out")
    for osd, weight in wanted.crush_weights.items():
        if osd in now.crush_weights and _differ(now.crush_weights[osd], weight):
            has = _weight(now.crush_weights[osd])
            sentences.append(f"osd.{osd} has the CRUSH weight {has} instead of {_weight(weight)}")
    for osd, weight in wanted.reweights.items():
        if not weight and now.reweights.get(osd):
            sentences.append(f"osd.{osd} is in")
    sentences += [
        f"pool {osd_map.pool_by_id[pool].name} has another CRUSH rule than it was to get"
        for pool, rule in now.rules.items()
        if rule != wanted.rules[pool]
    ]
    return listed(sentences, 5)


def differences(
    record: Record, osd_map: OsdMap, end: Stage, turns_balancer_on: bool = False
) -> list[str]:
    """Return for the last status how the cluster differs from the start and the request."""
    found = [*_of_osds(record, osd_map, end), *_of_pools(record, osd_map, end)]
    if record.given.new_osds:
        found += new_osds.left_out(record, osd_map)
    if end is not Stage.COMPLETE:
        unconfirmed = drained(record.wanted)
        if unconfirmed and not record.is_confirmed:
            found.append(f"Ceph has not confirmed that {names(unconfirmed)} can be removed")
        if record.pgs_left and record.checked_at:
            found.append(f"{record.pgs_left} PGs have not moved")
    if turns_balancer_on:
        found += _of_balancer(record, end)
    return found


def _now(record: Record, osd_map: OsdMap) -> Changes:
    wanted = record.wanted
    same = still_there(record, osd_map, {*wanted.crush_weights, *wanted.reweights})
    return values_in(osd_map, same, wanted.rules)


def _meant_to_be_in(record: Record) -> set[int]:
    """A new weight alone does not ask for an OSD that was out to come in."""
    tables = record.before.reweights, record.wanted.reweights
    return {osd for table in tables for osd, weight in table.items() if weight}


def _of_osds(record: Record, osd_map: OsdMap, end: Stage) -> list[str]:
    """A complete movement has reached what was wanted, so only a surprise is named then."""
    before, now, wanted = record.before, _now(record, osd_map), record.wanted
    to_empty = set(drained(wanted))
    alike: defaultdict[str, list[int]] = defaultdict(list)
    for osd, reweight in before.reweights.items():
        if osd not in now.reweights:
            alike["Removed or replaced meanwhile"].append(osd)
            continue
        weight, weight_now = before.crush_weights.get(osd, 0), now.crush_weights.get(osd, 0)
        if not reweight and 0 < now.reweights[osd] < ONE:  # `osd in` restores an earlier one
            alike[f"Now in with the reweight {now.reweights[osd] / ONE:.4g}"].append(osd)
        elif end is not Stage.COMPLETE and not reweight and now.reweights[osd]:
            alike["Out at the start, and now in"].append(osd)
        if reweight and not now.reweights[osd] and not _is_marked_out_as_asked(record, osd, end):
            alike["In at the start, and now out"].append(osd)
        if end is Stage.COMPLETE:
            continue
        if _differ(weight_now, weight):
            change = f"CRUSH weight {_weight(weight)} at the start, and now {_weight(weight_now)}"
            alike[change].append(osd)
        elif osd not in to_empty and not (weight_now and now.reweights[osd]):
            how = "out" if weight_now else "at the CRUSH weight 0"
            alike[f"Not added, and left {how}"].append(osd)
        elif osd not in to_empty and _differ(wanted.crush_weights.get(osd, weight), weight):
            alike["CRUSH weight not changed"].append(osd)
    return [f"{what}: {names(osds)}" for what, osds in alike.items()]


def _is_marked_out_as_asked(record: Record, osd: int, end: Stage) -> bool:
    return end is Stage.COMPLETE and record.wanted.reweights.get(osd) == 0


def _of_pools(record: Record, osd_map: OsdMap, end: Stage) -> Iterator[str]:
    for pool_id in record.before.rules:
        pool = osd_map.pool_by_id.get(pool_id)
        if pool is None:
            yield f"The pool with the id {pool_id} has been deleted"
        elif end is not Stage.COMPLETE:
            is_old = pool.rule_id == record.before.rules[pool_id]
            rule = osd_map.rule_by_id[pool.rule_id].rule_name
            yield f"Pool {pool.name} {'still' if is_old else 'now'} has the rule {rule}"


def _of_balancer(record: Record, end: Stage) -> Iterator[str]:
    again = "Ceph's balancer is on again"
    if record.given.kind == BALANCE:
        if record.bytes_released:
            yield f"{again}, and will undo much of the balancing"
    elif end is not Stage.COMPLETE and record.late and (osds := drained(record.late)):
        yield f"{again}, and will move data back onto {names(osds)}"
    elif end is not Stage.COMPLETE and record.pgs_left:
        yield f"{again}, and will move PGs at its own pace"


def _differ(weight: int, other: int) -> bool:
    return (weight == 0) != (other == 0) or abs(weight - other) > ROUNDING


def _weight(fixed_point: int) -> str:
    return f"{fixed_point / ONE:.5g}"
