"""The rule about changes after which the data of a pool survives fewer failures."""

from __future__ import annotations

from collections.abc import Iterator

from calamari_api.risks import REDUNDANCY_LOST, Risk

from ..cluster.crush_spread import Hierarchy
from ..cluster.osd_map import OsdMap, Pool
from .change import Change


def lost_redundancy(change: Change) -> Iterator[Risk]:
    """Yield a risk for each pool that gets fewer replicas, or smaller failure domains.

    Replicas for which CRUSH finds no OSD anyway are no loss. `never_clean` has those that a change
    of weights or buckets takes away.
    """
    for old, new in change.kept_pools:
        if loss := _fewer_replicas(change, old, new) or _smaller_domains(change, old, new):
            yield Risk.of(REDUNDANCY_LOST, f"Pool {old.name} would {loss}", [f"pool {old.name}"])


def _fewer_replicas(change: Change, old: Pool, new: Pool) -> str:
    if new.size >= old.size:
        return ""
    shortage = change.places_before.shortage_of(old)
    # A PG keeps its former OSDs while its rule finds none
    has = shortage.placed if shortage and not shortage.blocks_io else old.size
    return f"keep {new.size} of its {has} replicas" if new.size < has else ""


def _smaller_domains(change: Change, old: Pool, new: Pool) -> str:
    before, after = change.before, change.after
    old_rule, new_rule = before.rule_by_id.get(old.rule_id), after.rule_by_id.get(new.rule_id)
    if old_rule is None or new_rule is None or old_rule.steps == new_rule.steps:
        return ""
    if change.places_before.shortage_of(old):
        return ""  # a rule that cannot be met protects nothing, and another one is the remedy
    was = Hierarchy(before).spread(old_rule, old.size)
    will = Hierarchy(after).spread(new_rule, new.size)
    if was is None or will is None:
        return ""
    if _level(after, will.domain) < _level(before, was.domain):
        return f"have the failure domain {will.domain} in place of {was.domain}"
    if new.size - will.per_host < old.size - was.per_host:
        return f"have up to {will.per_host} replicas or shards of a PG on one host"
    return ""


def _level(osd_map: OsdMap, domain: str) -> int:
    return osd_map.crush.type_by_name.get(domain, 0)
