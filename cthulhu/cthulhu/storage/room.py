"""The risk that a copy of data fills its pool, which blocks the writes of all its clients."""

from __future__ import annotations

from calamari_api.risks import CANNOT_CHECK, IO_BLOCKED, Risk

from ..cluster import space
from ..cluster.confirmation import rounded_size
from ..cluster.osd_map import Pool
from ..cluster.view import ClusterView
from ..errors import CalamariError


def risks_of_writing(view: ClusterView, pool: Pool, count: int) -> list[Risk]:
    """Return the risk if the pool cannot take `count` more bytes. It queries the cluster."""
    if count <= 0:
        return []
    try:
        room = _room_in(view, pool)
    except CalamariError as error:
        detail = f"It is not known whether pool {pool.name} has room for the data: {error.detail}"
        return [Risk.of(CANNOT_CHECK, detail, [f"room in pool {pool.name}"])]
    if room is None or count < room:
        return []
    detail = (
        f"This writes up to {rounded_size(count)}, and pool {pool.name} has room for "
        f"{rounded_size(room)}. Once it is full, none of its clients can write"
    )
    return [Risk.of(IO_BLOCKED, detail, [f"pool {pool.name}"])]


def _room_in(view: ClusterView, pool: Pool) -> int | None:
    """Return None for a new pool without a quota, of which the manager has no figures yet."""
    rooms = [it.stats.max_avail for it in space.read_df(view).pools if it.id == pool.id]
    rooms = [room for room in rooms if room]
    if pool.quota_max_bytes:
        used = space.read_quota_bytes(view).get(pool.id, 0)
        rooms.append(max(0, pool.quota_max_bytes - used))
    return min(rooms, default=None)
