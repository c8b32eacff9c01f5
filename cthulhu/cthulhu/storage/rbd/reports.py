"""What the agent reports about images (`calamari_agent.rbd`). Times are in epoch seconds."""

from __future__ import annotations

import msgspec

from calamari_agent.protocol.rbd import ROLLING_BACK
from calamari_api.resources.rbd_image import RbdLock, RbdMirroring
from calamari_api.resources.rbd_namespace import RbdProblem

DEFAULT_DEFERMENT = 100 * 3600
"""Seconds for which Cinder and Ceph's purge schedules leave alone what was moved to the trash
without `keep_days`. It is no whole number of days, which tells the two apart."""


class Snapshot(msgspec.Struct, frozen=True, gc=False):
    id: int
    name: str
    size: int
    protected: bool
    kind: str = "user"
    created: int = 0
    original_name: str = ""


class Parent(msgspec.Struct, frozen=True, gc=False):
    pool: int
    namespace: str | None
    """None in the old format, which has parents only in the clone's own namespace."""
    id: str
    snapshot: int | str
    """Its id; from librbd, its name."""
    only_snapshots: bool = False


class Group(msgspec.Struct, frozen=True, gc=False):
    pool: int
    id: str
    name: str | None = None


class Trash(msgspec.Struct, frozen=True, gc=False):
    source: str = "unknown"
    deleted: int = 0
    expires: int = 0
    removing: bool = False

    @property
    def kept_until(self) -> int:
        """0 if nobody has asked to keep it. `rbd` reads its clock twice, so the span is inexact."""
        span = self.expires - self.deleted
        return 0 if span <= 0 or abs(span - DEFAULT_DEFERMENT) < 60 else self.expires


class Image(msgspec.Struct, frozen=True, gc=False):
    pool: int
    namespace: str
    id: str
    """Empty for format 1."""
    name: str
    error: str | None = None
    size: int | None = None
    order: int | None = None
    used: int | None = None
    features: tuple[str, ...] = ()
    data_pool: int | None = None
    created: int = 0
    opened: int = 0
    modified: int = 0
    """When librbd last wrote data, to within a minute."""
    parent: Parent | None = None
    snapshots: tuple[Snapshot, ...] = ()
    locks: tuple[RbdLock, ...] = ()
    metadata: dict[str, str] = {}
    mirroring: RbdMirroring | None = None
    migration: str | None = None
    trash: Trash | None = None
    csi: tuple[str, str] | None = None
    """The name under which Kubernetes has asked for it, and its Kubernetes namespace."""
    csi_snapshot: bool = False
    """ceph-csi has made it for a snapshot."""
    group: Group | None = None
    encrypted_clone: bool | None = None
    """None: it is no clone, its first object is its parent's, or the agent may not read data."""

    @property
    def is_clone(self) -> bool:
        return self.parent is not None and not self.parent.only_snapshots

    @property
    def key(self) -> str:
        """As the agent's `Entry.key`."""
        return f"{self.pool}/{self.namespace}/{self.id or '@' + self.name}"

    @property
    def parent_key(self) -> str | None:
        if self.parent is None:
            return None
        pool, namespace, image_id, *_ = msgspec.structs.astuple(self.parent)
        return f"{pool}/{self.namespace if namespace is None else namespace}/{image_id}"

    @property
    def unfinished_rollback(self) -> str | None:
        """The name of the snapshot."""
        image_id, _, snapshot = self.metadata.get(ROLLING_BACK, "").partition("@")
        return snapshot if snapshot and image_id == self.id else None

    def snapshot(self, id_or_name: int | str) -> Snapshot | None:
        return next((each for each in self.snapshots if id_or_name in (each.id, each.name)), None)


class Namespace(msgspec.Struct, frozen=True):
    pool: int
    name: str
    mirroring: str | None = None
    problem: RbdProblem | None = None


class Changes(msgspec.Struct):
    """The reply of `ceph.rbd_images`."""

    token: str
    since: str | None
    """None: `changed` has all images."""
    namespaces: list[Namespace]
    changed: bytes
    removed: list[str]
    unread: list[str]
