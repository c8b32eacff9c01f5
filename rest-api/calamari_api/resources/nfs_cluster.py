"""NFS clusters, with their gateways."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import HOST, Time
from calamari_api.scopes import Scope


class NfsGateway(msgspec.Struct):
    """An NFS-Ganesha daemon of Calamari, cephadm or Rook."""

    host: str
    """The name of its host"""
    address: str
    """Where clients reach it"""
    port: int
    """TCP"""
    state: str
    """As that of a daemon: running, starting, stopped, error or unknown"""
    checked: Time | None = None
    """When cephadm or Rook last checked the state; null for Calamari's own gateways"""


class NfsClusterRow(msgspec.Struct):
    """Gateways that serve the same exports."""

    id: str
    """Its name; that of the service without `nfs.`"""
    gateways: list[NfsGateway]
    """Running ones first. Empty if no orchestrator reports them"""
    exports: int
    """How many it has"""
    virtual_ip: str | None = None
    """That of cephadm's ingress service in front of the gateways"""


RESOURCE = Resource(
    name="nfs_cluster",
    scope=Scope.NFS,
    help="NFS clusters and their gateways. A service of type nfs creates one.",
    row=NfsClusterRow,
    in_cluster=True,
    id_pattern=HOST,
)
