"""Pools: the rows come from the OSD map, the defaults from a mon's configuration."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import asdict

from calamari_api.resources.pool import PoolContents, PoolDeletion, PoolRow
from cthulhu.cluster.dependents import damaged_among
from cthulhu.cluster.osd_map import OsdMap, Pool
from cthulhu.cluster.pool_attributes import OPTIONS, PERMANENT, current, type_of
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound, NotReady
from cthulhu.rados.pools.changes import PoolRequestFactory
from cthulhu.rados.pools.deletion import contents_of
from cthulhu.rados.pools.settings import number
from cthulhu.rados.pools.sizes import default_rule, min_size
from cthulhu.resource import ClusterResource, Query
from cthulhu.storage.breakdown import contents
from cthulhu.storage.used_by.reply import with_findings


class PoolResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = PoolRequestFactory

    def rows(self, view: ClusterView) -> Sequence[PoolRow]:
        osd_map = view.osd_map
        return [_row(pool, osd_map) for pool in sorted(osd_map.pools, key=lambda pool: pool.id)]

    def detail(
        self, view: ClusterView, identifier: str, name: str, query: Query
    ) -> PoolContents | PoolDeletion:
        pool = view.osd_map.pool_by_id.get(self.parse_id(identifier))
        if pool and name == "deletion":
            users, found = with_findings(view, self.name, identifier, {**query, "fresh": ["True"]})
            # `users` lacks what the caller may not read, and the sentence counts that too
            held, _ = contents_of(view, pool, damaged_among(found, self.name))
            return PoolDeletion(**asdict(users), confirm=held.confirm)
        if pool is None or name != "contents":
            raise NotFound.of(self.name, identifier)
        return contents.with_breakdown(view, pool, query)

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
