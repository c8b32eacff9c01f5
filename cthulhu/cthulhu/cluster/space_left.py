"""Judges what limits the space of a cluster. These functions are pure; `space_watch` feeds them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from calamari_api.resources.df import DfPoolRow, DfRow
from calamari_api.space_left import (
    FULL,
    NEARFULL,
    QUOTA,
    FilledOsd,
    SpaceLeft,
    SpaceLimit,
    TightQuota,
)
from calamari_api.verdict import Verdict

from ..metrics.growth import DAY, Trend, days_until_osd
from .osd_map import OsdMap
from .space import OsdSpace, has_reached_quota

URGENT_DAYS, SOON_DAYS = 7, 30
NEAR_QUOTA = 0.9
"""As in the default alert rules."""
ALL_CLASSES = ""
_REACHED = {
    FULL: "{} is full, so its pools refuse writes",
    QUOTA: "The pool {} has reached its quota",
    NEARFULL: "{} is nearfull",
}
_COMING = {
    FULL: "{} will be full",
    QUOTA: "The pool {} will reach its quota",
    NEARFULL: "{} will be nearfull",
}


class Share(NamedTuple):
    """An OSD's part in the growth of all pools, from the analysis of the placement."""

    rate: float
    """The bytes that it gets for each byte that clients store."""
    used_after_moves: int | None = None
    """None if no PG moves to it or from it."""


@dataclass(frozen=True)
class Figures:
    """What is known beside the OSD map. Any of it may be missing."""

    df: DfRow | None = None
    osds: Sequence[OsdSpace] = ()
    shares: Mapping[int, Share] = field(default_factory=dict)
    trends: Mapping[str, Trend] = field(default_factory=dict)
    """By device class, and for ALL_CLASSES."""
    quota_days: Mapping[int, float] = field(default_factory=dict)
    """By pool id: the days until its quota is reached."""


def judge(osd_map: OsdMap, figures: Figures, doubt: str = "") -> SpaceLeft:
    """Return the space that is left. `doubt` says why the figures are missing or not current."""
    # Ceph blocks no pool for an OSD that is down or out, and writes nothing to it
    serving = {osd.id for osd in osd_map.osds if osd.up and osd.in_}
    osds = [osd for osd in figures.osds if osd.id in serving and osd.kb]
    by_class = _fullest_by_class(osd_map, osds)
    fullest = max(by_class, key=lambda osd: osd.fill, default=None)
    flagged = _flagged_limit(osd_map, fullest)
    reached = flagged if doubt else _worst(flagged, _limit_by_fill(osd_map, fullest))
    usable, pool = _usable(osd_map, figures, osds)
    if reached and reached.kind == FULL:
        usable, pool = 0, None
    near, full = (_first_osd(kind, osd_map, figures, osds, by_class) for kind in (NEARFULL, FULL))
    # Once one OSD is nearfull, the next one is no news
    coming = [it for it in (near, full, *_coming_quotas(osd_map, figures)) if it and it.days]
    trend = figures.trends.get(ALL_CLASSES)
    left = SpaceLeft(
        verdict=Verdict.ok(),
        stale=bool(doubt),
        usable_bytes=usable,
        estimated_from=pool,
        fullest_osd=fullest,
        fullest_by_class=by_class,
        quota=_tight_quota(osd_map, figures.df, fullest),
        reached=reached,
        next_limit=min(coming, key=lambda limit: limit.days, default=None),
        days_to_nearfull=near.days if near else None,
        days_to_full=full.days if full else None,
        bytes_per_day=round(trend.line.slope * DAY, 1) if trend and fullest else None,
        history_seconds=trend.seconds if trend else 0,
    )
    if not doubt:
        left.verdict = _verdict(left)
    elif reached:  # the OSD map is the monitors' own, so it is current without a manager
        left.verdict = _verdict_of_reached(reached)
    else:
        left.verdict = _verdict(left).outdated(doubt) if fullest else Verdict.unknown(doubt)
    return left


def _fullest_by_class(osd_map: OsdMap, osds: Sequence[OsdSpace]) -> list[FilledOsd]:
    last = {_class_of(osd_map, osd): osd for osd in sorted(osds, key=lambda it: (it.fill, -it.id))}
    return [FilledOsd(osd.id, name, round(osd.fill, 5)) for name, osd in sorted(last.items())]


def _class_of(osd_map: OsdMap, osd: OsdSpace) -> str:
    node = osd_map.osd_node_by_id.get(osd.id)
    return node.device_class if node else ""


def _worst(*limits: SpaceLimit | None) -> SpaceLimit | None:
    return min(filter(None, limits), key=lambda it: [*_REACHED].index(it.kind), default=None)


def _flagged_limit(osd_map: OsdMap, fullest: FilledOsd | None) -> SpaceLimit | None:
    """Return the worst limit that the OSD map records. Clients obey that, whatever the fill is."""
    flagged = [osd for osd in osd_map.osds if osd.up and osd.in_]
    flagged.sort(key=lambda osd: fullest is None or osd.id != fullest.id)
    kinds = {"full": FULL, "backfillfull": NEARFULL, "nearfull": NEARFULL}
    return _worst(
        *(
            SpaceLimit(kinds[state], f"osd.{osd.id}", 0.0)
            for osd in flagged
            for state in osd.state
            if state in kinds
        ),
        *(SpaceLimit(QUOTA, pool.name, 0.0) for pool in osd_map.pools if has_reached_quota(pool)),
    )


