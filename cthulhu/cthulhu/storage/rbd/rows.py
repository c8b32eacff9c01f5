"""The rows of the API."""

from __future__ import annotations

from typing import Annotated

import msgspec

from ...formats import Time, one_of
from .owners import RbdOwner
from .reports import RbdLock, RbdMirroring, RbdProblem
from .restrictions import RbdRestriction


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


class RbdGroup(msgspec.Struct, frozen=True, gc=False):
    """The group (`rbd group`) that an image is in."""

    pool: str | None
    """Name of the group's pool; null: it was deleted"""
    name: str | None
    """null if the agent's key may not read `rbd_group_directory`"""
    group_id: str
    """Ceph's id"""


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
    """Number of images that depend on one of its snapshots, also in the trash"""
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
    """`rollback`: its data is partly that of a snapshot. `creation`: a request is making it, or
    was cancelled"""
    error: str | None
    """Why it cannot be read"""
    group: RbdGroup | None
    restrictions: tuple[RbdRestriction, ...]
    """What Calamari refuses to do with it, and why"""


class RbdTrashRow(RbdImageRow, gc=False):
    """An image in the trash. Its `id` is `pool/image_id` or `pool/namespace/image_id`."""

    deleted_at: Time | None
    expires_at: Time | None
    """From then on, Cinder and Ceph's trash purge schedules may purge it"""
    kept_until: Time | None
    """Until then, purging it needs `force`"""
    source: str
    """What moved it here: `user`, `mirroring`, `migration`, `user_parent`, or `removing` for a
    removal that is running or was broken off"""


class RbdSnapshotRow(msgspec.Struct, gc=False):
    """A snapshot of an RBD image."""

    id: str
    """`pool/image@name`"""
    image: str
    """Id of the image"""
    name: str
    snapshot_id: int
    """Ceph's id, which grows with time"""
    kind: Annotated[str, one_of("user", "group", "trash", "mirror")]
    """`trash`: deleted, but kept for its clones. Only `user` can be changed"""
    original_name: str | None
    """Before it was deleted"""
    size: int
    """Of the image at that time, in bytes"""
    protected: bool
    clones: int
    created_at: Time | None


class RbdNamespaceRow(msgspec.Struct):
    """A namespace of a pool with the application `rbd`. Each such pool has a default one."""

    id: str
    """`pool` for the default namespace, or `pool/name`"""
    pool: str
    name: str
    """Empty for the default namespace"""
    images: int
    size: int
    """Sum over its images"""
    used_bytes: int
    """Sum over its images, as far as known"""
    trash_images: int
    trash_bytes: int
    """Used by the images in its trash, as far as known"""
    mirroring: str | None
    """`disabled`; `image`: where it is enabled; `pool`: all images with journaling. null: not
    known"""
    problem: RbdProblem | None
    """Why its images cannot be listed or changed"""


class RbdTreeNode(msgspec.Struct, gc=False):
    """An image in a tree of clones."""

    id: str
    """In `rbd_trash` if it is there, or else in `rbd_image`"""
    name: str
    depth: int
    """0 for the root. Its parent is the nearest node before it with a smaller depth"""
    in_trash: bool
    snapshot: str | None
    """The parent's snapshot that it was cloned from"""
    snapshot_deleted: bool
    used_bytes: int | None
    owner: RbdOwner | None


class RbdCloneTreeRow(msgspec.Struct):
    """An image and all that were cloned from it, directly or not."""

    id: str
    """Of the root"""
    clones: int
    depth: int
    trash_bytes: int
    """Used by images in the trash that cannot be purged because they have clones"""
    deleted_snapshots: int
    """Snapshots that are kept only for their clones"""
    nodes: list[RbdTreeNode]
    """Depth first"""
