"""RecoveryPlan: what a user has declared, and what must be known of it when a cluster is lost."""

from __future__ import annotations

from fnmatch import fnmatchcase

import msgspec

from calamari_api.resources.recovery_plan import WatchedCopy

from ..storage.rbd.specs import Spec, parse_namespace
from ..work.table import Stored

BLOCK = 4 << 20
"""A drill compares checksums of so many bytes."""


class Verified(msgspec.Struct, frozen=True):
    """What drills have found for one image."""

    image_ids: list[str]
    """Of both clusters. A resync makes a new image, for which nothing is proved."""
    at: float
    next_offset: int = 0
    """Where the next drill begins, if the image is larger than what was left of the budget."""
    differs_at: list[int] = []
    """The offsets of blocks."""
    compared_to: int = 0
    """Drills have compared all before this offset. Formats before 13 have only `next_offset`."""
    discarded_at: list[int] = []
    """The offsets of blocks that differ only where the primary has no data."""

    @property
    def compared_bytes(self) -> int:
        return max(self.compared_to, self.next_offset)


class RecoveryPlan(Stored, kw_only=True):
    """Its `fsid` is that of the primary cluster. Times are epoch seconds."""

    name: str
    secondary: str
    active: str
    cluster_names: dict[str, str]
    namespaces: list[str] = []
    excluded: list[str] = []
    directories: list[str] = []
    zones: list[str] = []
    target_age: int
    mirrors_new_images: bool = False
    drill_every: int | None = None
    drill_budget: int
    drill_began_at: float | None = None
    drilled_at: float | None = None
    """When a drill last compared something."""
    verified: dict[str, Verified] = {}
    """By global id."""
    not_mirrored: dict[str, list[str]] = {}
    """By fsid: the images without a copy, as last seen."""
    directory_copies: list[WatchedCopy] = []
    zone_copies: list[WatchedCopy] = []
    late_zones: list[str] = []
    """Those whose copy was too old when that could last be judged."""
    lost_at: dict[str, float] = {}
    """By the fsid of each cluster without contact: when it last reported. 0: not known."""
    data_pools: dict[str, list[str]] = {}
    """By fsid: the separate data pools of the images, as last seen."""
    client_caps: dict[str, dict[str, dict[str, str]]] = {}
    """By fsid and entity: the caps of the cephx users that can use the images, as last seen."""
    outdated_images: dict[str, tuple[str, str]] = {}
    """By global id: the fsid and the image id of the side that a failover has left behind."""

    @property
    def fsids(self) -> tuple[str, str]:
        return self.fsid, self.secondary

    @property
    def places(self) -> list[Spec]:
        return [parse_namespace(text) for text in self.namespaces]

    @property
    def pools(self) -> list[str]:
        return sorted({place.pool for place in self.places})

    def other(self, fsid: str) -> str:
        return self.secondary if fsid == self.fsid else self.fsid

    def excludes(self, spec: str) -> bool:
        return any(spec == text or fnmatchcase(spec, text) for text in self.excluded)
