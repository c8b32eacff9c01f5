"""Compares the replicas that a spec asks for with the OSDs that it has yet to create.

CRUSH can judge only OSDs that exist, so it would pass every pool of a new cluster, and refuse those
whose OSDs are in the same plan.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from calamari_api.resources.cluster_spec import PlannedRow
from calamari_api.risks import FORMATS_DISKS, NEVER_CLEAN, Risk

from ..orchestrator import removal_risks
from ..orchestrator.snapshot import ClusterSnapshot
from ..orchestrator.steps import bootstrap, failure_domain
from ..unclean.words import counted
from .document import Document
from .storage.entry import POOL
from .storage.plan import StoragePlan

CEPHS_SIZE = 3


def with_coming_osds(
    target: ClusterSnapshot, steps: Sequence[PlannedRow], document: Document, storage: StoragePlan
) -> tuple[list[Risk], StoragePlan]:
    """Return the risks of the spec's default size, and the storage with those of its pools."""
    coming = [step for step in steps if FORMATS_DISKS in step.risks]
    is_new = bootstrap.is_due(target)
    domain = failure_domain.target(target) if is_new else failure_domain.HOST
    places = _count(target, coming, domain) if coming and domain else 0
    if not (domain and places):
        return [], storage
    option = failure_domain.option(document.config, "osd_pool_default_size")
    default = int(option) if option.isdecimal() else CEPHS_SIZE
    risks = dict(storage.risks)
    for key in (step.storage for step in storage.steps):
        entry = document.storage[key]
        if entry.kind != POOL:
            continue
        size, own = entry.settings.get("size") or default, risks.get(key, [])
        is_ordinary = entry.settings.keys().isdisjoint(("crush_rule", "erasure_code_profile"))
        is_ordinary &= entry.settings.get("type") != "erasure"
        if not is_ordinary or size <= places:  # CRUSH judges it when the OSDs exist
            risks[key] = [risk for risk in own if risk.code != NEVER_CLEAN]
        elif is_new:
            min_size = entry.settings.get("min_size") or size - size // 2
            about = [key, *[f"{key} below min_size"] * (places < min_size)]
            risks[key] = [*own, _risk(key, size, places, domain, about)]
    hosts = len({*_hosts_of_osds(target), *(step.host for step in coming)})
    of_default = removal_risks.of_new_cluster(document.config, hosts) if is_new else []
    return of_default, replace(storage, risks=risks)


def _risk(pool: str, size: int, places: int, domain: str, about: list[str]) -> Risk:
    noun = "OSD" if domain == failure_domain.OSD else domain
    detail = (
        f"The PGs of {pool} could never be clean: {size} replicas need as many {noun}s,"
        f" and the spec gives the cluster's data {counted(places, noun)}"
    )
    return Risk.of(NEVER_CLEAN, detail, about)


def _count(target: ClusterSnapshot, coming: Sequence[PlannedRow], domain: str) -> int:
    """Return how many failure domains will have OSDs; 0 if that is not known."""
    hosts = [*_hosts_of_osds(target), *(step.host for step in coming)]
    if domain == failure_domain.OSD:
        return len(hosts) if all(step.disks for step in coming) else 0
    if domain == failure_domain.HOST:
        return len(set(hosts))
    return len({target.hosts[name].desired.location.get(domain) for name in hosts} - {None})


def _hosts_of_osds(target: ClusterSnapshot) -> Iterator[str]:
    return (host.name for host, daemon in target.all_daemons() if daemon.type == "osd")
