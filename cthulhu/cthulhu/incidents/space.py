"""Why an OSD is full: its size and weight beside its peers', and the pools that have grown."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from pathlib import Path
from statistics import median

import gevent
import msgspec

from ..base.yielding import yielding
from ..cluster import replies
from ..cluster.reply_types import Always, Descriptive
from ..cluster.view import ClusterView
from ..metrics.names import component
from ..metrics.readings import StoreUnavailable, read_points
from .case import osds_in
from .evidence import Fill, Growth, Round

MAX_FULL_OSDS = 3
MAX_POOLS = 100
GROWTH_SPAN_SECONDS = 3600


class Usage(msgspec.Struct, gc=False):
    """A row of `osd df`."""

    id: int
    device_class: str = ""
    crush_weight: float = 0.0
    kb: int = 0
    kb_used: Always[int] = 0


class _OsdDf(msgspec.Struct):
    nodes: list[Descriptive[Usage]] = []


def collect(
    view: ClusterView, found: Round, before: Round | None, metrics: Path | None, timeout: float
) -> None:
    """Add the fill of the full OSDs and the growth of their pools. Raises what `ask` raises."""
    lines = found.checks.get("OSD_FULL") or found.checks.get("OSD_BACKFILLFULL", [])
    osds = osds_in(lines)[:MAX_FULL_OSDS]
    if not osds:
        return
    if before and before.growth and before.fills.keys() >= {*osds}:
        # A full pool no longer grows, so a later round would only lose sight of the growth
        found.growth = before.growth
    elif metrics:
        pools = {pool for osd in osds for pool in view.osd_map.pools_by_osd.get(osd, ())}
        arguments = metrics, view.fsid, sorted(pools)[:MAX_POOLS], int(found.when)
        found.growth = gevent.get_hub().threadpool.apply(growth_of, arguments)
    (reply,) = view.ask([("osd df", {})], timeout)
    found.fills = fills_of(osds, replies.read(reply or {}, _OsdDf, "osd df").nodes)


def fills_of(osds: Collection[int], rows: Collection[Usage]) -> dict[int, Fill]:
    """Compare each of these OSDs with the other OSDs of its device class."""
    weighted = [row for row in yielding(rows) if row.id >= 0 and row.kb and row.crush_weight]
    fills = {}
    for own in (row for row in weighted if row.id in osds):
        peers = [row for row in weighted if row.device_class == own.device_class and row is not own]
        if peers:
            fills[own.id] = Fill(
                share=own.kb_used / own.kb,
                peers_share=median(row.kb_used / row.kb for row in peers),
                relative_size=own.kb / median(row.kb for row in peers),
                relative_weight=own.crush_weight / median(row.crush_weight for row in peers),
            )
    return fills


def growth_of(metrics: Path, fsid: str, pools: Collection[int], now: int) -> dict[int, Growth]:
    """Read from the metrics store which of these pools have lately grown. It blocks its thread."""
    growth = {}
    for pool, points in since_lowest(metrics, fsid, pools, now, GROWTH_SPAN_SECONDS).items():
        since, least = points[0]
        until, stored = max(points, key=lambda point: point[1])
        if stored > least:
            growth[pool] = Growth(stored - least, until - since, stored)
    return growth


def since_lowest(
    metrics: Path, fsid: str, pools: Collection[int], now: int, span: int
) -> dict[int, list[tuple[int, float]]]:
    """Read the times and stored bytes of each pool, from its last minimum within the span on. It
    blocks its thread."""
    found = {}
    with suppress(StoreUnavailable):
        for pool in pools:
            name = f"ceph.cluster.{component(fsid)}.pool.{pool}.stored"
            if points := read_points(metrics, name, span, now):
                since, _ = min(reversed(points), key=lambda point: point[1])
                found[pool] = [point for point in points if point[0] >= since]
    return found
