"""RBD images of all pools and namespaces."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import (
    CREATE,
    DELETE,
    UPDATE,
    WITH_KEY,
    Detail,
    Operation,
    Parameter,
    Resource,
)
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import (
    BLANK,
    DELETES_DATA,
    EXACT,
    UNSET,
    Bytes,
    Id,
    InvalidInput,
    Name,
    NewName,
    Seconds,
    Unset,
    at_most,
    between,
)
from calamari_api.owners import Owner
from calamari_api.risks import NOT_PRIMARY, WRITES_LOST, AcceptsRisks
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

MIN_SIZE, MAX_SIZE = 512, 1 << 50
FEATURES = ("layering", "exclusive-lock", "object-map", "fast-diff", "deep-flatten", "journaling")
"""Those that users choose; librbd sets the others."""
MIRROR_MODES = ("snapshot", "journal")
MIRROR_PROBLEMS = (
    *("two_primaries", "split_brain", "no_primary", "peer_lost", "no_daemon", "daemon_error"),
    *("no_schedule", "no_peer", "not_replaying", "clone", "damaged"),
)


class RbdOwner(Owner, frozen=True, gc=False):
    """What an image belongs to, according to its name and metadata."""

    kind: Annotated[str, one_of("kubernetes", "proxmox", "cinder", "nova", "glance")]
    name: str
    """The PVC or VolumeSnapshot, or else the PersistentVolume or CSI's id; the VM's id; the
    UUID of the volume, instance or Glance image"""
    namespace: str | None = None
    """In Kubernetes"""


class RbdParent(msgspec.Struct, frozen=True, gc=False):
    """The snapshot that an image was cloned from."""

    id: str | None
    """Of the image, in `rbd_trash` if it is there; null: its pool is not listed"""
    name: str | None
    """Of the image"""
    snapshot: str | None
    in_trash: bool
    snapshot_deleted: bool
    """The snapshot was deleted, and is kept only for its clones"""


UNREAD_COPY = Verdict.unknown("The state of its copy has not been read")


class RbdMirroring(msgspec.Struct, frozen=True, gc=False):
    """How an image is mirrored."""

    mode: str
    """`snapshot` or `journal`"""
    state: str
    """`enabled`, `creating` or `disabling`"""
    primary: bool | None = None
    """Clients may write it in this cluster; null: not known"""
    copy_time: Time | None = None
    """The copy has all writes before this time. null: not known, as always with `journal`"""
    interval: int | None = None
    """Seconds between mirror snapshots; null: there is no schedule, or it is not known"""
    problem: Annotated[str, one_of(*MIRROR_PROBLEMS)] | None = None
    """Why the copy is not updated, or cannot be trusted"""
    verdict: Verdict = UNREAD_COPY
    """Whether the copy is kept up to date"""


class RbdGroup(msgspec.Struct, frozen=True, gc=False):
    """The group (`rbd group`) that an image is in."""

    pool: str | None
    """Name of the group's pool; null: it was deleted"""
    name: str | None
    """null if the agent's key may not read `rbd_group_directory`"""
    group_id: str
    """Ceph's id"""


class RbdLock(msgspec.Struct, frozen=True, gc=False):
    """A client's lock on an image."""

    client: str
    """The instance, such as client.4155"""
    address: str
    """With its nonce, such as 10.0.0.5:0/3039273873"""
    cookie: str
    """`auto <number>` for librbd's exclusive lock; otherwise chosen with `rbd lock add`"""


class RbdRestriction(msgspec.Struct, frozen=True, gc=False):
    """A reason for which Calamari refuses operations on an image."""

    code: str
    """`unreadable`, `pool_deleted`, `unaddressable`, `encrypted_clone`, `group`, `migration`,
    `not_primary`, `unfinished` or `owned`"""
    reason: str
    refuses: tuple[str, ...]
    """Of `shrink`, `flatten`, `copy`, `clone`, `schedule`, `remove`, `purge`, and `change` for
    all other changes"""


class RbdImageRow(msgspec.Struct, gc=False):
    """An RBD image."""

    id: str
    """`pool/name` or `pool/namespace/name`"""
    pool: str
    """Name of the pool"""
    namespace: str
    """Empty for the default namespace"""
    name: str
    image_id: str
    """Ceph's id, which a rename does not change; empty for format 1"""
    size: int | None
    """Bytes; null with `error`"""
    used_bytes: int | None
    """Its existing objects, before replication, without what only its snapshots or its parent
    hold. null without a valid object map: see `usage`"""
    object_size: int | None
    features: tuple[str, ...]
    data_pool: str | None
    """Where its data is, if not in `pool`"""
    parent: RbdParent | None
    snapshots: int
    """Number of snapshots that users have made"""
    clones: int
    """Number of images that depend on one of its snapshots, including those in the trash"""
    locks: tuple[RbdLock, ...]
    locked: bool
    created_at: Time | None
    last_opened: Time | None
    """When it was last opened for writing or changed; about a minute ago while librbd uses it. The
    kernel's client does not move it while it has the image mapped"""
    mirroring: RbdMirroring | None
    migration: str | None
    """The state of its live migration"""
    owner: RbdOwner | None
    qos: dict[str, int]
    """Its own limits, such as `iops_limit`"""
    metadata: dict[str, str]
    unfinished: Annotated[str, one_of("rollback", "creation")] | None
    """`rollback`: its data is partly that of a snapshot. `creation`: a request is creating it, or
    was cancelled"""
    error: str | None
    """Why it cannot be read"""
    group: RbdGroup | None
    restrictions: tuple[RbdRestriction, ...]
    """What Calamari refuses to do with it, and why"""