def _ratio(osd_map: OsdMap, kind: str) -> float:
    return osd_map.full_ratio if kind == FULL else osd_map.nearfull_ratio


def _limit_by_fill(osd_map: OsdMap, fullest: FilledOsd | None) -> SpaceLimit | None:
    """Return the ratio that the fullest OSD has passed. The OSD map follows some seconds later."""
    for kind in FULL, NEARFULL:
        if fullest and 0 < _ratio(osd_map, kind) <= fullest.fill:
            return SpaceLimit(kind, f"osd.{fullest.id}", 0.0)
    return None


def _usable(
    osd_map: OsdMap, figures: Figures, osds: Sequence[OsdSpace]
) -> tuple[int | None, str | None]:
    """Return the bytes that still fit, and the pool whose MAX AVAIL they are, if they are one's."""
    rooms = [
        _room(osd_map, osd, share) / share.rate
        for osd in osds
        if (share := figures.shares.get(osd.id))
    ]
    if rooms:
        return round(min(rooms)), None

    def importance(pool: DfPoolRow) -> tuple[bool, int, int]:
        is_of_clients = not pool.name.startswith(".") and pool.name != "device_health_metrics"
        return is_of_clients, pool.stats.stored, osd_map.pool_by_id[pool.id].pg_num

    main = max(_pools(osd_map, figures.df), key=importance, default=None)
    return (main.stats.max_avail, main.name) if main else (None, None)


def _room(osd_map: OsdMap, osd: OsdSpace, share: Share) -> float:
    """Return the bytes until an OSD is full, after the PGs that are moving have moved."""
    size, used = osd.kb * 1024, osd.kb_used * 1024.0
    if share.used_after_moves is not None:
        # Backfills stop at backfillfull_ratio, and clients can then still write
        used = min(share.used_after_moves, max(used, osd_map.backfillfull_ratio * size))
    return max(0.0, osd_map.full_ratio * size - used)


def _pools(osd_map: OsdMap, df: DfRow | None) -> list[DfPoolRow]:
    return [pool for pool in df.pools if pool.id in osd_map.pool_by_id] if df else []


def _first_osd(
    kind: str,
    osd_map: OsdMap,
    figures: Figures,
    osds: Sequence[OsdSpace],
    by_class: Sequence[FilledOsd],
) -> SpaceLimit | None:
    """Return the OSD that reaches a ratio first. Each device class grows at its own rate."""
    limits = []
    for fullest in by_class:
        name = fullest.device_class if fullest.device_class in figures.trends else ALL_CLASSES
        if trend := figures.trends.get(name):
            peers = (it for it in osds if name == ALL_CLASSES or _class_of(osd_map, it) == name)
            used = sum(osd.kb_used for osd in peers) * 1024
            days = days_until_osd(_ratio(osd_map, kind), fullest.fill, used, trend.line)
            if days is not None:
                limits.append(SpaceLimit(kind, f"osd.{fullest.id}", days))
    return min(limits, key=lambda limit: limit.days, default=None)


def _coming_quotas(osd_map: OsdMap, figures: Figures) -> Iterator[SpaceLimit]:
    for pool_id, days in figures.quota_days.items():
        pool = osd_map.pool_by_id.get(pool_id)
        if pool and (pool.quota_max_bytes or pool.quota_max_objects):
            yield SpaceLimit(QUOTA, pool.name, days)


def _tight_quota(osd_map: OsdMap, df: DfRow | None, fullest: FilledOsd | None) -> TightQuota | None:
    pool = max(_pools(osd_map, df), key=lambda it: it.quota_fill or 0.0, default=None)
    if pool is None or not pool.quota_fill:
        return None
    of_osds = fullest.fill / osd_map.full_ratio if fullest and osd_map.full_ratio else 1.0
    is_tight = pool.quota_fill >= min(of_osds, NEAR_QUOTA)
    return TightQuota(pool.name, pool.quota_fill, pool.available_bytes) if is_tight else None


def _verdict_of_reached(limit: SpaceLimit) -> Verdict:
    reason = _REACHED[limit.kind].format(limit.object)
    return Verdict.warning(reason) if limit.kind == NEARFULL else Verdict.error(reason)


def _verdict(left: SpaceLeft) -> Verdict:
    found = [_verdict_of_reached(left.reached)] if left.reached else []
    limit = left.next_limit
    # A few hours of metrics do not predict days. A quota's forecast has its own least history
    if limit and limit.days <= SOON_DAYS and (limit.kind == QUOTA or left.history_seconds >= DAY):
        reason = f"{_COMING[limit.kind].format(limit.object)} in {limit.days:g} days"
        found.append((Verdict.error if limit.days <= URGENT_DAYS else Verdict.warning)(reason))
    if left.quota and left.quota.fill >= NEAR_QUOTA:
        found.append(Verdict.warning(f"The pool {left.quota.pool} is near its quota"))
    if left.fullest_osd:
        found.append(Verdict.ok())
    return Verdict.worst(found, if_none="No OSD that is up and in has reported its usage")
