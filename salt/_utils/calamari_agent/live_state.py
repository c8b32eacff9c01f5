"""What the admission check needs to know of a cluster, read at one go (docs/dev/agent.md)."""

from __future__ import annotations

import errno
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from . import reply_shapes
from .mon_client import MonClient
from .own_commands import replying
from .protocol.checks import LIVE_STATE
from .protocol.pg_states import PG_STATES
from .protocol.problems import CommandError
from .reply_shapes import Omissible, checked, pg_id, pg_rows

NO_OSD = 0x7FFFFFFF
NOT_JOINABLE = 1
"""The flag of a file system after `fs fail`."""
Query = Callable[..., Any]
"""Runs a command, and returns its decoded output."""


def _pg_state(value: Any) -> str:
    """The shape of a PG's state. A new word might mean that the PG cannot spare a replica."""
    if not (isinstance(value, str) and PG_STATES.issuperset(value.split("+"))):
        raise ValueError(f"is not a known state of a PG ({value!r:.80})")
    return value


def _shard_osd(value: Any) -> int:
    """The shape of a shard, such as `3` or `3(1)`, which gives its OSD."""
    osd = str(value).partition("(")[0]
    if not osd.isdecimal():
        raise ValueError("is not a shard")
    return int(osd)


QUORUM = {
    "election_epoch": int,
    "quorum_age": Omissible(int),
    "quorum_names": [str],
    "monmap": {"mons": [{"name": str}]},
}
_MANAGERS = {"active_name": str, "standbys": [{"name": str}]}
_MDS = {"name": str, "laggy_since": Omissible(str)}
_RANKS = {"fs_name": str, "flags": int, "in": [int], "info": {str: {**_MDS, "rank": int}}}
_FILESYSTEMS = {"standbys": [_MDS], "filesystems": [{"mdsmap": _RANKS}]}
_BRIEF = {"pgid": pg_id, "state": _pg_state, "up": [int], "acting": [int]}
_FULL = {**_BRIEF, "reported_epoch": int, "avail_no_missing": [_shard_osd]}
_COUNTS = {"num_pg_by_state": [{"name": str, "num": int}]}
_OSD_MAP = {
    "osds": [{"osd": int, "up": bool, "up_from": int}],
    "pools": [{"pool": int, "pool_name": str, "size": int, "min_size": int, "pg_num": int}],
}
_STRETCHED_POOL = {
    "peering_crush_bucket_count": int,
    "peering_crush_bucket_barrier": int,
    "peering_crush_bucket_mandatory_member": int,
}
_STRETCHING = {
    "stretch_mode": {"stretch_bucket_count": int, "recovering_stretch_mode": int},
    "pools": [_STRETCHED_POOL],
}


def read(query: Query, osds: Sequence[int]) -> dict[str, Any]:
    """Quorum, managers and MDS daemons; with `osds` also their PGs. Raises CommandError."""
    storage = _storage(query, osds) if osds else {}
    mgr_map = reply_shapes.read(query, "mgr dump", _MANAGERS)
    fs_map = reply_shapes.read(query, "fs dump", _FILESYSTEMS)
    status = reply_shapes.read(query, "quorum_status", QUORUM)
    mgrs = [mgr_map["active_name"], *(standby["name"] for standby in mgr_map["standbys"])]
    return {
        "election_epoch": status["election_epoch"],
        "quorum_since": time.time() - status.get("quorum_age", 0),
        "quorum_age": status.get("quorum_age", 0),
        "mons": [mon["name"] for mon in status["monmap"]["mons"]],
        "quorum": status["quorum_names"],
        "mgrs": [name for name in mgrs if name],
        "mds_standbys": _responsive(fs_map["standbys"]),
        "mds_ranks": [rank for each in fs_map["filesystems"] for rank in _ranks(each["mdsmap"])],
        **storage,
    }


def _responsive(daemons: Iterable[Mapping[str, Any]]) -> list[str]:
    return [mds["name"] for mds in daemons if not mds.get("laggy_since")]


def _ranks(mds_map: Mapping[str, Any]) -> list[tuple[str, list[str]]]:
    """Each rank that is or should be served, with its MDS and its standby-replay daemon."""
    daemons = mds_map["info"].values()
    ranks = {mds["rank"] for mds in daemons}
    if not mds_map["flags"] & NOT_JOINABLE:
        ranks |= set(mds_map["in"])
    return [
        (mds_map["fs_name"], _responsive(mds for mds in daemons if mds["rank"] == rank))
        for rank in sorted(ranks)
    ]


