"""The cluster objects that the server mirrors (docs/dev/agent.md) and their versions.

Maps count up (`osd_map` 57); `health`, `pg_summary` and `config` have no number, so the MD5 of
their canonical JSON is the version. Big parts of an OSD map (11 MB at 10,000 OSDs) are never
decoded here: the monitors' JSON is spliced together as it came.
"""

from __future__ import annotations

import contextlib
import errno
import re
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from . import admin_socket, cluster_status
from .backfill_epochs import EncodedMap
from .connections import options
from .encoded_osd_map import UnknownLayout
from .mon_client import MonClient
from .programs import crush_text
from .protocol.maps import (
    BOOTS,
    CRUSH_VERSION,
    SyncObject,
    Version,
    compact,
    digest,
    epoch_of,
    health_of,
    mds_map_of,
    mon_map_of,
)
from .protocol.problems import CommandError, UnusableReply, refusal
from .protocol.secret_rule import hidden_config
from .reply_shapes import checked, decoded_json, pg_id, pg_rows, read

MAPS = ("osd_map", "mds_map", "mon_map", "mon_status", "quorum_status")
DIGESTS = ("pg_summary", "health", "config")
SYNC_TYPES = MAPS + DIGESTS
MAP_INTERVAL = 1.0
"""While OSDs fail or peer, the monitors commit a map about this often, in seconds."""
BIG_DUMP = 200_000
"""Bytes of an `osd dump` of about 250 OSDs. From there on, the monitors are spared what can be derived."""

# Options that differ from monitor to monitor by nature; they are shown, but not in the version,
# which would otherwise change whenever another host reports.
_OWN_OPTIONS = re.compile(
    r"^(name|host|keyring|fsid|setuser.*|osd_journal|mon_auth_allow_insecure_key)$"
    r"|(_addr|_addrs|_file|_data|_dir|_path|_socket|_location|_file_template)$|^log_"
)

_BRIEF = re.compile(r'pgid":"(\d+)\.\w+","state":"([^"]*)","up":\[[^]]*\],"acting":\[([\d,]*)\]')
_BRIEFS = [{"pgid": pg_id, "state": str, "acting": [int]}]
_ELECTION = {"election_epoch": int}
_LEADER = {"quorum_leader_name": str, "monmap": {"mons": [{"name": str, "rank": int}]}}


# -- versions ----------------------------------------------------------------------------------


def versions_of(status: Any) -> dict[str, Version]:
    """The map epochs in a `status`, but for odd ones: one query of 0.3 ms returns them all."""
    if not isinstance(status, dict):
        return {}
    return cluster_status.epochs_in(cluster_status.cleaned(status))[0]


def manager_available(status: Mapping[str, Any]) -> bool:
    """Whether a cleaned `status` may have a manager; without one, PG queries hang."""
    return bool(status.get("mgrmap", {}).get("available", True))


# -- objects -----------------------------------------------------------------------------------


class OsdMapFollower:
    """Fetches one epoch of the OSD map after the other, at the least cost for the monitors."""

    def __init__(self, client: MonClient) -> None:
        self._client = client
        self._parts: dict[str, bytes] = {}
        self._last: tuple[EncodedMap, bytes] | None = None
        """The last map in both forms, if it is big."""

    def fetch(self) -> SyncObject:
        """Return what `osd_map` would, but with the scores of `read_balance` of the last dump."""
        last, self._last = self._last, None
        with contextlib.suppress(UnknownLayout):
            if last and (encoded := self._encoded()) and (raw := encoded.applied(*last)):
                self._last = encoded, raw
                return SyncObject("osd_map", encoded.epoch, raw)
        fetched = osd_map(self._client, self._parts)
        with contextlib.suppress(UnknownLayout):
            is_big = fetched.raw.find(b',"tree":') >= BIG_DUMP
            encoded = self._encoded(epoch=fetched.version) if is_big else None
            if encoded and encoded.is_shown_by(fetched.raw):
                self._last = encoded, fetched.raw
        return fetched

    def _encoded(self, **arguments: Version) -> EncodedMap | None:
        code, out, message = self._client.raw({"prefix": "osd getmap", **arguments})
        if code == -errno.ETIMEDOUT:
            raise CommandError.from_reply(code, message)
        return None if code else EncodedMap(out)


