"""Settings in the maps: flags, ratios, and features that Ceph is removing."""

from __future__ import annotations

from collections.abc import Iterator

from calamari_api.scopes import Scope

from ...cluster.crush_spread import HOST
from ...cluster.osd_map import OsdMap
from ...errors import listed
from ...rados.flags.scopes import flags_in
from ...work.objects import flag_name
from ..check import DOCS, ERROR, INFO, WARNING, Fix, Found, check
from ..facts import NO_WORK, IntendedFlags, WorkUnderWay

EFFECTS = {
    "pause": "no client can read or write",
    "noup": "OSDs that start cannot join",
    "nodown": "clients wait for an OSD that has failed",
    "noout": "the data of an OSD that has failed is not recovered elsewhere",
    "noin": "new OSDs get no data",
    "nobackfill": "lost replicas are not backfilled",
    "norebalance": "data does not move to where it belongs",
    "norecover": "lost replicas are not recovered",
    "noscrub": "damaged data stays unnoticed",
    "nodeep-scrub": "damaged data stays unnoticed",
    "notieragent": "cache tiers are not flushed",
    "nosnaptrim": "deleted snapshots keep their space",
}
FAILSAFE = 0.97
"""An OSD refuses every write from this fill on, by default."""


@check(
    WARNING,
    "A flag is set without a reason or an end",
    "Flags are meant for maintenance. While one is set, Ceph does not fully protect the data.",
    f"{DOCS}rados/operations/health-checks/#osdmap-flags",
    Scope.OSD,
    guards=False,
)
def flag_left_on(
    osd_map: OsdMap, intended: IntendedFlags | None, work: WorkUnderWay | None
) -> Iterator[Found]:
    for flag in flags_in(osd_map, HOST):
        target = f"osd.{flag.target}" if flag.scope == "osd" else flag.target
        is_declared = flag_name(flag.flag, target) in (work or NO_WORK).flags
        if not is_declared and flag.id not in (intended.ids if intended else ()):
            effect = f", so {EFFECTS[flag.flag]}" if flag.flag in EFFECTS else ""
            yield Found(
                f"The flag {flag.label} is set{effect}",
                "Unset it, or set it again in Calamari with a reason or an end.",
                flag.id,
                Fix(f"Unset {flag.label}", "DELETE", f"flag/{flag.id}", None),
            )
    for pool in osd_map.pools:
        if names := sorted(pool.flags & {"noscrub", "nodeep-scrub"}):
            body = {name.replace("-", "_"): False for name in names}
            yield Found(
                f"The pool {pool.name} has {' and '.join(names)}, so {EFFECTS['noscrub']}",
                "Allow scrubs again.",
                f"pool-{pool.id}",
                Fix("Allow scrubs", "PATCH", f"pool/{pool.id}", body),
            )


@check(
    WARNING,
    "The full ratios leave no reserve",
    "A cluster that is full can be repaired only by raising these ratios for a while. An OSD whose "
    "disk is really full may never start again.",
    f"{DOCS}rados/configuration/mon-config-ref/#storage-capacity",
    Scope.OSD,
)
def full_ratios(osd_map: OsdMap) -> Iterator[Found]:
    ratios = osd_map.nearfull_ratio, osd_map.backfillfull_ratio, osd_map.full_ratio
    near, backfill, full = (round(it, 4) for it in ratios)
    if full >= FAILSAFE or backfill >= full or near >= full:
        yield Found(
            f"nearfull_ratio is {near}, backfillfull_ratio {backfill} and full_ratio {full}",
            "Go back to 0.85, 0.9 and 0.95 when no OSD is that full: `ceph osd set-nearfull-ratio`, "
            "`set-backfillfull-ratio` and `set-full-ratio`.",
            severity=ERROR if full > FAILSAFE else WARNING,
        )


@check(
    WARNING,
    "OSDs use FileStore",
    "Ceph 18 and later cannot start them, so the cluster cannot be upgraded.",
    f"{DOCS}releases/reef/",
    Scope.OSD,
)
def filestore(osd_map: OsdMap) -> Iterator[Found]:
    alive = {it.id for it in osd_map.osds if not it.destroyed}
    old = [it.id for it in osd_map.osd_metadata if it.osd_objectstore == "filestore"]
    if names := [f"osd.{it}" for it in old if it in alive]:
        yield Found(
            f"FileStore is used by {listed(names, 10)}", "Replace them with BlueStore OSDs."
        )


@check(
    INFO,
    "A pool has a cache tier",
    "Ceph has deprecated cache tiers since 18, and may remove them.",
    f"{DOCS}rados/operations/erasure-code/#erasure-coded-pools-and-cache-tiering",
    Scope.POOL,
)
def cache_tier(osd_map: OsdMap) -> Iterator[Found]:
    for pool in osd_map.pools:
        if base := osd_map.pool_by_id.get(pool.tier_of):
            evidence = f"The pool {pool.name} is a cache tier of {base.name}"
            yield Found(evidence, "Flush the tier and remove it.", f"pool-{pool.id}")
