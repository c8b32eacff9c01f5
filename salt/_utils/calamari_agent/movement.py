"""What the planner of data movement reads, and the writing of many upmaps at once."""

from __future__ import annotations

import contextlib
import errno
import re
import time
import zlib
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .mon_client import MonClient, connect
from .own_commands import Arguments, replying
from .protocol.maps import CRUSH_VERSION, compact
from .protocol.movement import TOGETHER, UPMAPS
from .protocol.problems import CommandError
from .reply_shapes import Descriptive, Omissible, checked, decoded_json, pg_id, read

THREADS, CONNECTIONS = 128, 12
"""A monitor answers when it has committed a change, about once a second, and commits all that has
arrived by then. Where a connection serves only one thread, each has its own."""
UPMAP_FEATURES = 1 << 21 | 1 << 57
"""Until Hammer, bit 21 meant something else. Bit 57 says that a client uses it in today's sense."""
NEW_MANAGER = "due to ceph-mgr restart"
"""In the status message of a manager to which not all OSDs have reported yet."""
_COLUMNS = ("PG", "STATE", "UP", "ACTING", "BYTES", "OBJECTS", "OMAP_BYTES*", "MISPLACED")
_SUMS = ("num_bytes", "num_objects", "num_omap_bytes", "num_objects_misplaced")
_OLD = re.compile(rb'"require_min_compat_client":\s*"([a-k]|unknown)')
_NODE = {"id": int, "kb": int, "kb_used": int, "device_class": Descriptive(str)}
_PERF = [{"id": int, "perf_stats": {"commit_latency_ns": int}}]
_RATES = [{"pool_id": int, "client_io_rate": {str: float}}]
_CLIENTS = {"client": Omissible([{"num": int, "release": str, "features": str}])}
_SESSION = {
    "con_type": str,
    "con_features_release": str,
    "con_features_hex": str,
    "entity_name": str,
    "socket_addr": {"addr": str},
}
_UPMAPS = {"pg_upmap_items": [{"pgid": pg_id, "mappings": [{"from": int, "to": int}]}]}


def placement(client: MonClient) -> dict[str, Any]:
    """Raises CommandError. PGs come before the usage, which then has at least their bytes."""
    code, table, message = client.raw({"prefix": "pg ls", "format": "plain"})
    if code:
        raise CommandError.from_reply(code, message)
    pools = read(client.json, "pg dump", {"pg_ready": Omissible(bool)}, dumpcontents=["pools"])
    pgs = {"pg_stats": list(pgs_in(table.decode())), "pool_stats": pools.get("pool_stats", [])}
    nodes = read(client.json, "osd df", {"nodes": [_NODE]})["nodes"]
    usage = [{name: node[name] for name in ("id", "kb", "kb_used")} for node in nodes]
    osd_map, crush = _maps(client)
    parts = {
        "osd_map": osd_map,
        "crush": crush,
        "pgs": compact(pgs),
        "usage": compact({"nodes": usage}),
    }
    return {name: zlib.compress(part, 1) for name, part in parts.items()} | {
        "pg_ready": False if NEW_MANAGER in message else pools.get("pg_ready"),
        "is_balancer_on": _is_balancer_on(client),
        "old_clients": _old_clients(client) if _OLD.search(osd_map) else [],
        "load": _load(client, nodes),
    }


def _load(client: MonClient, nodes: Sequence[Mapping[str, Any]]) -> bytes | None:
    """What the automatic pace follows. None if Ceph does not tell it."""
    examples = {n.get("device_class", ""): n["id"] for n in nodes if n.get("status") == "up"}
    try:
        perf = read(client.json, "osd perf", {"osdstats": {"osd_perf_infos": Omissible(_PERF)}})
        infos = perf["osdstats"].get("osd_perf_infos", [])
        pools = read(client.json, "osd pool stats", _RATES)
        rates = {pool["pool_id"]: pool["client_io_rate"] for pool in pools}
        load = {
            "commit_ms": {i["id"]: i["perf_stats"]["commit_latency_ns"] / 1e6 for i in infos},
            "operations": {
                pool: rate.get("read_op_per_sec", 0) + rate.get("write_op_per_sec", 0)
                for pool, rate in rates.items()
            },
            "writes": {pool: rate.get("write_op_per_sec", 0) for pool, rate in rates.items()},
            "max_backfills": {name: _max_backfills(client, osd) for name, osd in examples.items()},
        }
    except CommandError:
        return None
    return zlib.compress(compact(load), 1)


def _max_backfills(client: MonClient, osd: int) -> int:
    """The value in force, which mClock may have reset. Ceph's default if the OSD has not told it."""
    try:
        return int(client.bytes("config show", who=f"osd.{osd}", key="osd_max_backfills"))
    except (CommandError, ValueError):
        return 1


def _is_balancer_on(client: MonClient) -> bool:
    """A manager that is loading its modules refuses as one does whose balancer is disabled, so only
    the manager map proves that."""
    try:
        return bool(read(client.json, "balancer status", {"active": bool})["active"])
    except CommandError:
        modules = read(client.json, "mgr module ls", {"force_disabled_modules": Omissible([str])})
        if "balancer" in modules.get("force_disabled_modules", ()):
            return False
        raise


