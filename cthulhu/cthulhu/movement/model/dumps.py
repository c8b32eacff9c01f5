"""The parts of Ceph's JSON that the model reads, beyond those that cthulhu's maps have."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import msgspec

from ...cluster.crush import Crush, CrushBucket
from ...cluster.osd_map import OsdMap
from ...cluster.reply_types import Descriptive

HOST = "host"


class Pair(msgspec.Struct, gc=False):
    source: int = msgspec.field(name="from")
    target: int = msgspec.field(name="to")


class UpmapItems(msgspec.Struct, gc=False):
    pgid: str
    mappings: list[Pair]


class Upmap(msgspec.Struct, gc=False):
    pgid: str
    osds: list[int]


class UpmapPrimary(msgspec.Struct, gc=False):
    pgid: str
    primary_osd: int


class OsdDump(OsdMap, kw_only=True):
    """`osd dump`."""

    pg_upmap: list[Upmap] = []
    pg_upmap_items: list[UpmapItems] = []
    pg_upmap_primaries: list[UpmapPrimary] = []

    def __post_init__(self) -> None:
        """A map that osdmaptool has created has no ratios."""
        if not self.full_ratio:
            self.nearfull_ratio, self.backfillfull_ratio, self.full_ratio = 0.85, 0.9, 0.95


class BucketArguments(msgspec.Struct):
    bucket_id: int
    weight_set: list[list[float]] = []
    """For each position of a replica, the weights of the bucket's items."""
    ids: list[int] = []


class CrushDump(Crush):
    """`osd crush dump`."""

    choose_args: dict[str, list[BucketArguments]] = {}
    """Weight sets by pool id; that of `crush-compat` has the id -1."""

    def weight_set_of(self, pool: int) -> str | None:
        keys = (str(pool), "-1", str(2**64 - 1))
        return next((key for key in keys if key in self.choose_args), None)

    def tunable(self, name: str, default: int) -> int:
        return int(self.tunables.get(name, default))

    def buckets_below(self, items: Iterable[int]) -> Iterator[CrushBucket]:
        """With these themselves, depth first."""
        for item in items:
            if bucket := self.bucket_by_id.get(item):
                yield bucket
                yield from self.buckets_below(each.id for each in bucket.items if each.id < 0)


class Sums(msgspec.Struct, gc=False):
    num_bytes: int
    num_objects: int = 1
    num_omap_bytes: int = 0
    num_objects_misplaced: int = 0


class PgStat(msgspec.Struct, gc=False):
    pgid: str
    state: str
    up: list[int]
    acting: list[int]
    stat_sum: Sums
    acting_primary: int = -1


class StoreStats(msgspec.Struct):
    allocated: int = 0
    data_stored: int = 0
    """Of all replicas, before compression and without the holes of sparse objects."""


class PoolStat(msgspec.Struct):
    poolid: int
    store_stats: StoreStats = msgspec.field(default_factory=StoreStats)


class PgDump(msgspec.Struct):
    """`pg dump`, which has its lists in `pg_map`, or `pg ls`."""

    pg_map: PgDump | None = None
    pg_stats: list[PgStat] = []
    pool_stats: list[PoolStat] = []


class OsdUsage(msgspec.Struct, gc=False):
    id: int
    kb: int = 0
    kb_used: int = 0


class OsdDf(msgspec.Struct):
    """`osd df`, or `osd df tree`."""

    nodes: list[OsdUsage]


class Load(msgspec.Struct):
    commit_ms: dict[int, float]
    """By OSD, the mean of its last seconds; 0 if that is below 1 ms, or it has committed nothing."""
    operations: dict[int, float]
    """Of clients in a second, by pool."""
    max_backfills: dict[str, int]
    """`osd_max_backfills` of one OSD of each device class."""
    writes: dict[int, float] = {}
    """The part of `operations` that writes. An older agent does not tell it."""


class Dumps(msgspec.Struct):
    osd_map: OsdDump
    crush: CrushDump
    pgs: PgDump
    usage: OsdDf


class LocationPart(msgspec.Struct):
    name: str = msgspec.field(name="val")


class Mon(msgspec.Struct):
    name: str
    public_addr: Descriptive[str] = ""
    crush_location: str | list[LocationPart] = ""
    """Ceph 16 has a text, and Ceph 20 a list."""


class MonMap(msgspec.Struct):
    mons: list[Mon]


class QuorumStatus(msgspec.Struct):
    """`quorum_status`."""

    quorum_names: list[str]
    monmap: MonMap
