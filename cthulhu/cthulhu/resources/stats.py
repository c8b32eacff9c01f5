"""How full the cluster is, in the original's four numbers."""

from __future__ import annotations

import msgspec

from calamari_api.resources.stats import StatsRow
from cthulhu.cluster.command_output import typed
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class _Total(msgspec.Struct):
    total_bytes: int
    total_avail_bytes: int
    total_used_bytes: int
    total_used_raw_bytes: int | None = None


class _Pool(msgspec.Struct):
    stats: dict[str, float]


class _Answer(msgspec.Struct):
    stats: _Total
    pools: list[_Pool]


class StatsResource(ClusterResource):
    name = "stats"
    maps = ()
    max_age = 5.0
    singleton = True

    def rows(self, view: ClusterView) -> StatsRow:
        found = typed(view.ask([("df", {})])[0], _Answer)
        total = found.stats
        used = total.total_used_raw_bytes
        return StatsRow(
            kb=total.total_bytes // 1024,
            kb_used=(total.total_used_bytes if used is None else used) // 1024,
            kb_avail=total.total_avail_bytes // 1024,
            num_objects=sum(int(pool.stats["objects"]) for pool in found.pools),
        )


RESOURCE = StatsResource()
