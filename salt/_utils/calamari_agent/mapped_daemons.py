"""The daemons that Ceph's maps show now, with their hosts. Any key may read that."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from .mon_client import MonClient
from .own_commands import Arguments, replying
from .protocol.checks import MAPPED_DAEMONS

BEACON_GRACE_SECONDS = 15.0
"""A gateway reports to the manager every 5 s."""


def read(client: MonClient, _: Arguments) -> dict[str, Any]:
    """Without OSDs, which the server has in its OSD map. Each daemon is its name, its host, a number
    that changes when it restarts, and its service. Raises CommandError."""
    quorum, managers, systems = map(client.json, ("quorum_status", "mgr dump", "fs dump"))
    active = {"name": managers["active_name"], "gid": managers["active_gid"]}
    ranks = [mds for each in systems["filesystems"] for mds in each["mdsmap"]["info"].values()]
    running = {
        "mon": [{"name": name, "gid": 0} for name in quorum["quorum_names"]],
        "mgr": [mgr for mgr in (active, *managers["standbys"]) if mgr["name"]],
        "mds": [mds for mds in (*ranks, *systems["standbys"]) if not mds.get("laggy_since")],
    }
    daemons = []
    for kind, entries in running.items():
        metadata = client.json(f"{kind} metadata") if entries else ()
        hosts = {each.get("name"): each.get("hostname", "") for each in metadata}
        daemons += [
            [f"{kind}.{e['name']}", hosts.get(e["name"], ""), e["gid"], ""] for e in entries
        ]
    return {
        "daemons": [*daemons, *(_gateways(client) if managers["available"] else ())],
        "monitors": [f"mon.{mon['name']}" for mon in quorum["monmap"]["mons"]],
        "active_manager": f"mgr.{active['name']}" if managers["available"] else "",
        "osd_epoch": client.json("osd stat").get("epoch"),
    }


def _gateways(client: MonClient) -> Iterator[list[Any]]:
    listed = client.json("service dump")["services"].get("rgw", {}).get("daemons", {})
    groups: dict[tuple[str, str], list[tuple[str, Any]]] = {}
    for key, entry in listed.items():
        if isinstance(entry, dict):
            place = entry["metadata"].get("id", ""), entry["metadata"].get("hostname", "")
            groups.setdefault(place, []).append((key, entry))
    has_twins = any(len(group) > 1 for group in groups.values())
    statuses = client.json("service status").get("rgw", {}) if has_twins else {}
    for (name, host), group in groups.items():
        # Rook gives all gateways of a store the same id
        own = name if host.partition(".")[0] in name.split(".") else f"{name}.{host}"
        for number, entry in enumerate(_alive(group, statuses), 1):
            suffix = f".{number}" if number > 1 else ""
            service = f"rgw.{entry['metadata'].get('zone_name', '')}"
            yield [f"rgw.{own}{suffix}", host, entry["gid"], service]


def _alive(group: list[tuple[str, Any]], statuses: dict[str, Any]) -> list[Any]:
    """Return which gateways with one id and host still run, the oldest first.

    The service map keeps a gateway for a minute after its end, beside its successor. So an older
    one counts only if it has reported since the newest has started, and about as lately.
    """
    *older, (newest_key, newest) = sorted(group, key=lambda pair: pair[1]["gid"])
    beacons = {key: _seconds(statuses.get(key, {}).get("last_beacon")) for key, _ in group}
    limit = max(_seconds(newest.get("start_stamp")), beacons[newest_key] - BEACON_GRACE_SECONDS)
    return [*(entry for key, entry in older if beacons[key] > limit), newest]


def _seconds(stamp: str | None) -> float:
    try:
        return datetime.strptime(stamp or "", "%Y-%m-%dT%H:%M:%S.%f%z").timestamp()
    except ValueError:
        return 0.0


COMMANDS = {MAPPED_DAEMONS: replying(read)}