def pgs_in(table: str) -> Iterator[dict[str, Any]]:
    """The JSON of `pg ls` is 20 times as big as its table: a gigabyte for 300,000 PGs."""
    lines = table.splitlines()
    header = lines[0].split() if lines else list(_COLUMNS)
    if not {*_COLUMNS} <= {*header}:
        raise CommandError(errno.EPROTO, f"`pg ls` has unknown columns: {' '.join(header)}")
    columns = [header.index(name) for name in _COLUMNS]
    for line in lines[1:]:
        if line[:1].isdigit():
            cells = line.split()
            pgid, state, up, acting, *sums = (cells[column] for column in columns)
            yield {
                "pgid": pgid,
                "state": state,
                "up": _osds(up),
                "acting": _osds(acting),
                "acting_primary": int(acting.rpartition("p")[2]),
                "stat_sum": dict(zip(_SUMS, map(int, sums))),
            }


def _osds(cell: str) -> list[int]:
    """Of `[3,NONE,1]p3`."""
    return [
        int(it) if it.isdigit() else 2**31 - 1 for it in cell[1 : cell.index("]")].split(",") if it
    ]


def _maps(client: MonClient) -> tuple[bytes, bytes]:
    """Of one version of the CRUSH map."""
    before = client.bytes("osd dump")
    for _ in range(5):
        crush, after = client.bytes("osd crush dump"), client.bytes("osd dump")
        if CRUSH_VERSION.findall(before) == CRUSH_VERSION.findall(after):
            return after, crush
        before = after
    raise CommandError(errno.EAGAIN, "The CRUSH map keeps changing")


def _old_clients(client: MonClient) -> list[dict[str, Any]]:
    """By name and address if the key may ask the monitors for their sessions, else counted."""
    found = [
        (f"{group['num']} clients", group["release"], group["features"])
        for group in read(client.json, "features", _CLIENTS).get("client", ())
    ]
    with contextlib.suppress(CommandError):
        found = [
            (_name(session), session["con_features_release"], session["con_features_hex"])
            for mon in read(client.json, "quorum_status", {"quorum_names": [str]})["quorum_names"]
            for session in _sessions(client, mon)
            if session["con_type"] == "client"
        ]
    return [
        {"name": name, "release": release, "has_upmaps": knows_upmaps(bits)}
        for name, release, bits in found
        if release < "luminous" or release == "unknown"
    ]


def knows_upmaps(features: str) -> bool:
    """Of a client's features in hexadecimal."""
    return int(features, 16) & UPMAP_FEATURES == UPMAP_FEATURES


def _sessions(client: MonClient, mon: str) -> Any:
    code, out, message = client.raw({"prefix": "sessions", "format": "json"}, b"", ["mon", mon])
    if code:
        raise CommandError.from_reply(code, message)
    return checked("sessions", decoded_json("sessions", out), [_SESSION])


def _name(session: Mapping[str, Any]) -> str:
    return f"{session['entity_name']} at {session['socket_addr']['addr'].rpartition(':')[0]}"


def _upmaps(client: MonClient, arguments: Arguments) -> int:
    """Skips an entry that somebody has changed meanwhile, and all once they are outdated. The server
    reads each back, so only a refusal of all is an error."""
    live = {
        entry["pgid"]: [[pair["from"], pair["to"]] for pair in entry["mappings"]]
        for entry in read(client.json, "osd dump", _UPMAPS)["pg_upmap_items"]
    }
    commands = [
        ("osd pg-upmap-items", {"pgid": pgid, "id": [osd for pair in pairs for osd in pair]})
        if pairs
        else ("osd rm-pg-upmap-items", {"pgid": pgid})
        for pgid, (pairs, before) in arguments["entries"].items()
        if live.get(pgid, []) == [list(pair) for pair in before]
        and time.time() < arguments["until"]
    ]
    errors = _at_once(client, commands)
    if errors and len(errors) == len(commands) and errors[0].code in (errno.EACCES, errno.EPERM):
        raise errors[0]
    return len(commands) - len(errors)


def _together(client: MonClient, arguments: Arguments) -> None:
    if arguments["osds"]:
        _require_same_osds(client, arguments["osds"])
    if errors := _at_once(client, arguments["commands"]):
        raise errors[0]


def _require_same_osds(client: MonClient, expected: Mapping[str, str]) -> None:
    osds = read(client.json, "osd dump", {"osds": [{"osd": int, "uuid": str}]})["osds"]
    uuids = {str(osd["osd"]): osd["uuid"] for osd in osds}
    for osd, uuid in expected.items():
        if uuids.get(osd) != uuid:
            raise CommandError(errno.ESTALE, f"osd.{osd} has been removed or replaced")


def _at_once(client: MonClient, commands: Sequence[Sequence[Any]]) -> list[CommandError]:
    is_shared = client.serves_threads
    count = min(len(commands), THREADS if is_shared else CONNECTIONS)

    def send(first: int) -> list[CommandError]:
        errors = []
        with (
            contextlib.nullcontext(client)
            if is_shared
            else connect(client.settings, client.conf) as own
        ):
            for prefix, given in commands[first::count]:
                try:
                    own.bytes(prefix, **given)
                except CommandError as error:
                    errors.append(error)
                    if error.code == errno.ETIMEDOUT:
                        break
        return errors

    with ThreadPoolExecutor(max(1, count)) as threads:
        return [error for errors in threads.map(send, range(count)) for error in errors]


COMMANDS = {UPMAPS: replying(_upmaps), TOGETHER: replying(_together)}
