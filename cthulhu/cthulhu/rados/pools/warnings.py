"""Remarks about pool settings that do no harm, but raise a health warning."""

from __future__ import annotations

from calamari_api.resources.pool import PoolUpdate
from calamari_api.resources.preview import Warned

from ...cluster.osd_map import Pool
from ...cluster.view import ClusterView


def pool_warnings(view: ClusterView, changes: PoolUpdate, pool: Pool | None) -> list[Warned]:
    """For the attributes of a new pool, or the changes to `pool`."""
    found = []
    if pool is None and not changes.applications and view.osd_map.is_at_least("reef"):
        message = (
            "Ceph raises a health warning until the pool has an application: rbd, cephfs, rgw or"
            " your own"
        )
        found.append(Warned("applications", message))
    pg_num = changes.pg_num or 1
    if pg_num & (pg_num - 1):
        lower = 1 << (pg_num.bit_length() - 1)
        message = (
            f"{pg_num} is not a power of two: some placement groups get twice as much data as"
            f" others, and Ceph raises a health warning. Use {lower} or {2 * lower}"
        )
        found.append(Warned("pg_num", message))
    return found
