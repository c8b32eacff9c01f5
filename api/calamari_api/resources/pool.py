"""Pools: the rows come from the OSD map, the defaults from a mon's configuration."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.breakdown import BreakdownRow, Measurement, RawRow
from calamari_api.common import AT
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
from calamari_api.formats import one_of
from calamari_api.inputs import (
    BLANK,
    MAX_INT32,
    UNSET,
    Bytes,
    Input,
    Int32,
    InvalidInput,
    Name,
    NewName,
    Unset,
    at_most,
    between,
)
from calamari_api.resources.used_by import UsedBy
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

NOT_SET = "unset"
"""The pool has no compression setting of its own, so the OSDs' configuration applies."""
KINDS = ("rbd_image", "filesystem", "subvolume", "rgw", "bucket", "nfs_export")
ROLES = ("data", "metadata", "trash", "index", "multipart", "log", "control", "configuration")
AUTOSCALE_MODES = ("on", "warn", "off")
COMPRESSION_ALGORITHMS = ("none", "lz4", "snappy", "zlib", "zstd", NOT_SET)
COMPRESSION_MODES = ("none", "passive", "aggressive", "force", NOT_SET)
TYPES = ("replicated", "erasure")


class PoolRow(msgspec.Struct):
    """A pool."""

    id: int | None
    name: str | None
    """Name of the pool"""
    type: Annotated[str, one_of(*TYPES)]
    """Whether the pool keeps replicas or erasure-coded chunks"""
    size: int
    """Number of replicas (replicated) or chunks (erasure)"""
    min_size: int
    """Fewest replicas or chunks with which I/O continues"""
    pg_num: int | None
    """Number of placement groups"""
    pgp_num: int | None
    crush_ruleset: int
    """Id of the CRUSH rule"""
    crush_rule: str | None
    """Name of the CRUSH rule, which may be limited to a device class"""
    crash_replay_interval: int
    """Seconds; 0 since Luminous"""
    hashpspool: bool
    """Hash the pool's id into the placement of its objects"""
    full: bool | None
    quota_max_objects: int
    """Maximum number of objects; 0 means no quota"""
    quota_max_bytes: int
    """Maximum number of bytes stored; 0 means no quota"""
    erasure_code_profile: str | None
    pg_autoscale_mode: str | None
    """on, warn or off; null before Nautilus"""
    target_size_ratio: float = 0.0
    """Share of the cluster that the autoscaler expects the pool to use; 0 means not set"""
    target_size_bytes: int = 0
    """Size that the autoscaler expects the pool to reach; 0 means not set"""
    pg_num_min: int = 0
    """Fewest placement groups that the autoscaler chooses; 0 means no limit"""
    pg_num_max: int = 0
    """Most placement groups that the autoscaler chooses; 0 means no limit"""
    applications: list[str] = []
    """Applications that use the pool, such as rbd, cephfs or rgw"""
    compression_mode: str = NOT_SET
    """When data is compressed; with `unset`, the OSDs' configuration applies"""
    compression_algorithm: str = NOT_SET
    """How data is compressed; with `unset`, the OSDs' configuration applies"""
    compression_required_ratio: float = 0.0
    """Largest ratio of compressed to original size at which data is stored compressed; 0 means not
    set"""
    allow_ec_overwrites: bool = False
    """Allow overwrites in an erasure-coded pool, as RBD and CephFS need. This cannot be undone"""
    allow_ec_optimizations: bool = False
    """Speed up small reads and writes in an erasure-coded pool, and reduce its padding. This needs
    Ceph 20, and cannot be undone"""
    fast_read: bool = False
    """Read all shards of an erasure-coded pool at once, and use the first that suffice"""
    bulk: bool = False
    """Expect the pool to be large, so that the autoscaler starts with many placement groups"""
    nodelete: bool = False
    """Prevent the deletion of the pool"""
    nopgchange: bool = False
    """Prevent changes to pg_num and pgp_num"""
    nosizechange: bool = False
    """Prevent changes to size and min_size"""
    noscrub: bool = False
    """Do not scrub the pool"""
    nodeep_scrub: bool = msgspec.field(name="nodeep-scrub", default=False)
    """Do not deep-scrub the pool"""


class PoolPart(msgspec.Struct):
    """Resources of one kind that store data in the pool."""

    kind: Annotated[str, one_of(*KINDS)]
    """rgw: the object gateway itself"""
    name: str | None = None
    """The images' namespace (`pool` or `pool/name`), the file system, the buckets' placement
    target, or the NFS cluster"""
    role: Annotated[str, one_of(*ROLES)] | None = None
    """What they store in this pool. Images with a data pool store only `metadata` in their own
    pool"""
    count: int | None = None
    """How many there are; null if that is unknown or they cannot be counted"""
    used_bytes: int | None = None
    """Bytes before replication, or null if unknown. A file system includes its subvolumes"""
    link: str | None = None
    """Where the API lists them, below `cluster/<fsid>/`"""
    state: Annotated[str, one_of("known", "incomplete", "unknown")] = "known"
    """incomplete: the figures may be too low or old; unknown: there may be some, or none"""
    message: str | None = None
    """Why it is not `known`"""


