"""The daemons that Ceph's maps show now, with their hosts. Any key may read that."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from .mon_client import MonClient
from .own_commands import Arguments, replying
from .protocol.checks import MAPPED_DAEMONS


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
    }


def _gateways(client: MonClient) -> Iterator[list[Any]]:
    """The service map keeps a gateway for a minute after its end, beside its successor."""
    listed = client.json("service dump")["services"].get("rgw", {}).get("daemons", {})
    entries = sorted((e for e in listed.values() if isinstance(e, dict)), key=lambda e: e["gid"])
    newest = {(e["metadata"].get("id", ""), e["metadata"].get("hostname", "")): e for e in entries}
    for (name, host), entry in newest.items():
        # Rook gives all gateways of a store the same id
        own = name if host.partition(".")[0] in name.split(".") else f"{name}.{host}"
        yield [f"rgw.{own}", host, entry["gid"], f"rgw.{entry['metadata'].get('zone_name', '')}"]


COMMANDS = {MAPPED_DAEMONS: replying(read)}
