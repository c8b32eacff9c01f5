"""The Ceph versions that the hosts' package sources offer, and which are valid upgrades."""

from __future__ import annotations

import msgspec

from ...base.clock import iso, now
from ...errors import Conflict, Invalid
from ...formats import Time
from ..engine import Engine
from ..package_versions import Offer
from ..snapshot import ClusterSnapshot
from ..versions import numbers, running
from .upgrades import check_version


class CephVersionRow(msgspec.Struct):
    """A version that at least one host has or can install."""

    version: str
    newer: bool
    """A daemon runs an older one"""
    offered: bool | None
    """By all hosts; null: none lacks it, but some are not known"""
    missing_on: list[str]
    """Hosts whose sources lack it"""
    allowed: bool
    """The cluster may be upgraded to it"""
    why: str
    """Why not, and how to fix that"""


class HostSourcesRow(msgspec.Struct):
    """What a host's package sources offer."""

    host: str
    versions: list[str] | None
    """null: not known"""
    why: str
    """Why they are not known"""
    checked_at: Time | None
    age: int | None
    """Seconds since then"""


class CephVersionsRow(msgspec.Struct):
    """The Ceph versions of a cluster. Each list has the newest first."""

    running: list[str]
    available: list[str]
    """Those that are newer, offered by all hosts, and allowed"""
    versions: list[CephVersionRow]
    hosts: list[HostSourcesRow]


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
    return CephVersionRow(version, newer, offered, missing, not why, why)


def _host(name: str, offer: Offer) -> HostSourcesRow:
    return HostSourcesRow(
        name,
        offer.versions and offer.versions[::-1],
        offer.why,
        iso(offer.at),
        round((now() - offer.at).total_seconds()) if offer.at else None,
    )
