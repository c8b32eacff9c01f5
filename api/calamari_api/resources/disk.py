"""Disks of the hosts that Calamari manages: what they are, and what they hold."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import DELETE, NEVER, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import Time, Uuid, one_of
from calamari_api.inputs import BLANK, UNSET, Id, Input, Unset, matching
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

LIGHTS = ("ident", "fault")
KINDS = (
    "osd", "osd_group", "mounted", "file_system", "swap", "raid", "luks", "lvm", "volume",
    "partition_table", "partition", "mapping", "unreadable", "unknown", "data",
)  # fmt: skip


class DiskContent(msgspec.Struct):
    """Something that a disk holds."""

    kind: Annotated[str, one_of(*KINDS)]
    """`osd_group` is an empty volume group for OSDs, `lvm` is any other volume group, `mapping`
    belongs to the device mapper, and `data` has no signature, but is not blank"""
    path: str
    """The disk, or its partition or volume"""
    text: str
    """A description"""
    osd: int | None = None
    osd_uuid: str | None = None
    cluster: str | None = None
    """The fsid of the OSD's cluster"""
    role: str | None = None
    """Its role in the OSD: `block`, `db` or `wal`, or with FileStore `data` or `journal`"""
    encrypted: bool = False
    in_map: bool | None = None
    """Whether the OSD is still in its cluster's map; null without an OSD or a known map"""


class DiskRow(msgspec.Struct):
    """A disk of a host."""

    id: str
    """Host and name, such as `n1:sdb`"""
    host: str
    path: str
    device_id: str
    """Ceph's id of the device (vendor, model and serial number); empty if it has none"""
    vendor: str
    model: str
    type: Annotated[str, one_of("hdd", "ssd", "unknown")]
    size: int
    """The size in bytes"""
    available: bool
    """The disk can become an OSD"""
    rejected_reasons: list[str]
    """Why the disk cannot become an OSD"""
    osd: int | None
    """The OSD whose data the disk holds, or the first of several"""
    cluster: str | None
    """The fsid of that OSD's cluster"""
    kept_empty: bool
    """No service may create an OSD on the disk. Removing an OSD with `zap` sets this"""
    identity: str
    """An id that survives a change of path. Without a serial number, it lasts until a reboot"""
    names: list[str]
    """Its other paths, such as those below /dev/disk/by-id/"""
    holds: list[DiskContent]
    """Everything on the disk"""
    commands: list[str] = []
    """The operations that can be used now: its commands, and `update`"""
    why_no_commands: str = ""
    """Why cephadm's or Rook's disk has no `commands`; empty in all other cases"""
    checked_at: Time | None = None
    """When cephadm or Rook last scanned the disk; null if they do not manage its host"""


class DiskUpdate(Input):
    kept_empty: bool | Unset = UNSET


class SameDisk(AcceptsRisks):
    identity: Annotated[Id, BLANK] | Unset = UNSET
    """Refuse the command unless the disk still has this identity"""


class MakeOsd(SameDisk):
    device_class: Annotated[str, matching(r"[A-Za-z0-9_.-]{1,64}")] | Unset = UNSET
    """The device class of the OSD, instead of the one that Ceph detects"""
    encrypted: bool = False
    """Encrypt the OSD"""


class Zap(SameDisk):
    uuid: Uuid | Unset = UNSET
    """Wipe only the OSD with this UUID. It is required if the host does not know the OSD's
    cluster"""


class Light(Input):
    light: Annotated[str, one_of(*LIGHTS)]
    """The light to switch"""
    on: bool
    """Whether to switch the light on"""


RESOURCE = Resource(
    name="disk",
    scope=Scope.ORCHESTRATOR,
    help="Disks of the hosts that Calamari, cephadm or Rook manages, including hosts that are in no "
    "cluster yet. "
    "`make_osd` creates an OSD on an empty one; `zap` wipes OSDs that their cluster no "
    "longer has, and with the risk `data_lost` data that has no signature; `light` switches the light at its slot.",
    row=DiskRow,
    in_cluster=True,
    serves_limited=True,
    listed_globally=True,
    id_pattern=r"[a-zA-Z0-9_.-]{1,255}:[a-zA-Z0-9_.!-]{1,255}",
    identity="identity device_id size osd cluster holds.kind holds.osd_uuid",
    update=Operation(
        "Set whether the disk is kept empty",
        UPDATE,
        NEVER,
        DiskUpdate,
        replies={200: DiskRow},
        harmless="It writes nothing, and a service takes the disk only if it is blank.",
    ),
    commands={
        "make_osd": Operation("Create an OSD on the empty disk", UPDATE, WITH_KEY, MakeOsd),
        "zap": Operation(
            "Wipe the OSDs on the disk that their cluster no longer has, or its data without a signature",
            DELETE,
            WITH_KEY,
            Zap,
        ),
        "light": Operation(
            "Switch a light at the disk's slot",
            UPDATE,
            WITH_KEY,
            Light,
            harmless="It only switches a light.",
        ),
    },
    own_urls=True,
)
