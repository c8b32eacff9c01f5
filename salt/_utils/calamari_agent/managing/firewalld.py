"""Where firewalld runs, its default zone lets the ports of our daemons pass."""

from __future__ import annotations

import json
import shutil

from .. import programs
from . import blocked_ports, files, tools
from .host import Host
from .site import Site, all_daemons

Opened = dict[str, list[str]]
"""By `ZONE PORTS`, what we have opened, each with the host's own rules for a part of that range:
firewalld merges them with ours, so they are restored when ours is closed."""


def update(host: Host) -> None:
    """Open what daemons need, and close what we have opened and none needs. Raises AgentError."""
    if not shutil.which("firewall-cmd") or programs.run(["firewall-cmd", "--state"])["status"]:
        return
    with host.alone("firewall"):
        zone, opened = _ask("--get-default-zone")[0], _recall(host)
        sites = [Site(host, daemon) for daemon in all_daemons(host)]
        wanted = {f"{zone} {ports}" for site in sites for ports in site.firewall_ports}
        for key in sorted(opened.keys() - wanted):
            _change("remove", *key.split())
            for ports in opened.pop(key):
                _change("add", key.split()[0], ports)
            _remember(host, opened)
        there = _ask("--permanent", f"--zone={zone}", "--list-ports")
        for key in sorted(wanted):
            ports = key.split()[1]
            if not any(blocked_ports.covers(rule, ports) for rule in there):
                opened.setdefault(
                    key, [rule for rule in there if blocked_ports.overlaps(rule, ports)]
                )
                _remember(host, opened)
                _change("add", zone, ports)
    blocked_ports.outdate(host)


def _change(verb: str, zone: str, ports: str) -> None:
    """Now and for good, without a reload: that would drop the administrator's temporary rules."""
    for when in ((), ("--permanent",)):
        _ask(*when, f"--zone={zone}", f"--{verb}-port={ports}")


def _ask(*words: str) -> list[str]:
    return tools.run("firewall-cmd", *words).split()


def _recall(host: Host) -> Opened:
    try:
        return dict(json.loads((host.places.home / "firewalld.json").read_text()))
    except FileNotFoundError:
        return {}


def _remember(host: Host, opened: Opened) -> None:
    files.write(host.places.home / "firewalld.json", json.dumps(opened))
