"""Pools: the rows come from the OSD map, the defaults from a mon's configuration."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Annotated

import msgspec

from cthulhu.cluster.osd_map import OsdMap, Pool
from cthulhu.cluster.pool_attributes import OPTIONS, PERMANENT, UNSET, current, type_of
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound, NotReady
from cthulhu.formats import one_of
from cthulhu.rados.pools.changes import COMMANDS, PoolRequestFactory
from cthulhu.rados.pools.settings import number
from cthulhu.rados.pools.sizes import default_rule, min_size
from cthulhu.resource import ClusterResource, Query
from cthulhu.storage.usage.pool_contents import PoolContents as PoolContents
from cthulhu.storage.usage.pool_contents import contents_of
from cthulhu.storage.used_by.reply import UsedBy as UsedBy
from cthulhu.storage.used_by.reply import used_by


class PoolRow(msgspec.Struct):
    """A pool."""

    id: int | None
    name: str | None
    type: Annotated[str, one_of("replicated", "erasure")]
    size: int
    """Number of replicas (replicated) or chunks (erasure)"""
    min_size: int
    """Fewest replicas or chunks with which I/O continues"""
    pg_num: int | None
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
    """0: no quota"""
    quota_max_bytes: int
    """0: no quota"""
    erasure_code_profile: str | None
    pg_autoscale_mode: str | None
    """on, warn or off; null before Nautilus"""
    target_size_ratio: float = 0.0
    """Share of the cluster that the pool is expected to take, for the autoscaler; 0: unknown"""
    target_size_bytes: int = 0
    """Size that the pool is expected to reach, for the autoscaler; 0: unknown"""
    pg_num_min: int = 0
    """Fewest PGs the autoscaler chooses; 0: unset"""
    pg_num_max: int = 0
    """Most PGs the autoscaler chooses; 0: unset"""
    applications: list[str] = []
    """What uses the pool, such as rbd, cephfs or rgw"""
    compression_mode: str = UNSET
    """`unset`: as the OSDs are configured"""
    compression_algorithm: str = UNSET
    """`unset`: as the OSDs are configured"""
    compression_required_ratio: float = 0.0
    """Compressed size to original size above which chunks are stored as they are; 0: unset"""
    allow_ec_overwrites: bool = False
    """Allow overwrites in an erasure-coded pool (RBD and CephFS need them); cannot be undone"""
    allow_ec_optimizations: bool = False
    """Faster small reads and writes, and less padding, in an erasure-coded pool; needs Ceph 20,
    and cannot be undone"""
    fast_read: bool = False
    """An erasure-coded pool reads all shards at once and takes the first that suffice"""
    bulk: bool = False
    """Expected to be big: the autoscaler starts with many placement groups"""
    nodelete: bool = False
    """The pool cannot be deleted"""
    nopgchange: bool = False
    """pg_num and pgp_num cannot be changed"""
    nosizechange: bool = False
    """size and min_size cannot be changed"""
    noscrub: bool = False
    """No scrubbing of this pool"""
    nodeep_scrub: bool = msgspec.field(name="nodeep-scrub", default=False)
    """No deep scrubbing of this pool"""


class PoolResource(ClusterResource):
    name = "pool"
    maps = (SyncType.OSD_MAP,)
    factory = PoolRequestFactory
    commands = COMMANDS

    def rows(self, view: ClusterView) -> Sequence[PoolRow]:
        osd_map = view.osd_map
        return [_row(pool, osd_map) for pool in sorted(osd_map.pools, key=lambda pool: pool.id)]

    def detail(
        self, view: ClusterView, identifier: str, name: str, query: Query
    ) -> PoolContents | UsedBy:
        if name == "deletion":
            return used_by(view, self.name, identifier, {**query, "fresh": ["True"]})
        pool = view.osd_map.pool_by_id.get(self.parse_id(identifier))
        if pool is None or name != "contents":
            raise NotFound.of(self.name, identifier)
        return contents_of(view, pool, query)

    def template(self, view: ClusterView) -> PoolRow:
        """What a new pool gets unless the caller says otherwise (`?defaults`)."""
        rule = default_rule(view)
        if rule is None:
            raise NotReady("The cluster has no CRUSH rules")
        size = number(view, "osd_pool_default_size", 3)
        mode = view.config.get("osd_pool_default_pg_autoscale_mode")
        return PoolRow(
            id=None,
            name=None,
            type="replicated",
            size=size,
            min_size=min_size(view, None, size),
            pg_num=None,
            pgp_num=None,
            crush_ruleset=rule.rule_id,
            crush_rule=rule.rule_name,
            crash_replay_interval=0,
            hashpspool=True,
            full=None,
            quota_max_objects=0,
            quota_max_bytes=0,
            erasure_code_profile=None,
            pg_autoscale_mode=None if mode is None else str(mode),
        )


def _row(pool: Pool, osd_map: OsdMap) -> PoolRow:
    values = current(pool)
    flags = ("hashpspool", "bulk", "nodelete", "nopgchange", "nosizechange", "noscrub")
    rule = osd_map.rule_by_id.get(pool.rule_id)
    return PoolRow(
        id=pool.id,
        name=pool.name,
        type=type_of(pool),
        size=pool.size,
        min_size=pool.min_size,
        pg_num=pool.pg_num,
        pgp_num=pool.pgp_num,
        crush_ruleset=pool.rule_id,
        crush_rule=None if rule is None else rule.rule_name,
        crash_replay_interval=pool.crash_replay_interval,
        full="full" in pool.flags or "full_quota" in pool.flags,
        quota_max_objects=pool.quota_max_objects,
        quota_max_bytes=pool.quota_max_bytes,
        erasure_code_profile=pool.erasure_code_profile or None,
        pg_autoscale_mode=pool.pg_autoscale_mode,
        fast_read=pool.fast_read,
        nodeep_scrub=values["nodeep-scrub"],
        **{name: values[name] for name in (*OPTIONS, *flags, "applications", *PERMANENT)},
    )


RESOURCE = PoolResource()
