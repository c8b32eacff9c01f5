"""Open the ports of our daemons in firewalld's default zone, if firewalld is running."""

from __future__ import annotations

import json
import shutil

from .. import programs
from . import blocked_ports, files, tools
from .host import Host
from .site import Site, all_daemons

Opened = dict[str, list[str]]
"""The ports that we opened, as `ZONE PORTS`, each with the host's own overlapping rules: firewalld
merges those with ours, so they are restored when ours is closed."""


def update(host: Host) -> None:
    """Open the ports that daemons need, and close ours that none needs. Raises AgentError."""
    if not shutil.which("firewall-cmd") or programs.run(["firewall-cmd", "--state"])["status"]:
        return
    with host.lock("firewall"):
        zone, opened = _ask("--get-default-zone")[0], _recall(host)
        sites = [Site(host, daemon) for daemon in all_daemons(host)]
        desired = {f"{zone} {ports}" for site in sites for ports in site.firewall_ports}
        for key in sorted(opened.keys() - desired):
            _change("remove", *key.split())
            for ports in opened.pop(key):
                _change("add", key.split()[0], ports)
            _remember(host, opened)
        there = _ask("--permanent", f"--zone={zone}", "--list-ports")
        for key in sorted(desired):
            ports = key.split()[1]
            if not any(blocked_ports.covers(rule, ports) for rule in there):
                opened.setdefault(
                    key, [rule for rule in there if blocked_ports.overlaps(rule, ports)]
                )
                _remember(host, opened)
                _change("add", zone, ports)
    blocked_ports.outdate(host)


def _change(verb: str, zone: str, ports: str) -> None:
    """Runtime and permanent, without a reload, which would drop the administrator's runtime
    rules."""
    for when in ((), ("--permanent",)):
        _ask(*when, f"--zone={zone}", f"--{verb}-port={ports}")


def _ask(*args: str) -> list[str]:
    return tools.run("firewall-cmd", *args).split()


def _recall(host: Host) -> Opened:
    try:
        return dict(json.loads((host.places.home / "firewalld.json").read_text()))
    except FileNotFoundError:
        return {}


def _remember(host: Host, opened: Opened) -> None:
    files.write(host.places.home / "firewalld.json", json.dumps(opened))