def osd_map(client: MonClient, parts: dict[str, bytes] | None = None) -> SyncObject:
    """`osd dump` with `tree`, `crush`, `crush_map_text` and `osd_metadata` added.

    The parts come from several commands, and are fetched again if the map changed meanwhile. After a
    slow fetch they are not, because the next one would be overtaken too, and would only load the
    monitor. Such parts can be newer than the dump until the next map.
    `parts` is the caller's cache: CRUSH parts are kept per `crush_version`, and OSD metadata until
    an OSD boots.
    """
    kept = parts if parts is not None else {}
    for _attempt in range(3):
        began = time.monotonic()
        dump = client.bytes("osd dump").strip()
        tree = client.bytes("osd tree").strip()
        boots = b",".join(BOOTS.findall(dump))
        if not boots or kept.get("boots") != boots:
            kept["metadata"] = client.bytes("osd metadata").strip()
            kept["boots"] = boots
        match = CRUSH_VERSION.search(dump)
        mark = match[1] if match else b""
        if not mark or kept.get("version") != mark:
            kept["crush"] = client.bytes("osd crush dump").strip()
            kept["text"] = compact(crush_text(client.bytes("osd getcrushmap"), client.tools))
            kept["version"] = mark
        epoch = epoch_of(dump, "osd dump")
        if time.monotonic() - began > MAP_INTERVAL:
            break
        if versions_of(client.json("status")).get("osd_map", epoch) == epoch:
            break
    added = b',"tree":%b,"crush":%b,"crush_map_text":%b,"osd_metadata":%b}' % (
        tree,
        kept["crush"],
        kept["text"],
        kept["metadata"],
    )
    return SyncObject("osd_map", epoch, dump[: dump.rindex(b"}")].rstrip() + added)


def mds_map(client: MonClient) -> SyncObject:
    """The map of file systems (`fs dump`; `mds dump` where Ceph has no file system map), with
    `mds_metadata` added: the map itself does not show on which host a daemon runs.
    """
    raw = client.first_known({"prefix": "fs dump"}, {"prefix": "mds dump"}).strip()
    try:
        metadata = client.bytes("mds metadata").strip() or b"[]"
    except CommandError:
        metadata = b"[]"
    return mds_map_of(raw, metadata)


def mon_map(client: MonClient) -> SyncObject:
    """`mon dump`."""
    return mon_map_of(client.bytes("mon dump").strip())


def quorum_status(client: MonClient) -> SyncObject:
    """`quorum_status`; its version is the election epoch."""
    data = read(client.json, "quorum_status", _ELECTION)
    return SyncObject("quorum_status", data["election_epoch"], compact(data))


def mon_status(client: MonClient, local: admin_socket.AdminSocket | None) -> SyncObject:
    """`mon_status` from the local monitor's admin socket, else from the leader. If the key may
    not ask the leader, `quorum_status` has the essentials."""
    data: Any = None
    if local is not None:
        with contextlib.suppress(admin_socket.AdminSocketError):
            data = admin_socket.ask(local.path, "mon_status")
    if data is None:
        data = _status_of_leader(client)
    data = checked("mon_status", data, _ELECTION)
    return SyncObject("mon_status", data["election_epoch"], compact(data))


def _status_of_leader(client: MonClient) -> Any:
    quorum = read(client.json, "quorum_status", _ELECTION | _LEADER)
    leader = quorum.pop("quorum_leader_name")
    ranks = {mon["name"]: mon["rank"] for mon in quorum["monmap"]["mons"]}
    if leader not in ranks:
        raise UnusableReply("quorum_status", "quorum_leader_name", "names no monitor")
    request = {"prefix": "mon_status", "format": "json"}
    code, out, _said = client.raw(request, target=["mon", leader])
    if code:
        return {"name": leader, "rank": ranks[leader], "state": "leader", **quorum}
    return decoded_json("mon_status", out)


def pg_summary(client: MonClient) -> SyncObject:
    """How many placement groups are in each state: in all, per pool, per OSD (acting)."""
    output = client.bytes("pg dump", dumpcontents=["pgs_brief"])
    text = output.decode(errors="replace")
    # Decoding 30,000 rows takes several times as long; it is for releases that write them otherwise
    found = _BRIEF.findall(text)
    # Each row is an object, one more encloses them, and nothing else is in their list
    is_regular = '[{"' in text and "}]" in text and text.count("},{") == len(found) - 1
    if is_regular and len(found) == text.count("{") - 1:
        data = _counted(found)
    else:
        data = summarize_pgs(pg_rows("pg dump", decoded_json("pg dump", output), _BRIEFS))
    return SyncObject("pg_summary", digest(data), compact(data))


