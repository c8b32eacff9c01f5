"""What a managed host says of itself, typed: the event `ceph/host` (docs/wire.md, section 3)."""

from __future__ import annotations

from typing import Any

import msgspec

from .drives import Device


class DaemonReport(msgspec.Struct, frozen=True, gc=False):
    """A daemon of a host: one that has a unit there, whether or not it runs."""

    fsid: str
    type: str
    id: str
    service: str | None = None
    """The service that it was made for; None: it was not made by Calamari."""
    ours: bool = False
    state: str = "running"
    since: float | None = None
    version: str | None = None
    pid: int | None = None
    memory: int | None = None
    ports: tuple[int, ...] = ()
    why: str = ""
    address: str = ""
    options: str | None = None
    """A digest of the options that it was made with."""
    uuid: str | None = None
    """Of an OSD, where the host knows it: the next one may have the same id."""
    kv_store: str | None = None
    """`leveldb` or `rocksdb`, of monitors and FileStore OSDs; None: not known."""
    controllable: bool = True
    """Whether it can be started and stopped: not one in a container, or one started by hand."""

    @property
    def name(self) -> str:
        """`osd.3`."""
        return f"{self.type}.{self.id}"


class Address(msgspec.Struct, frozen=True):
    interface: str
    address: str
    network: str = ""


class ClusterAccess(msgspec.Struct, frozen=True):
    """What a host has of a cluster: its ceph.conf, and the key with which daemons are made."""

    conf: str = ""
    mon_host: str = ""
    access: bool = False
    ours: bool = True
    """Calamari wrote this ceph.conf."""
    mgr_module: str = ""
    """A digest of Calamari's module, where the managers of this host have it."""


class HostReport(msgspec.Struct, frozen=True):
    hostname: str
    fqdn: str = ""
    manage: bool = False
    digest: str = ""
    sent_at: float = 0.0
    address: str = ""
    addresses: tuple[Address, ...] = ()
    public_key: str = ""
    facts: dict[str, Any] = {}
    runs_units_by: str = ""
    ceph_version: str | None = None
    packages: dict[str, str] = {}
    clusters: dict[str, ClusterAccess] = {}
    daemons: tuple[DaemonReport, ...] = ()
    disks: tuple[Device, ...] = ()
    disks_at: float | None = None
    disks_error: str = ""

    def daemons_of(self, fsid: str) -> list[DaemonReport]:
        return [daemon for daemon in self.daemons if daemon.fsid == fsid]

    def disk(self, path: str) -> Device | None:
        return next((disk for disk in self.disks if disk.path == path), None)


def identity_of(disk: Device) -> str:
    """What tells a disk from the one that is put into its place: its serial number, if it has one."""
    return disk.device_id or disk.path


def parse(payload: Any) -> HostReport:
    """Raises msgspec.ValidationError."""
    return msgspec.convert(payload, HostReport, strict=False)