class PoolContents(msgspec.Struct):
    """What is stored in a pool. Data that programs store with librados is not recognised."""

    parts: list[PoolPart]
    hidden: list[str]
    """The kinds that were left out because the caller may not read them"""
    stored_bytes: int | None = None
    """`stored` of `ceph df`; null if Ceph has no figures for the pool now"""
    breakdown: list[BreakdownRow] = []
    """These do not overlap, and add up to `stored_bytes`"""
    raw: list[RawRow] = []
    """These add up to `bytes_used` of `ceph df`"""
    measurement: Measurement | None = None
    """The last one since the server was started"""
    message: str | None = None
    """Why the breakdown is missing or old"""
    is_reading: bool = False
    """These figures are old, and newer ones are being read. Call again in a few seconds"""


class PrintableInput(Input):
    """An input whose strings become names in the OSD map."""

    def check(self) -> None:
        for field, value in self.given().items():
            if not all(str(it).isprintable() for it in (value if type(value) is list else [value])):
                raise InvalidInput.of(field, "Must not contain control characters")


class PoolUpdate(AcceptsRisks, PrintableInput):
    name: Name | Unset = UNSET
    pg_num: Annotated[int, between(1, MAX_INT32)] | Unset = UNSET
    """Number of placement groups. Decreasing it needs Nautilus or later"""
    pgp_num: Annotated[int, between(1, MAX_INT32)] | Unset = UNSET
    """Number of placement groups used for placement. It follows pg_num automatically"""
    size: Annotated[int, between(1, 255)] | Unset = UNSET
    min_size: Annotated[int, at_most(255)] | Unset = UNSET
    """Fewest replicas or chunks with which I/O continues, at most size; 0 selects Ceph's default"""
    crash_replay_interval: Int32 | Unset = UNSET
    """This value is ignored, because Ceph has not had the setting since Luminous"""
    crush_ruleset: Int32 | Unset = UNSET
    crush_rule: Name | Unset = UNSET
    quota_max_objects: int | Unset = UNSET
    quota_max_bytes: Bytes | Unset = UNSET
    pg_autoscale_mode: Annotated[str, one_of(*AUTOSCALE_MODES)] | Unset = UNSET
    """With `on`, the autoscaler chooses pg_num. Setting pg_num without this field changes `on` to
    `warn`"""
    target_size_ratio: Annotated[float, between(0, None)] | Unset = UNSET
    target_size_bytes: Bytes | Unset = UNSET
    pg_num_min: Int32 | Unset = UNSET
    pg_num_max: Int32 | Unset = UNSET
    applications: Annotated[list[Annotated[Name, at_most(128)]], at_most(64)] | Unset = UNSET
    """All applications to enable, such as rbd, cephfs or rgw. Any others are disabled"""
    compression_mode: Annotated[str, one_of(*COMPRESSION_MODES)] | Unset = UNSET
    compression_algorithm: Annotated[str, one_of(*COMPRESSION_ALGORITHMS)] | Unset = UNSET
    compression_required_ratio: Annotated[float, between(0, 1)] | Unset = UNSET
    hashpspool: bool | Unset = UNSET
    allow_ec_overwrites: bool | Unset = UNSET
    allow_ec_optimizations: bool | Unset = UNSET
    fast_read: bool | Unset = UNSET
    bulk: bool | Unset = UNSET
    nodelete: bool | Unset = UNSET
    nopgchange: bool | Unset = UNSET
    nosizechange: bool | Unset = UNSET
    noscrub: bool | Unset = UNSET
    nodeep_scrub: bool | Unset = msgspec.field(name="nodeep-scrub", default=UNSET)

    def check(self) -> None:
        super().check()
        if self.pg_num and self.pgp_num and self.pgp_num > self.pg_num:
            raise InvalidInput.of("pgp_num", "Must be less than or equal to pg_num")


class PoolCreate(PoolUpdate, kw_only=True):
    name: NewName
    pg_num: Annotated[int, between(1, MAX_INT32)]
    type: Annotated[str, one_of(*TYPES)] = "replicated"
    erasure_code_profile: Annotated[Name, BLANK] | None = None
    """Profile of an erasure-coded pool; `default` if omitted"""

    def check(self) -> None:
        super().check()
        if self.type == "erasure" and self.size is not UNSET:
            message = "Not allowed for an erasure-coded pool, whose profile determines the size"
            raise InvalidInput.of("size", message)


class PoolDeletion(UsedBy, kw_only=True):
    """What uses a pool, read from the cluster for this call."""

    confirm: str | None
    """What `remove` needs as `confirm`; null: the pool is empty"""


class PoolRemove(AcceptsRisks):
    confirm: Annotated[str, at_most(2048)] | Unset = UNSET
    """Needed if the pool has objects: the sentence `confirm` of its `deletion`"""


RESOURCE = Resource(
    name="pool",
    scope=Scope.POOL,
    combines=(Scope.RBD, Scope.CEPHFS, Scope.NFS, Scope.S3, Scope.CEPHX),
    help="Pools of the cluster. With `?defaults` the list returns the default values of a new "
    "pool instead.",
    row=PoolRow,
    in_cluster=True,
    timeout=80,
    unmeasured=True,
    query=(
        AT,
        Parameter(
            "defaults", str, "Return the defaults of a new pool instead of the list", flag=True
        ),
    ),
    details={
        "contents": Detail("What is stored in the pool", PoolContents),
        "deletion": Detail("What deleting the pool would damage", PoolDeletion),
    },
    create=Operation("Create a pool", CREATE, WITH_KEY, PoolCreate),
    update=Operation("Change the pool's settings", UPDATE, WITH_KEY, PoolUpdate),
    delete=Operation("Delete the pool if it is empty", DELETE, WITH_KEY),
    commands={"remove": Operation("Delete the pool with its data", DELETE, WITH_KEY, PoolRemove)},
)
