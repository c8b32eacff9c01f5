"""The Ceph versions that the hosts' package sources offer, and which are valid upgrades."""

from __future__ import annotations

from calamari_api.resources.orchestrator import CephVersionRow, CephVersionsRow, HostSourcesRow

from ...base.clock import iso, now
from ...errors import Conflict, Invalid
from ..engine import Engine
from ..package_versions import Offer
from ..snapshot import ClusterSnapshot
from ..versions import numbers, risks, running
from .upgrades import check_version


def row_of(engine: Engine, fsid: str) -> CephVersionsRow:
    """Queries the managed hosts, which takes seconds."""
    seen = engine.full_snapshot(fsid)
    offers = engine.sources.offers(seen.hosts.values())
    snapshot = engine.snapshot(fsid)
    found = {version for offer in offers.values() for version in offer.versions or ()}
    rows = [
        _version(engine, snapshot, it, offers) for it in sorted(found, key=numbers, reverse=True)
    ]
    return CephVersionsRow(
        running(seen)[::-1],
        [row.version for row in rows if row.newer and row.offered and row.allowed],
        rows,
        [_host(name, offer) for name, offer in sorted(offers.items())],
    )


def _version(
    engine: Engine, snapshot: ClusterSnapshot, version: str, offers: dict[str, Offer]
) -> CephVersionRow:
    known = {name: offer.versions for name, offer in offers.items() if offer.versions is not None}
    missing = sorted(name for name, versions in known.items() if version not in versions)
    offered = None if not missing and len(known) < len(offers) else not missing
    try:
        check_version(engine, snapshot, version)
        why = ""
    except (Invalid, Conflict) as error:
        why = error.detail
    newer = any(numbers(each) < numbers(version) for each in running(snapshot))
    return CephVersionRow(version, newer, offered, missing, not why, why, risks(snapshot, version))


def _host(name: str, offer: Offer) -> HostSourcesRow:
    return HostSourcesRow(
        name,
        offer.versions and offer.versions[::-1],
        offer.why,
        iso(offer.at),
        round((now() - offer.at).total_seconds()) if offer.at else None,
    )
