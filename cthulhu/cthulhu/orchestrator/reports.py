"""A managed host's report: the `ceph/host` event (docs/dev/agent.md)."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Any

import msgspec

from .drives import Device
from .drives.disk import meant_by
from .drives.layout import OsdLayout

ACTIVE = ("running", "starting")
"""The states of a daemon that has a process."""


class DaemonReport(msgspec.Struct, frozen=True, gc=False):
    """A daemon that has a unit on the host, running or not."""

    fsid: str
    type: str
    id: str
    service: str | None = None
    """None: Calamari did not deploy it."""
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
    """A digest of the options that it was deployed with."""
    uuid: str | None = None
    """Of an OSD, where the host knows it: the next one may have the same id."""
    kv_store: str | None = None
    """`leveldb` or `rocksdb`, of monitors and FileStore OSDs; None: not known."""
    controllable: bool = True
    """Whether it can be started and stopped: not one in a container, or one started by hand."""
    key_type: str | None = None
    """`aes` or `aes256k`, of monitors, managers, OSDs and MDS daemons; None: not known."""

    @property
    def name(self) -> str:
        """`osd.3`."""
        return f"{self.type}.{self.id}"


class Address(msgspec.Struct, frozen=True):
    interface: str
    address: str
    network: str = ""


class ClusterAccess(msgspec.Struct, frozen=True):
    """A host's ceph.conf for a cluster, and whether it has the keyring to deploy daemons."""

    conf: str = ""
    mon_host: str = ""
    access: bool = False
    ours: bool = True
    """Calamari wrote this ceph.conf."""
    mgr_module: str = ""
    """A digest of Calamari's module, where the managers of this host have it."""
    admin_keyring: str = ""
    """`ours` if Calamari wrote the keyring of client.admin, `other` if somebody else did, or empty."""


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
    osd_layouts: tuple[OsdLayout, ...] = ()

    def daemons_of(self, fsid: str) -> list[DaemonReport]:
        return [daemon for daemon in self.daemons if daemon.fsid == fsid]

    @property
    def knows_disks(self) -> bool:
        """Whether the disk list is reliable, so that an unlisted disk is really absent."""
        return not self.disks_error and (self.disks_at is not None or bool(self.disks))

    def devices(self) -> Iterator[Device]:
        """Each disk, followed by its partitions and logical volumes."""
        for disk in self.disks:
            yield from (disk, *disk.volumes)

    def device(self, path: str, identity: str = "") -> Device | None:
        """By its identity where one is given, else by any of its names that is unambiguous."""
        if identity:
            return next((each for each in self.devices() if each.identity == identity), None)
        # A logical volume is listed under each disk that it spans
        meant = meant_by(path, self.devices())
        return meant[0] if len({each.path for each in meant}) == 1 else None

    def holder(self, uuid: str, role: str) -> Device | None:
        """The device that was given to an OSD for this role: a partition rather than its disk."""
        return next((d for d in reversed([*self.devices()]) if role in d.roles_of(uuid)), None)


def identity_of(disk: Device) -> str:
    """What distinguishes a disk from its replacement: its serial number, if it has one."""
    lasts = disk.sys_api.get("type") == "part" and not disk.identity.startswith("boot-")
    return disk.device_id or (disk.identity if lasts else disk.path)


def is_among(disk: Device, kept: Collection[str]) -> bool:
    """Whether a stored list of paths and `identity_of` means this disk. Ceph 16 has left the
    blanks in the names of models."""
    return any(each.replace(" ", "_") in (disk.path, identity_of(disk)) for each in kept)


def parse(payload: Any) -> HostReport:
    """Raises msgspec.ValidationError."""
    return msgspec.convert(payload, HostReport, strict=False)
