"""The risks of a cluster with fewer monitors or OSDs, under Calamari's orchestrator and cephadm."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from calamari_api.risks import FEW_MONITORS, NEVER_CLEAN, Risk

from ..cluster.osd_map import OsdMap
from ..errors import listed
from ..unclean.edited_map import with_weights
from ..unclean.shortage import OSD, Shortage, new_shortages
from ..unclean.words import MOST_NAMES, counted, named_osds
from .refusal import Objection
from .steps import failure_domain

REDUNDANT_MONITORS = 3
"""The fewest monitors whose quorum survives the loss of one."""


def of_monitors(before: int, after: int) -> list[Risk]:
    """Return the risk of going from one number of monitors to another."""
    if not after < REDUNDANT_MONITORS <= before:
        return []
    detail = (
        f"Only {after} of {before} monitors would be left, so the failure or restart of one would"
        " stop the cluster"
    )
    return [Risk.of(FEW_MONITORS, detail, [after])]


def of_new_cluster(settings: Mapping[str, Mapping[str, str]], hosts: int) -> list[Risk]:
    """Return the risk that these options ask for more replicas than the cluster has hosts.

    A cluster of one host spreads them over its OSDs, and so does one whose options say that.
    """
    size = failure_domain.option(settings, "osd_pool_default_size")
    by_osd = hosts == 1 or failure_domain.option(settings) == "0"
    if by_osd or not size.isdecimal() or int(size) <= hosts:
        return []
    detail = (
        f"The PGs of new pools could never be clean: each of their {size} replicas needs a host of"
        f" its own, and the cluster has {hosts}"
    )
    return [Risk.of(NEVER_CLEAN, detail, ["osd_pool_default_size"])]


def of_drain(osd_map: OsdMap, osds: Iterable[int], leaving: Collection[int]) -> list[Objection]:
    """Object if these OSDs could never be emptied. `leaving` are being removed already."""
    known = filter(None, map(osd_map.osd_by_id.get, osds))
    drained = [osd.id for osd in known if not osd.destroyed and osd.id not in leaving]
    if not drained:
        return []
    # An OSD that is out already keeps its PGs, too, until they have another place
    before = with_weights(osd_map, dict.fromkeys(leaving, 0.0) | dict.fromkeys(drained, 1.0))
    shortages = new_shortages(before, with_weights(before, dict.fromkeys(drained, 0.0)))
    if not shortages:
        return []
    pools = [shortage.pool.name for shortage in shortages]
    what = (
        f"The drain of {named_osds(drained)} could never finish: {_lack(shortages[0])}."
        f" This concerns the pool{'s' * (len(pools) > 1)} {listed(pools, MOST_NAMES)}."
        f" Add another {_noun(shortages[0])} first, or change the size or rule of the pool"
    )
    return [Objection(NEVER_CLEAN, what, [f"pool {name}" for name in pools])]


def _noun(shortage: Shortage) -> str:
    return "OSD" if shortage.place.domain == OSD else shortage.place.domain


def _lack(shortage: Shortage) -> str:
    place, noun = shortage.place, _noun(shortage)
    of_class = f" with the class {place.device_class}" if place.device_class else ""
    return (
        f"the rule {shortage.rule_name} needs {counted(place.needed, noun)}{of_class},"
        f" and would have {place.available}"
    )