class RbdClient(msgspec.Struct):
    """A client that has an image open or locked."""

    address: str
    """With its nonce, such as 10.0.0.5:0/3039273873"""
    client: str
    """The instance, such as client.4155"""
    user: str | None
    """Its cephx user; null if no monitor that answered has its session"""
    watching: bool
    """It has the image open, and has answered within 30 seconds"""
    locked: bool
    """It holds a lock. Without `watching`, it is dead or took the lock with `rbd lock add`"""
    rbd_mirror: bool
    """It is an rbd-mirror daemon, which does not prevent a demotion"""


class RbdUsage(msgspec.Struct):
    """One line of `rbd du`."""

    snapshot: str | None = None
    """null for the image itself"""
    provisioned_size: int = 0
    used_size: int = 0
    """Bytes that were written since the snapshot before it"""


class RbdMirrorSite(msgspec.Struct):
    """What an rbd-mirror daemon says about an image."""

    site_name: str = ""
    """Empty for this cluster"""
    state: str = ""
    """Such as `up+replaying`"""
    description: str = ""
    last_update: str = ""
    """In the host's time zone"""


class RbdMirrorLoss(msgspec.Struct):
    """What is lost if the copy is promoted by force now, read from the cluster for this call."""

    copy_time: Time | None
    """The copy has all writes before this time; null: not known"""
    seconds: int | None
    """The age of the copy. Newer writes are lost. null: not known"""
    message: str


class RbdImageSettings(AcceptsRisks):
    features: Annotated[list[Annotated[str, at_most(32)]], at_most(16)] | Unset = UNSET
    """The complete list of features: layering, exclusive-lock, object-map, fast-diff, deep-flatten
    or journaling"""
    qos: dict[str, int | None] = {}
    """The limits to set: `iops_limit`, `bps_limit`, `iops_burst` and `bps_burst`, each also with
    `read_` or `write_` in front. 0 means no limit; null restores that of the pool or cluster"""
    metadata: dict[str, Annotated[str, BLANK, EXACT] | None] = {}
    """The keys to set. null removes a key; other keys are kept"""


class RbdImageCreate(RbdImageSettings, kw_only=True):
    """Needs exactly one of `size`, `clone_of` and `copy_of`."""

    pool: Id
    namespace: Annotated[Name, BLANK] = ""
    name: NewName
    """The image's name, without `/` and `@`"""
    size: Annotated[Bytes, between(MIN_SIZE, MAX_SIZE)] | Unset = UNSET
    """The size of an empty image, from 512 bytes to 1 PiB"""
    clone_of: Id | Unset = UNSET
    """The id of the snapshot to clone"""
    copy_of: Id | Unset = UNSET
    """The id of the image or snapshot to copy"""
    data_pool: Id | Unset | None = UNSET
    """The pool for its data, if that is not `pool`. A copy within a pool has the data pool of its
    source, unless this is null"""
    object_size: Bytes | Unset = UNSET
    """A power of two from 4 KiB to 32 MiB; Ceph's default is 4 MiB"""

    def check(self) -> None:
        super().check()
        sources = [name for name in ("size", "clone_of", "copy_of") if getattr(self, name)]
        if len(sources) != 1:
            message = "Give exactly one of size, clone_of and copy_of"
            raise InvalidInput.of(sources[-1] if sources else "size", message)
        if self.object_size not in (UNSET, *(1 << order for order in range(12, 26))):
            raise InvalidInput.of("object_size", "Must be a power of two from 4 KiB to 32 MiB")


class RbdImageUpdate(RbdImageSettings):
    """A value that the image has already is accepted, even if it is outside the limits."""

    name: Annotated[str, at_most(4096), EXACT] | Unset = UNSET
    """The new name, without `/` and `@`"""
    size: Bytes | Unset = UNSET
    """The new size, from 512 bytes to 1 PiB"""
    allow_shrink: Annotated[bool, DELETES_DATA] = False
    """Allow a smaller size, which discards the data beyond it"""