def _storage(query: Query, osds: Sequence[int]) -> dict[str, Any]:
    """Only the full statistics have the epoch of their report. They are ten times the size of the
    brief ones, so they are read for the PGs of these OSDs alone."""
    reported = _reported(query)
    pgs = {}
    without_pgs = set()
    for osd in osds:
        rows = _pgs_of(query, osd)
        pgs.update({row["pgid"]: _pg(row, {*row["up"], *row["acting"]}) for row in rows})
        if not rows:
            without_pgs.add(osd)
    briefs = pg_rows("pg dump", query("pg dump", dumpcontents=["pgs_brief"]), [_BRIEF])
    reported = min(reported, _reported(query))  # a manager may have failed over meanwhile
    osd_map = _osd_map(query)  # last, so that it is not older than the statistics
    up = {osd["osd"]: osd["up_from"] for osd in osd_map["osds"] if osd["up"]}
    # The PGs of an OSD that has come up meanwhile have not been read
    unread = sum(bool(without_pgs & up.keys() & {*row["up"], *row["acting"]}) for row in briefs)
    sizes = {str(pool["pool"]): pool["size"] for pool in osd_map["pools"]}
    for row in briefs:
        size = sizes.get(row["pgid"].partition(".")[0], 0)
        if row["pgid"] not in pgs and sum(osd in up for osd in row["acting"]) < size:
            pgs[row["pgid"]] = _pg(row, ())
    return {
        "osds": list(osds),
        "up_from": {str(osd): epoch for osd, epoch in up.items()},
        "unknown_pgs": max(unread, sum(pool["pg_num"] for pool in osd_map["pools"]) - reported),
        "pools": {str(pool["pool"]): _limits(pool, osd_map) for pool in osd_map["pools"]},
        "pgs": list(pgs.values()),
    }


def _limits(pool: Mapping[str, Any], osd_map: Mapping[str, Any]) -> list[Any]:
    """Return what a PG of this pool needs to be active, as the server's `PoolLimits`."""
    mode = osd_map.get("stretch_mode", {})
    return [
        pool["pool_name"],
        pool["min_size"],
        pool.get("peering_crush_bucket_count", 0),
        pool.get("peering_crush_bucket_barrier", 0),
        pool.get("peering_crush_bucket_mandatory_member", NO_OSD),
        mode["stretch_bucket_count"] if mode.get("recovering_stretch_mode") else 0,
    ]


def _reported(query: Query) -> int:
    """The number of PGs of which the manager has statistics."""
    answer = reply_shapes.read(query, "pg stat", dict)
    if "num_pg_by_state" in answer:  # older releases do not wrap it
        answer = {"pg_summary": answer}
    states = checked("pg stat", answer, {"pg_summary": _COUNTS})["pg_summary"]["num_pg_by_state"]
    return sum(state["num"] for state in states if "unknown" not in state["name"])


def _pgs_of(query: Query, osd: int) -> list[dict[str, Any]]:
    try:
        answer = query("pg ls-by-osd", osd=osd)
    except CommandError as error:
        if error.code != errno.EAGAIN:  # "osd 2 is not up"
            raise
        return []
    if isinstance(answer, dict) and "pg_stats" not in answer:
        return []
    return pg_rows("pg ls-by-osd", answer, [_FULL])


def _osd_map(query: Query) -> dict[str, Any]:
    """Return `osd dump`. A release that has one of the fields of stretched pools has them all."""
    osd_map = reply_shapes.read(query, "osd dump", _OSD_MAP)
    pool_fields = {name for pool in osd_map["pools"] for name in pool}
    if "stretch_mode" in osd_map or pool_fields & _STRETCHED_POOL.keys():
        osd_map = checked("osd dump", osd_map, _STRETCHING)
    return dict(osd_map)


def _pg(row: Mapping[str, Any], mapped: Iterable[int]) -> list[Any]:
    """Return the PG's pool, whether it is active, the epoch of the report, its OSDs, those with all
    its objects, its up set if that differs from the acting one, and its id unless it is clean."""
    states, complete = row["state"].split("+"), set(row["acting"]) - {NO_OSD}
    if "degraded" in states and "avail_no_missing" in row:
        complete &= set(row["avail_no_missing"])
    target = set(row["up"]) - {NO_OSD}
    is_moving = bool(mapped) and target != set(row["acting"]) - {NO_OSD}
    return [
        int(row["pgid"].partition(".")[0]),
        "active" in states and "stale" not in states,
        row.get("reported_epoch"),
        sorted(set(mapped) - {NO_OSD}),
        sorted(complete),
        sorted(target) if is_moving else [],
        "" if "clean" in states and {"remapped", "stale"}.isdisjoint(states) else row["pgid"],
    ]


def _command(client: MonClient, arguments: Mapping[str, Any]) -> dict[str, Any]:
    return read(client.json, [int(osd) for osd in arguments["osds"]])


COMMANDS = {LIVE_STATE: replying(_command)}
