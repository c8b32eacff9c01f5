"""Monitor metadata and clock skew: `mon metadata`, `time-sync-status`."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import HOST
from calamari_api.scopes import Scope


class MonMetadataRow(msgspec.Struct):
    """A monitor's metadata. Unreported values are null."""

    name: str
    version: str | None
    """Ceph version, such as 16.2.15"""
    addrs: str | None
    """All of its addresses"""
    hostname: str | None
    """The host name that it reports"""
    os: str | None
    kernel: str | None
    cpu: str | None
    memory: int | None
    """Memory of its host, in bytes"""
    skew: float | None
    """Clock skew from the leader, in seconds; null: out of quorum, or the only monitor"""
    latency: float | None
    """Round-trip time from the leader during the clock check, in seconds"""
    clock: str | None
    """HEALTH_OK or HEALTH_WARN"""
    sessions: int | None
    """Daemons and clients that are connected to it; null: no agent runs on its host"""


RESOURCE = Resource(
    name="mon_metadata",
    scope=Scope.CLUSTER,
    help="Monitor metadata and clock skew (`ceph mon metadata`, `ceph time-sync-status`).",
    row=MonMetadataRow,
    in_cluster=True,
    id_pattern=HOST,
)
