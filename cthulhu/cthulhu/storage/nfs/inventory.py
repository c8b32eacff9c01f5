"""The NFS clusters and exports of a cluster, as the agent lists them: without secrets."""

from __future__ import annotations

from datetime import datetime
from typing import Any

import msgspec

from calamari_agent.protocol.nfs_rules import OTHERS, levels_of
from calamari_api.resources.nfs_export import NfsRule

from ...cluster.agent_commands import ask
from ...cluster.command_output import typed
from ...cluster.deployment_tool import deployment_tool, foreign_backend
from ...cluster.query_cache import Cached, QueryCache
from ...cluster.view import ClusterView
from ...errors import ClusterUnavailable, CommandRefused, NotFound

LIST = ("calamari nfs ls", dict[str, Any]())
POOL = ".nfs"
MAX_AGE = 5.0


class Access(msgspec.Struct):
    read_only: bool = False
    squash: str = "root"
    clients: list[str] = []
    custom: bool = False

    def rules(self) -> list[NfsRule]:
        return [NfsRule(self.clients or [OTHERS], **levels_of(msgspec.structs.asdict(self)))]


class Export(msgspec.Struct):
    nfs_cluster: str
    export_id: int
    pseudo_path: str
    filesystem: str | None
    s3_user: str | None
    path: str
    """In the file system; or a bucket's name, with `/` for all buckets of `s3_user`."""
    access: Access
    rules: list[NfsRule] = []
    security: list[str] = []
    lacks_mount_path: bool = False

    def __post_init__(self) -> None:
        if not self.rules and not self.access.custom:  # from an older agent
            self.rules = self.access.rules()

    @property
    def id(self) -> str:
        return f"{self.nfs_cluster}/{self.export_id}"

    @property
    def identity(self) -> dict[str, Any]:
        """The fields that distinguish it from a later export with the same id."""
        names = "nfs_cluster", "export_id", "pseudo_path", "filesystem", "s3_user", "path"
        return {name: getattr(self, name) for name in names}


class Gateway(msgspec.Struct):
    host: str
    address: str
    port: int | None
    state: str
    checked: datetime | None


class Service(msgspec.Struct):
    """An NFS cluster as cephadm or Rook runs it."""

    gateways: list[Gateway] = []
    virtual_ip: str | None = None
    virtual_port: int | None = None
    passes_addresses: bool = False
    """Its ingress is known to let the gateways see the addresses of clients."""


class NfsInventory(msgspec.Struct):
    clusters: list[str] = []
    exports: list[Export] = []
    cephx_users: list[str] = []
    """The users with which the gateways mount the exported file systems."""
    credentials: dict[str, str] = {}
    """By export: its cephx user, or the id of its S3 access key."""
    services: dict[str, Service] = {}

    def is_behind_proxy(self, cluster: str) -> bool:
        service = self.services.get(cluster, Service())
        return bool(service.virtual_ip) and not service.passes_addresses

    def get(self, identifier: str) -> Export:
        for export in self.exports:
            if export.id == identifier:
                return export
        raise NotFound.of("nfs_export", identifier)


def _read(view: ClusterView) -> NfsInventory:
    # Calamari knows its own gateways, and `ceph orch` would ask Calamari for them
    services = bool(deployment_tool(view.servers, view.fsid) or foreign_backend(view))
    try:
        return typed(ask(view, LIST[0], services=services), NfsInventory)
    except CommandRefused as error:
        raise ClusterUnavailable(f"The NFS exports cannot be read: {error.detail}") from error


def recent(view: ClusterView) -> Cached[NfsInventory]:
    return _cache(view).get(None, lambda: _fetch(view), MAX_AGE)


def current(view: ClusterView) -> NfsInventory:
    """Read the exports now, for planning a change. Raises a CalamariError if that fails."""
    return _cache(view).read_now(None, lambda: _fetch(view))


def _cache(view: ClusterView) -> QueryCache[None, NfsInventory]:
    return view.cache(LIST[0], lambda: _has_pool(view))


def _fetch(view: ClusterView) -> NfsInventory:
    return _read(view) if _has_pool(view) else NfsInventory()


def _has_pool(view: ClusterView) -> bool:
    return any(pool.name == POOL for pool in view.osd_map.pools)
