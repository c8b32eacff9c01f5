"""The rows of NFS clusters and their exports."""

from __future__ import annotations

import re
import shlex
from collections import defaultdict
from typing import Annotated

import msgspec

from ...base.clock import iso
from ...cluster.view import ClusterView
from ...formats import Time, one_of
from .exposure import is_public
from .inventory import SQUASH, Export, Inventory, NfsRule, Service

DEFAULT_PORT = 2049
_SUBVOLUME = re.compile(r"/volumes/([^/]+/[^/]+)/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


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


class NfsExportRow(msgspec.Struct):
    """A directory of CephFS, or a bucket, that NFS clients can mount."""

    id: str
    """NFS cluster and export id, such as share/1. Ceph reuses the ids of deleted exports"""
    nfs_cluster: str
    """The gateways that serve it"""
    pseudo_path: str
    """The path that clients mount, such as /projects"""
    filesystem: str | None
    """null: it exports buckets"""
    path: str | None
    """The directory in the file system"""
    subvolume: str | None
    """The id of the subvolume whose path that is"""
    bucket: str | None
    """null with an `s3_user`: all buckets of that user"""
    s3_user: str | None
    """The user with whose key the gateways access buckets"""
    read_only: bool
    """Clients cannot write"""
    squash: Annotated[str, one_of(*SQUASH)]
    """Who is mapped to the anonymous user: none, root, root_id (root's uid and gid alone), all"""
    clients: list[str]
    """Addresses and networks that may mount it; everybody else is refused. Empty: everybody"""
    custom_rules: bool
    """It has rules that differ between clients, or admits nobody. `read_only`, `squash` and
    `clients` then describe the widest access, and `rules` has the details"""
    mount: str
    """The command for a client; it has GATEWAY in place of an address that is not known"""
    rules: list[NfsRule]
    """As Ceph has them. The first rule that names a client applies to it"""
    security: list[str]
    """How clients must authenticate: sys, none, or with Kerberos krb5, krb5i, krb5p. Empty: the
    gateway's default, which needs no Kerberos"""
    public: bool
    """Everybody who can reach a gateway may mount it, without Kerberos"""
    behind_proxy: bool
    """cephadm's ingress hides the addresses of clients: the rule for its hosts applies to
    everybody who uses the virtual IP address"""


def gateways(view: ClusterView, known: Inventory) -> defaultdict[str, list[NfsGateway]]:
    """By NFS cluster."""
    found = defaultdict(list)
    for each in view.endpoints("nfs"):
        gateway = NfsGateway(each.host, each.address, each.port or DEFAULT_PORT, each.state)
        found[each.service.partition(".")[2]].append(gateway)
    for name, service in known.services.items():
        found[name] = found[name] or [
            NfsGateway(it.host, it.address, it.port or DEFAULT_PORT, it.state, iso(it.checked))
            for it in service.gateways
        ]
    for some in found.values():
        some.sort(key=lambda it: (it.state != "running", it.host))
    return found


def cluster_rows(view: ClusterView, known: Inventory) -> list[NfsClusterRow]:
    deployed = gateways(view, known)
    return [
        NfsClusterRow(
            name,
            deployed[name],
            sum(it.nfs_cluster == name for it in known.exports),
            known.services.get(name, Service()).virtual_ip,
        )
        for name in known.clusters
    ]


def export_rows(view: ClusterView, known: Inventory) -> list[NfsExportRow]:
    targets = {
        name: (it[0].address, it[0].port) for name, it in gateways(view, known).items() if it
    }
    for name, service in known.services.items():
        if service.virtual_ip:
            targets[name] = service.virtual_ip, service.virtual_port or DEFAULT_PORT
    unknown = "GATEWAY", DEFAULT_PORT
    rows = [_row(it, known, *targets.get(it.nfs_cluster, unknown)) for it in known.exports]
    return sorted(rows, key=lambda row: row.id)


def _row(export: Export, known: Inventory, address: str, port: int) -> NfsExportRow:
    subvolume = _SUBVOLUME.fullmatch(export.path) if export.filesystem else None
    return NfsExportRow(
        id=export.id,
        nfs_cluster=export.nfs_cluster,
        pseudo_path=export.pseudo_path,
        filesystem=export.filesystem,
        path=export.path if export.filesystem else None,
        subvolume=f"{export.filesystem}/{subvolume[1]}" if subvolume else None,
        bucket=_bucket(export),
        s3_user=export.s3_user,
        read_only=export.access.read_only,
        squash=export.access.squash,
        clients=export.access.clients,
        custom_rules=export.access.custom,
        mount=_mount(export.pseudo_path, address, port),
        rules=export.rules,
        security=export.security,
        public=is_public(export.rules or export.access.rules(), export.security),
        behind_proxy=known.is_behind_proxy(export.nfs_cluster),
    )


def _bucket(export: Export) -> str | None:
    if export.s3_user is None or export.path == "/":
        return None
    tenant, name = export.s3_user.rpartition("$")[0], export.path.strip("/")
    return f"{tenant}/{name}" if tenant else name


def _mount(pseudo_path: str, address: str, port: int) -> str:
    options = "nfsvers=4.1" + ("" if port == DEFAULT_PORT else f",port={port}")
    host = f"[{address}]" if ":" in address else address
    return shlex.join(["mount", "-t", "nfs", "-o", options, f"{host}:{pseudo_path}", "/mnt"])
