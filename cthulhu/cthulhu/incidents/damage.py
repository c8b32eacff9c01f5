"""Inconsistent PGs: which shards are damaged, and whether a repair is safe."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator

from calamari_api.resources.incident import DamagedPg, DamagedShard

from ..cluster.osd_map import ERASURE, OsdMap
from .case import Case
from .evidence import InconsistentObject, InconsistentPg, Shard

MOST_SHARDS = MOST_PGS = 20
_IN_LOG = re.compile(
    r"(?P<pg>\d+\.[0-9a-f]+)(?:s\d+)? shard (?P<osd>\d+)(?:\((?P<shard>\d+)\))?:? (?:soid )?"
    r"\d+:[0-9a-f]{8}:(?P<namespace>[^:]*):[^:]*:(?P<name>.*?):\w+ : (?P<error>.*)"
)


def from_log(pgid: str, lines: Iterable[str]) -> list[InconsistentObject]:
    """The log names only the shards that are damaged."""
    shards = defaultdict[str, dict[int, Shard]](dict)
    for it in filter(None, map(_IN_LOG.match, lines)):
        if it["pg"] == pgid:
            error = "read_error" if "read error" in it["error"] else it["error"][:200]
            name = "/".join(filter(None, (it["namespace"], it["name"])))
            number = int(it["shard"]) if it["shard"] else None
            shards[name][int(it["osd"])] = Shard(int(it["osd"]), number, [error])
    return [InconsistentObject(name, [], [*it.values()]) for name, it in shards.items()]


def damaged(case: Case) -> list[DamagedPg]:
    def row(entry: InconsistentObject, shard: Shard) -> DamagedShard:
        place = case.layout.places.get(shard.osd)
        host, disk = (place.host, place.disk or None) if place else (None, None)
        return DamagedShard(
            entry.name, shard.osd, shard.shard, shard.errors, host, disk, entry.image, entry.owner
        )

    return [
        DamagedPg(
            pgid,
            [row(it, shard) for it in pg.objects for shard in it.shards if shard.errors][
                :MOST_SHARDS
            ],
            *repair_verdict(case.layout.osd_map, pgid, pg),
        )
        for pgid, pg in case.now.inconsistent.items()
    ]


def merged(former: Iterable[DamagedPg], case: Case) -> list[DamagedPg]:
    """The shards stay on record when Ceph no longer lists them, but a verdict does not."""
    is_well = "PG_DAMAGED" not in case.now.checks
    verdict = "Ceph no longer reports it." if is_well else "It was not examined again."
    found = {it.id: DamagedPg(it.id, it.shards, None, verdict) for it in former}
    for it in damaged(case):
        it.shards = it.shards or (found[it.id].shards if it.id in found else [])
        found[it.id] = it
    return [*found.values()][-MOST_PGS:]


def bad_shards(pg: InconsistentPg) -> Iterator[tuple[str, Shard]]:
    return ((it.name, shard) for it in pg.objects for shard in it.shards if shard.errors)


def repair_verdict(osd_map: OsdMap, pgid: str, pg: InconsistentPg) -> tuple[bool | None, str]:
    """Return whether a repair is safe, or None, and why. It overwrites shards, so
    anything that is not known counts against it."""
    pool = osd_map.pool_by_id.get(int(pgid.partition(".")[0]))
    unknown = "It is not known whether a repair is safe"
    if pg.gap:
        return None, f"{unknown}, because Ceph's list of its objects cannot be read: {pg.gap}."
    if pool is None or not pg.objects:
        return None, f"{unknown}, because Ceph lists no object. Run a deep scrub of the PG."
    needed = 1
    if pool.type == ERASURE:
        profile = osd_map.erasure_code_profiles.get(pool.erasure_code_profile, {})
        # Other plugins cannot decode from any k shards
        is_plain = profile.get("plugin") in ("jerasure", "isa", "clay")
        needed = int(profile["k"]) if is_plain and "k" in profile else pool.size - 1
    for it in pg.objects:
        good = [shard for shard in it.shards if not shard.errors]
        if len(good) < needed:
            return False, (
                f"A repair is not safe: “{it.name}” has {len(good)} intact shards, and needs "
                f"{needed}. Keep its OSDs, and restore the object from a backup."
            )
        versions = {(each.size, each.data_digest, each.omap_digest) for each in good}
        is_unexplained = len(good) == len(it.shards) or any(
            "inconsistency" in error or error.startswith("attr_") for error in it.errors
        )
        if is_unexplained or (pool.type != ERASURE and len(versions) > 1):
            return False, (
                f"A repair is not safe: the shards of “{it.name}” differ, and no error shows which "
                "of them is right. A repair could overwrite the good one."
            )
    if pg.count > len(pg.objects):
        return None, f"{unknown}: only {len(pg.objects)} of {pg.count} objects were examined."
    return True, "A repair is safe: each damaged shard is known, and enough intact ones agree."
