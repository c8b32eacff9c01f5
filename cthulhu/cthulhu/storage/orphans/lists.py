"""PlatformList: what one file says about the volumes of one platform."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...base.yielding import Yielder, yielding
from ..rbd.owners import UUID
from . import tables
from .documents import UnreadableList, documents_in

OPENSTACK = "openstack"
"""The kind of a list whose columns do not tell volumes, instances and images apart."""
PAGE_SIZE = 1000
"""The default of Cinder's and Nova's largest reply."""
MAX_DOUBTS = 5
_UUID = re.compile(UUID)
_CEPH_DRIVERS = "rbd.csi.ceph.com", "cephfs.csi.ceph.com"
_IN_KUBECTL = re.compile(
    rf"(?:persistentvolume|(?P<content>volumesnapshotcontent)[\w.]*)/(?P<named>\S+)"
    rf"|(?P<bare>pvc-{UUID}|snapcontent-{UUID})"
)
_STATE_OF_PV = re.compile(
    r"\s(?:Retain|Delete|Recycle)\s+(?:Bound|Available|Released|Failed|Pending|Terminating)\b"
)
_NAME_IN_KUBERNETES = re.compile(r"[a-z0-9][a-z0-9.-]*")
_VMID = re.compile(r"\b\d{3,9}\b")
_GUEST = re.compile(r"(?:qemu|lxc)/(\d+)")
_DISK = re.compile(
    r"\b(?:(?:ide|sata|scsi|virtio|efidisk|tpmstate|unused|mp)\d+|rootfs|vmstate)"
    r"(?:\"? ?:| *[|│]) *\"?"
    r"(?:file=|volume=)?([\w.-]+):(?:base-\d+-[\w.-]+/)?((?:vm|base)-(\d+)-[\w.-]+)"
)
_PROJECTS = "osvoltenantattrtenantid", "tenantid", "projectid", "project"
_NAME_ID = "osvolmigstatusattrnameid"
_COLUMNS_OF = {
    "nova": {"networks", "flavor", "addresses"},
    "cinder": {"attachedto", "attachments", "bootable", _NAME_ID},
    "glance": {"diskformat", "visibility"},
}
_SETTLED = "available", "in-use", "active", "reserved"
_NO_ENTRIES = (
    "It lists no PersistentVolume, OpenStack volume, instance or image, or Proxmox guest. "
    "An empty list is refused, because every volume would look like an orphan. Save the output of "
    "`kubectl get pv,volumesnapshotcontent -o json`, "
    "`openstack volume list --all-projects -f json` or "
    "`pvesh get /cluster/resources --type vm --output-format json`"
)


@dataclass(frozen=True)
class Entry:
    """A volume, a snapshot or a guest."""

    name: str
    keys: tuple[str, ...]
    """A volume with one of these keys is its own: see `volumes.Volume.keys`."""
    backend: str | None = None
    """Entries with the same backend are in the same cluster. None: it need not have a volume."""
    size: int | None = None
    is_snapshot: bool = False
    is_exact: bool = True
    """False: its volume can have another name, which this list does not show."""
    is_hidden: bool = False
    """It is a soft-deleted instance or a hidden image, which the default list leaves out."""
    is_deleted: bool = False
    """Nova has deleted the instance for good, so it owns no disk."""
    is_implied: bool = False
    """It is a guest that the file names only within the name of a disk, so it is not counted."""


@dataclass
class PlatformList:
    file: str
    kind: str
    entries: list[Entry] = field(default_factory=list)
    doubts: list[str] = field(default_factory=list)
    """Signs that a part of it is missing."""
    is_whole: bool = True
    """Its format proves that its end is not cut off."""
    covers_all: bool = False
    """It is known to have all projects or nodes."""
    projects: set[str] = field(default_factory=set)
    mentions: set[str] = field(default_factory=set)
    """The keys `uuid:` and `vm:` of all that stands in its tables, even outside the entries."""


class _Reader:
    """Collects the records of one file, which may be about several platforms."""

    def __init__(self, file: str) -> None:
        self.file = file
        self.lists: dict[str, PlatformList] = {}
        self.doubts: list[str] = []
        self.mentions: set[str] = set()

    def of(self, kind: str) -> PlatformList:
        if kind not in self.lists:
            self.lists[kind] = PlatformList(self.file, kind, covers_all=kind == "kubernetes")
        return self.lists[kind]

    def add_document(self, document: Any) -> None:
        """Add its records, however a program such as jq has wrapped them."""
        waiting, pause = [document], Yielder()
        while waiting:
            pause()
            value = waiting.pop()
            if isinstance(value, list):
                waiting += reversed(value)
            elif isinstance(value, dict) and not self._add_record(value):
                waiting += reversed(self._parts(value))

    def _add_record(self, record: dict[str, Any]) -> bool:
        """Return False if it only contains records."""
        if "items" in record:
            return False
        if "apiVersion" in record or ("metadata" in record and "spec" in record):
            self._add_object(record)
            return True
        row = {tables.plain(str(key)): value for key, value in record.items()}
        if not row.keys() & {"id", "vmid"}:
            return False
        if not self.add_row(row):
            self.doubts.append(f"The id {row.get('id', row.get('vmid'))!r:.60} cannot be read")
        return True

    def _parts(self, document: dict[str, Any]) -> list[Any]:
        if isinstance(document.get("ids"), dict):  # /etc/pve/.vmlist
            return [{"id": f"qemu/{vmid}"} for vmid in document["ids"]]
        has_more = _member(document, "metadata", "continue") or document.get("next")
        if has_more or document.get("volumes_links") or document.get("servers_links"):
            self.doubts.append("It is only one page of a longer list")
        # kubectl prints the members in alphabetical order
        if "items" in document and "kind" not in document:
            self.doubts.append("It is cut off: its last lines, with `kind: List`, are missing")
        return [*document.values()]

    def _add_object(self, record: dict[str, Any]) -> None:
        """Add a PersistentVolume or a VolumeSnapshotContent. The API's own lists have no `kind`."""
        name, kind = _member(record, "metadata", "name"), record.get("kind")
        is_snapshot = bool(_member(record, "spec", "volumeSnapshotRef", "name"))
        if kind not in (None, "PersistentVolume", "VolumeSnapshotContent"):
            return
        if not name:
            self.doubts.append("An object without a name is cut off")
            return
        if not isinstance(record.get("spec"), dict):
            self.doubts.append(f"{name} is cut off")
        driver = _member(record, "spec", "csi", "driver") or _member(record, "spec", "driver")
        handle = (
            _member(record, "spec", "csi", "volumeHandle")
            or _member(record, "status", "snapshotHandle")
            or _member(record, "spec", "source", "snapshotHandle")
        )
        names = [
            _member(record, "spec", "csi", "volumeAttributes", "imageName"),
            _member(record, "spec", "csi", "volumeAttributes", "subvolumeName"),
            _member(record, "spec", "rbd", "image"),
            # The handle of a static volume is its name, and one of Proxmox's driver ends with it
            handle.rpartition("/")[2],
        ]
        paths = [
            _member(record, "spec", "csi", "volumeAttributes", "rootPath"),
            # That of a shallow volume is in the subvolume whose snapshot it shows
            _member(record, "spec", "csi", "volumeAttributes", "subvolumePath"),
            _member(record, "spec", "cephfs", "path"),
        ]
        names += [part for path in paths for part in path.split("/") if _UUID.search(part)]
        keys = [f"pv:{name}", *(f"name:{text}" for text in names if text)]
        if _UUID.fullmatch(handle[-36:]):
            keys.append(f"uuid:{handle[-36:]}")
        # A handle begins with the id of the cluster, and ends with those of the pool and the volume
        backend = f"{driver} {handle[:-54]}" if handle and driver.endswith(_CEPH_DRIVERS) else None
        if is_snapshot and driver.endswith("cephfs.csi.ceph.com"):
            backend = None  # it is inside a subvolume, which has to stay for it
            keys.append(f"uuid:{_member(record, 'spec', 'source', 'volumeHandle')[-36:]}")
        backing_snapshot = _member(record, "spec", "csi", "volumeAttributes", "backingSnapshot")
        if backing_snapshot.lower() == "true":
            backend = None  # ceph-csi creates no subvolume for a shallow volume
        self.of("kubernetes").entries.append(Entry(name, (*keys,), backend, None, is_snapshot))

    def add_row(self, row: Mapping[str, Any]) -> bool:
        """Add a row of a table, or an object of OpenStack or Proxmox. Return whether it is one."""
        first = str(row.get(tables.FIRST, ""))
        identifier = str(row.get("id", first)).strip().lower()
        if _IN_KUBECTL.fullmatch(first) or row.keys() & {"reclaimpolicy", "readytouse"}:
            return self._add_row_of_kubectl(first, row)
        guest = _GUEST.fullmatch(identifier)
        vmid = guest[1] if guest else str(row.get("vmid", "")).strip()
        if vmid.isdecimal():
            self.of("proxmox").entries.append(Entry(f"VM {vmid}", (f"vm:{vmid}",)))
            self.of("proxmox").covers_all |= bool(guest)
        elif _UUID.fullmatch(identifier):
            self._add_row_of_openstack(identifier, row)
        else:
            return identifier.startswith(("node/", "storage/", "pool/", "sdn/", "network/"))
        return True

    def _add_row_of_kubectl(self, first: str, row: Mapping[str, Any]) -> bool:
        found = _IN_KUBECTL.fullmatch(first)
        name = found["named"] or found["bare"] if found else first
        is_snapshot = "readytouse" in row or name.startswith("snapcontent-")
        is_snapshot |= bool(found and found["content"])
        backend = str(row.get("driver" if is_snapshot else "storageclass", ""))
        if not found and not (row.get("reclaimpolicy") or row.get("deletionpolicy")):
            return False
        entry = Entry(name, (f"pv:{name}",), backend, None, is_snapshot, is_exact=False)
        self.of("kubernetes").entries.append(entry)
        return True

    def _add_row_of_openstack(self, identifier: str, row: Mapping[str, Any]) -> None:
        kinds = [kind for kind, columns in _COLUMNS_OF.items() if row.keys() & columns]
        found = self.of(kinds[0] if kinds else OPENSTACK)
        found.projects |= {str(row[key]) for key in _PROJECTS if row.get(key)}
        # Glance hides some images even from an administrator
        found.covers_all = len(found.projects) > 1 and found.kind in ("cinder", "nova")
        ids = identifier, *_UUID.findall(str(row.get(_NAME_ID)))
        size = str(row.get("size", ""))
        status = str(row.get("status", "available"))
        is_settled = status.lower() in _SETTLED
        backend = str(row.get("volumetype") or row.get("type") or "")
        found.entries.append(
            Entry(
                name=f"{identifier} ({row['name']})" if row.get("name") else identifier,
                keys=tuple(f"uuid:{uuid}" for uuid in ids),
                backend=backend if is_settled and found.kind != "nova" else None,
                size=int(size) << 30 if size.isdecimal() and len(size) < 8 else None,
                is_exact=_NAME_ID in row,
                is_hidden=status == "SOFT_DELETED" or str(row.get("oshidden")).lower() == "true",
                is_deleted=status == "DELETED",
            )
        )

    def add_table(self, text: str) -> None:
        table = tables.read(text)
        counts = {kind: len(found.entries) for kind, found in self.lists.items()}
        unread, names = list[int](), list[str]()
        for number, line, row in yielding(table.rows):
            self.mentions.update(f"uuid:{uuid}" for uuid in _UUID.findall(line.lower()))
            first = row[tables.FIRST]
            if len(line) == tables.MAX_LINE:
                unread.append(number)
            if self.add_row(row):
                continue
            self.mentions.update(f"vm:{vmid}" for vmid in _VMID.findall(line))
            # Prompts and titles have no columns, and the rest of a wrapped row has no id
            is_expected = bool(row.get("id") or re.match(r"pvc-|[0-9a-f]{8}", first))
            if is_expected and (len(row) > 2 or not row.get("id")):
                unread.append(number)
            elif _NAME_IN_KUBERNETES.fullmatch(first) and (
                line.strip() == first or _STATE_OF_PV.search(line)
            ):
                names.append(first)
        if "kubernetes" in self.lists.keys() - counts.keys():
            # Without headings, only its place among the others shows what a name of one's own is
            self.of("kubernetes").entries[:0] = [
                Entry(name, (f"pv:{name}",), "", is_exact=False) for name in names
            ]
        if unread:
            self.doubts.append(f"Line {unread[0]} cannot be read: it may be cut off or wrapped")
        if table.has_borders and not table.is_closed:
            self.doubts.append("It is cut off: the last border of its table is missing")
        for kind, found in self.lists.items():
            if len(found.entries) > counts.get(kind, 0):
                found.is_whole &= table.is_closed

    def add_disks(self, text: str) -> None:
        """Add the disks that configurations of Proxmox name, which may be another guest's."""
        for storage, name, vmid in dict.fromkeys(_DISK.findall(text)):
            entries = self.of("proxmox").entries
            entries.append(Entry(f"{storage}:{name}", (f"name:{name}",), storage))
            entries.append(Entry(f"VM {vmid}", (f"vm:{vmid}",), is_implied=True))


def _member(record: Any, *path: str) -> str:
    for name in path:
        record = record.get(name) if isinstance(record, dict) else None
    return record if isinstance(record, str) else ""


def lists_in(file: str, text: str) -> Iterator[PlatformList]:
    """Yield the file's list for each platform. Raises UnreadableList."""
    reader = _Reader(file)
    documents = documents_in(file, text)
    reader.add_document(documents.values)
    for found in reader.lists.values():
        found.is_whole = documents.is_whole
    reader.add_table(documents.rest)
    if "-disk-" in text or "-cloudinit" in text:
        reader.add_disks(text)
    if not reader.lists:
        raise UnreadableList.of(file, _NO_ENTRIES)
    for found in reader.lists.values():
        found.doubts += [*dict.fromkeys(reader.doubts)][:MAX_DOUBTS]
        found.mentions = reader.mentions
        # The list of deleted instances may have been appended to that of the living ones
        further = sum(entry.is_hidden or entry.is_deleted for entry in found.entries)
        lengths = further, len(found.entries) - further
        if PAGE_SIZE in lengths and found.kind in ("cinder", "nova", OPENSTACK):
            found.doubts.append(f"It has exactly {PAGE_SIZE} entries, which is one page of the API")
        yield found
