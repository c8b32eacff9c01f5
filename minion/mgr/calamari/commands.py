"""`ceph calamari ...`: what each command takes, and how its answer reads."""

from __future__ import annotations

from typing import Any

COMMANDS = [
    {"cmd": "calamari status", "desc": "Show what Calamari does with this cluster", "perm": "r"},
    {
        # `ceph` repeats such a command until Ctrl-C, with or without --period
        "cmd": "calamari status watch",
        "desc": "The same again and again, every --period seconds",
        "perm": "r",
        "poll": "true",
    },
    {"cmd": "calamari hosts", "desc": "List the hosts that have a problem", "perm": "r"},
    {
        "cmd": "calamari login name=page,type=CephString,req=false",
        "desc": "Print an address that opens a page of Calamari, once",
        "perm": "rw",
    },
    {
        "cmd": "calamari connect",
        "desc": "Take address and token from -i (calamari-ctl mgr-module link)",
        "perm": "rw",
    },
]


def status(told: dict[str, Any]) -> str:
    rows = [
        ("Calamari", f"{told['version']} at {told['url']}"),
        ("Available", f"no: {told['trouble']}" if told["trouble"] else "yes"),
        ("Paused", "yes" if told["paused"] else "no"),
        ("Hosts", f"{told['hosts']}, {len(told['problems'])} with a problem"),
        *(("Working", line) for line in told["working"]),
        *(("Waiting", line) for line in told["waiting"]),
    ]
    return "".join(f"{name + ':':<11}{text}\n" for name, text in rows)


def hosts(problems: dict[str, list[str]]) -> str:
    lines = [f"{host}: {problem}" for host, found in problems.items() for problem in found]
    return "\n".join(lines) or "No host has a problem"
