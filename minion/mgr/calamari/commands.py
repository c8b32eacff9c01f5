"""`ceph calamari ...`: the commands and their plain-text output."""

from __future__ import annotations

from typing import Any

COMMANDS = [
    {"cmd": "calamari status", "desc": "Show Calamari's status for this cluster", "perm": "r"},
    {
        # `ceph` repeats such a command until Ctrl-C, with or without --period
        "cmd": "calamari status watch",
        "desc": "Repeat `calamari status` every --period seconds",
        "perm": "r",
        "poll": "true",
    },
    {"cmd": "calamari hosts", "desc": "List the hosts that have a problem", "perm": "r"},
    {
        "cmd": "calamari login name=page,type=CephString,req=false",
        "desc": "Print a single-use login URL for a page of Calamari",
        "perm": "rw",
    },
    {
        "cmd": "calamari connect",
        "desc": "Connect to Calamari: -i takes the output of `calamari-ctl mgr-module link`",
        "perm": "rw",
    },
]


def status(reply: dict[str, Any]) -> str:
    rows = [
        ("Calamari", f"{reply['version']} at {reply['url']}"),
        ("Available", f"no: {reply['trouble']}" if reply["trouble"] else "yes"),
        ("Paused", "yes" if reply["paused"] else "no"),
        ("Hosts", f"{reply['hosts']}, {len(reply['problems'])} with a problem"),
        *(("Working", line) for line in reply["working"]),
        *(("Waiting", line) for line in reply["waiting"]),
    ]
    return "".join(f"{name + ':':<11}{text}\n" for name, text in rows)


def hosts(problems: dict[str, list[str]]) -> str:
    lines = [f"{host}: {problem}" for host, found in problems.items() for problem in found]
    return "\n".join(lines) or "No host has a problem"
