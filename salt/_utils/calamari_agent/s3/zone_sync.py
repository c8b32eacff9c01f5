"""How far an RGW zone has read the logs of other zones, and how far those logs go.

It needs neither a gateway nor an RGW user. `radosgw-admin sync status` is not used: it prints only
text, and has to reach the gateways of the other site.
"""

from __future__ import annotations

import errno
import json
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments
from ..protocol.problems import CommandError
from ..rbd.program import query
from ..reply_shapes import checked
from . import data_markers, own_user, sync_exclusions
from .endpoints import SERVICE_MAP

METADATA, DATA = "metadata", "data"
DEFAULT_LOG_WINDOW_SECONDS = 30
MAX_EXCLUDED = 1000
_LOGS = {METADATA: "mdlog", DATA: "datalog"}
_SHARD_OPTIONS = {METADATA: "--rgw-md-log-max-shards", DATA: "--rgw-data-log-num-shards"}


def status(client: MonClient, arguments: Arguments) -> dict[str, Any]:
    """Return the zone's position in each log that it follows, if the zone is in this cluster."""
    name = arguments["zone"]
    if not _has_object(client, f"zone_names.{name}"):
        return {"exists": False}
    zone = _json(client, [f"--rgw-zone={name}"], "zone", "get")
    if not zone["realm_id"]:
        return {"feeds": []}
    realm = f"--realm-id={zone['realm_id']}"
    period = _json(client, [realm, f"--rgw-zone={name}"], "period", "get")
    members = {
        member["id"]: {**member, "group": group["name"]}
        for group in period["period_map"]["zonegroups"]
        for member in group["zones"]
    }
    own = members.get(zone["id"])
    if own is None:
        return {"feeds": []}
    feeds = []
    master = members.get(period["master_zone"], own)
    if master is not own:
        place = [realm, f"--rgw-zonegroup={own['group']}", f"--rgw-zone={name}"]
        feeds.append(_feed(METADATA, master, _metadata_position(client, place)))
    for source in members.values():
        is_followed = own["sync_from_all"] in (True, "true") or source["name"] in own["sync_from"]
        if source is not own and source["group"] == own["group"] and is_followed:
            position = data_markers.read(client, zone["log_pool"], source["id"])
            feeds.append(_feed(DATA, source, position))
    group = next(it for it in period["period_map"]["zonegroups"] if it["name"] == own["group"])
    return {
        "realm_id": zone["realm_id"],
        "feeds": feeds,
        "gateways": _count_gateways(client, name),
        "has_policy": bool(group.get("sync_policy", {}).get("groups")),
        **_exclusions(client, zone["domain_root"]),
    }


def _exclusions(client: MonClient, domain_root: str) -> dict[str, Any]:
    try:
        return {"excluded": sync_exclusions.excluded_buckets(client, domain_root)[:MAX_EXCLUDED]}
    except CommandError as error:  # the age of the zone can still be judged
        return {"why_no_buckets": error.message}


def heads(client: MonClient, arguments: Arguments) -> dict[str, Any]:
    """Return the last marker of each shard of a zone's log, if the zone is in this cluster."""
    source = arguments["source"]
    if not _has_object(client, f"zone_info.{source['id']}"):
        return {"exists": False}
    if not arguments["shards"]:
        return {"markers": []}
    place = _place_of_log(arguments)
    shards = _json(client, place, _LOGS[arguments["kind"]], "status")
    found: dict[str, Any] = {"markers": [shard["marker"] for shard in shards]}
    if arguments["kind"] == METADATA:
        found["period"] = _json(client, place, "period", "get")["id"]
    else:
        found["window"] = _log_window(client)
    return found


def pending(client: MonClient, arguments: Arguments) -> list[float]:
    """Return the time of the first entry `after` each `[shard, marker]`; 0 if there is none."""
    own_user.require_osd_caps(client)
    log = _LOGS[arguments["kind"]]
    times = []
    for shard, marker in arguments["after"]:
        options = [f"--shard-id={shard}", "--max-entries=1"]
        if marker:
            options.append(f"--marker={marker}")
        entries = _json(client, _place_of_log(arguments), log, "list", *options)
        times.append(_seconds(entries[0]["timestamp"]) if entries else 0.0)
    return times


def _place_of_log(arguments: Arguments) -> list[str]:
    """The gateways may have a number of shards that our own configuration lacks."""
    source = arguments["source"]
    return [
        f"--realm-id={arguments['realm_id']}",
        f"--rgw-zonegroup={source['group']}",
        f"--rgw-zone={source['name']}",
        f"{_SHARD_OPTIONS[arguments['kind']]}={arguments['shards']}",
    ]


def _feed(kind: str, source: Mapping[str, Any], position: Mapping[str, Any]) -> dict[str, Any]:
    named = {key: source[key] for key in ("id", "name", "group")}
    return {"kind": kind, "source": named, **position}


def _metadata_position(client: MonClient, place: Sequence[str]) -> Mapping[str, Any]:
    try:
        sync = _json(client, place, "metadata", "sync", "status")["sync_status"]
    except CommandError as error:
        if f"read_sync_status() returned ret=-{errno.ENOENT};" not in f"{error.message};":
            raise
        return data_markers.NEVER_BEGUN
    shards = [
        {
            "id": shard["key"],
            "is_incremental": shard["val"]["state"] == data_markers.INCREMENTAL,
            "marker": shard["val"]["marker"],
            "applied_at": _seconds(shard["val"]["timestamp"]),
        }
        for shard in sync["markers"]
    ]
    return {
        "state": sync["info"]["status"],
        "period": sync["info"]["period"],
        "shard_count": sync["info"]["num_shards"],
        "shards": shards,
    }


def _has_object(client: MonClient, name: str) -> bool:
    """Look into .rgw.root, because `radosgw-admin` may create a zone that is missing."""
    own_user.require_osd_caps(client)
    try:
        query(client, "rados", ["--pool=.rgw.root", "stat", name])
    except CommandError as error:
        if error.code != errno.ENOENT:
            raise
        return False
    return True


def _count_gateways(client: MonClient, zone: str) -> int | None:
    try:
        services = checked("service dump", client.json("service dump"), SERVICE_MAP)["services"]
    except CommandError:  # it needs a manager
        return None
    daemons = services.get("rgw", {}).get("daemons", {}).values()
    listed = [daemon for daemon in daemons if isinstance(daemon, dict)]
    return len([daemon for daemon in listed if daemon["metadata"].get("zone_name") == zone])


def _log_window(client: MonClient) -> int:
    """Return the longest `rgw_data_log_window` that the configuration database gives a daemon."""
    options = checked("config dump", client.json("config dump"), [{"name": str, "value": str}])
    values = [int(option["value"]) for option in options if option["name"] == "rgw_data_log_window"]
    return max([DEFAULT_LOG_WINDOW_SECONDS, *values])


def _seconds(text: str) -> float:
    """Convert one of Ceph's times, in which `0.000000` stands for none."""
    try:
        return datetime.strptime(text, "%Y-%m-%dT%H:%M:%S.%f%z").timestamp()
    except ValueError:
        return 0.0


def _json(client: MonClient, place: Sequence[str], *words: str) -> Any:
    # Without its cache it registers no watch, for which the gateways' writes would wait
    output = own_user.run_in_zone(client, [*place, "--rgw-cache-enabled=false"], *words)
    try:
        return json.loads(output)
    except ValueError:
        raise CommandError(errno.EIO, f"radosgw-admin {words[0]} did not print JSON") from None