class RbdImageRemove(AcceptsRisks):
    keep_days: Annotated[int, at_most(3650)] | Unset = UNSET
    """For this many days, purging the image is the risk `still_kept`. By default Calamari may purge
    it at once, and other tools after 100 hours"""
    skip_trash: bool = False
    """Delete the image and its data for good. Unlike the trash, this works in a full pool"""

    def check(self) -> None:
        super().check()
        if self.skip_trash and self.keep_days:
            raise InvalidInput.of("keep_days", "An image that skips the trash cannot be kept")


class RbdFlatten(AcceptsRisks):
    pass


class RbdBlocklist(AcceptsRisks):
    address: Annotated[str, at_most(100)]
    """The address of one of the image's `clients`"""


class RbdEnableMirroring(AcceptsRisks):
    mode: Annotated[str, one_of(*MIRROR_MODES)] = "snapshot"
    """Whether the copy is updated from snapshots or from a journal; `snapshot` by default"""
    interval: Annotated[Seconds, between(60, 365 * 86400)] | None = None
    """The seconds between mirror snapshots, in whole minutes. It can be changed for an image that
    is mirrored already. By default an existing schedule is kept; a new one has 900 seconds"""
    flatten: bool = False
    """Flatten the image first if it is a clone, whose copy Ceph would corrupt"""

    def check(self) -> None:
        super().check()
        if self.interval and self.mode != "snapshot":
            raise InvalidInput.of("interval", "Only the mode snapshot has an interval")
        if self.interval and self.interval % 60:
            raise InvalidInput.of("interval", "Must be whole minutes")


class RbdDisableMirroring(AcceptsRisks):
    forces = (NOT_PRIMARY,)

    force: bool = False
    """Disable mirroring even if this copy is not the primary, as accepting `not_primary` does"""


class RbdPromote(AcceptsRisks):
    forces = (WRITES_LOST,)

    force: bool = False
    """Promote the image even if the other cluster has not demoted it, as accepting `writes_lost` does"""
    max_loss: Seconds | Unset = UNSET
    """Refuse a forced promotion if the copy is older than this many seconds, or its age is unknown"""


class RbdDemote(AcceptsRisks):
    pass


class RbdResync(AcceptsRisks):
    keep: bool = True
    """Keep the present content as an image `discarded-<time>-<name>`, which takes space"""


RESOURCE = Resource(
    name="rbd_image",
    scope=Scope.RBD,
    help="RBD images of all pools and namespaces. Deleting one moves it to the trash.",
    row=RbdImageRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=140,
    bulk=False,
    identity="image_id created_at",
    # Not `mirroring.interval`: it is null while the manager is slow, which would refuse a promotion
    written="parent.id parent.snapshot mirroring.mode mirroring.primary",
    query=(
        Parameter(
            "search",
            Annotated[Name, BLANK],
            "Only images whose id, image id or owner contains each of these words",
        ),
        Parameter(
            "unused_days",
            Annotated[int, at_most(36500)],
            "Only images without locks and clones that have not been opened for this many days. "
            "Images without exclusive-lock are left out, because their use may leave no trace",
        ),
    ),
    details={
        "clients": Detail("The clients that have the image open or locked", list[RbdClient]),
        "usage": Detail("The space that the image and its snapshots use", list[RbdUsage]),
        "mirror_status": Detail(
            "What the rbd-mirror daemons report about the image", list[RbdMirrorSite]
        ),
        "mirror_loss": Detail("How much data a forced promotion would lose", RbdMirrorLoss),
    },
    create=Operation(
        "Create an image: empty, as a clone, or as a copy", CREATE, WITH_KEY, RbdImageCreate
    ),
    update=Operation(
        "Resize or rename the image, or change its settings", UPDATE, WITH_KEY, RbdImageUpdate
    ),
    delete=Operation("Move the image to the trash, unless it is in use", DELETE, WITH_KEY),
    commands={
        "remove": Operation("Move the image to the trash", DELETE, WITH_KEY, RbdImageRemove),
        "flatten": Operation("Copy the parent's data into the clone", UPDATE, WITH_KEY, RbdFlatten),
        "blocklist": Operation(
            "Blocklist a client of the image and remove its locks", UPDATE, WITH_KEY, RbdBlocklist
        ),
        "enable_mirroring": Operation(
            "Mirror the image to the peer cluster", UPDATE, WITH_KEY, RbdEnableMirroring
        ),
        "disable_mirroring": Operation(
            "Stop mirroring the image, which deletes its copy",
            DELETE,
            WITH_KEY,
            RbdDisableMirroring,
        ),
        "promote": Operation(
            "Make this copy of the image the primary", UPDATE, WITH_KEY, RbdPromote
        ),
        "demote": Operation("Make this copy of the image non-primary", UPDATE, WITH_KEY, RbdDemote),
        "resync": Operation(
            "Replace this copy with that of the primary", DELETE, WITH_KEY, RbdResync
        ),
    },
)