def pg_summary_in_time(client: MonClient) -> SyncObject | None:
    """Like `pg_summary`; None on a timeout. The monitors list a dead or restarting manager as
    available for half a minute, and can serve all other objects meanwhile."""
    try:
        return pg_summary(client)
    except CommandError as error:
        if error.code != errno.ETIMEDOUT:
            raise
        return None


def summarize_pgs(rows: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Count the rows of `pg dump pgs_brief`. Ids become strings, as JSON keys must."""
    return _counted(
        [
            (row["pgid"].partition(".")[0], row["state"], ",".join(map(str, row["acting"])))
            for row in rows
        ]
    )


def _counted(rows: Sequence[tuple[str, str, str]]) -> dict[str, Any]:
    """Of (pool, state, acting OSDs with commas between them)."""
    acting: dict[tuple[str, str], list[str]] = defaultdict(list)
    for pool, state, osds in rows:
        acting[pool, state].append(osds)
    every: Counter[str] = Counter()
    by_pool: dict[str, dict[str, int]] = defaultdict(dict)
    by_state: dict[str, Counter[str]] = defaultdict(Counter)
    for (pool, state), groups in acting.items():
        every[state] += len(groups)
        by_pool[pool][state] = len(groups)
        by_state[state].update(",".join(groups).split(","))
    by_osd: dict[str, dict[str, int]] = defaultdict(dict)
    for state, counts in by_state.items():
        for osd, count in counts.items():
            by_osd[osd][state] = count
    return {
        "by_osd": {osd: states for osd, states in by_osd.items() if osd and int(osd) < 2**31 - 1},
        "by_pool": dict(by_pool),
        "all": dict(every),
    }


def health(client: MonClient) -> SyncObject:
    """`health detail` plus `overall_status`, whatever the release calls its fields."""
    return health_of(checked("health detail", client.json("health", detail="detail"), dict))


def config(client: MonClient, local: admin_socket.AdminSocket | None) -> SyncObject:
    """The options in force in this host's monitor (`config show` by its admin socket), or for a
    connection in any monitor.

    The version also counts what the configuration database holds (`config dump`), most of which
    no monitor uses. Raises AgentError (`no_local_monitor`, `admin_socket_failed`), CommandError.
    """
    is_remote = client.settings.connections is not None
    data = options.of_a_monitor(client) if is_remote else _ask_local(local, "config show")
    shared = {key: value for key, value in data.items() if not _OWN_OPTIONS.search(key)}
    version = digest([shared, client.json("config dump")])
    return SyncObject("config", version, compact(hidden_config(data)))


def config_help(client: MonClient, local: admin_socket.AdminSocket | None) -> SyncObject:
    """The output of `config help` for all options, from the local monitor's admin socket.

    Over the network the monitors return one option at a time and log each query. Raises as
    `config`.
    """
    is_remote = client.settings.connections is not None
    data = (
        options.descriptions(client) if is_remote else _ask_local(local, "config help")["options"]
    )
    return SyncObject("config_help", digest(data), compact(data))


def _ask_local(local: admin_socket.AdminSocket | None, prefix: str) -> Any:
    if local is None:
        raise refusal(
            "no_local_monitor",
            "No monitor's admin socket on this host: its options cannot be read here",
            "Query a host that runs a monitor, or set calamari: run_dir: of the minion",
            errno.EIO,
        )
    try:
        return checked(prefix, admin_socket.ask(local.path, prefix), dict)
    except admin_socket.AdminSocketError as error:
        raise refusal(
            "admin_socket_failed", str(error), f"Is mon.{local.id} running?", errno.EIO
        ) from error


def get(client: MonClient, sync_type: str, local: admin_socket.AdminSocket | None) -> SyncObject:
    """Fetch one object. Raises AgentError (`unknown_sync_type` and others), CommandError."""
    fetchers: dict[str, Callable[[], SyncObject]] = {
        "osd_map": lambda: osd_map(client),
        "mds_map": lambda: mds_map(client),
        "mon_map": lambda: mon_map(client),
        "mon_status": lambda: mon_status(client, local),
        "quorum_status": lambda: quorum_status(client),
        "pg_summary": lambda: pg_summary(client),
        "health": lambda: health(client),
        "config": lambda: config(client, local),
        "config_help": lambda: config_help(client, local),
    }
    if sync_type in fetchers:
        return fetchers[sync_type]()
    raise refusal(
        "unknown_sync_type",
        f"There is no cluster object {sync_type!r}",
        "Use one of: " + ", ".join(SYNC_TYPES),
        errno.EIO,
    )
