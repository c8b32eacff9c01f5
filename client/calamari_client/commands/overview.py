"""The help of the whole program: its commands by task, with examples."""

from __future__ import annotations

import shutil
import textwrap
from collections.abc import Mapping
from typing import NamedTuple


class Task(NamedTuple):
    heading: str
    commands: str
    examples: tuple[str, ...] = ()


TASKS = (
    Task(
        "Get started",
        "serve demo login logout whoami connection connection-profile cluster",
        ("connection create --name prod --mon-host 10.0.0.1 --keyring calamari.keyring",),
    ),
    Task(
        "See what needs attention",
        "status fleet search health problems alert silence incident checkup finding event log crash difference request report",
        ("fleet --label site=berlin", "health --cluster prod --watch"),
    ),
    Task(
        "Plan capacity and move data",
        "df usage measurement full-ratio capacity failure-domain movement",
        ("capacity -o yaml",),
    ),
    Task(
        "Manage pools, OSDs and settings",
        "pool osd pg crush flag option mon mgr device",
        ("osd list --filter up=false", "flag set noout"),
    ),
    Task(
        "Provide storage",
        "rbd fs subvolume nfs s3 cephx used-by owners orphans",
        ("rbd create rbd/disk1 --size 10G",),
    ),
    Task("Prepare for the loss of a site", "recovery", ("recovery failover vms --dry-run",)),
    Task(
        "Deploy and maintain hosts",
        "server key host service daemon disk upgrade reservation reboot work work-pause orchestrator declared plan apply mgr-module",
        ("daemon restart osd.3",),
    ),
    Task("Write scripts", "api ceph run completion", ("ceph osd perf",)),
)
OTHERS = "Administer Calamari"
OPTIONS = {
    "--cluster CLUSTER": "The cluster's name, its fsid, or the start of its fsid",
    "-o json, -o yaml": "Print one document; --json and --format do the same",
    "-o csv": "Print a list for a spreadsheet",
    "-h, --help": "After a command, it shows that command's own options",
}
INDENT = 24


def overview(program: str, description: str, commands: Mapping[str, str], epilog: str) -> str:
    """`commands` has the help of each."""
    placed = {word for task in TASKS for word in task.commands.split()}
    others = Task(OTHERS, " ".join(word for word in commands if word not in placed))
    lines = [f"usage: {program} command ...", "", description]
    for task in (*TASKS, others):
        lines += ["", f"{task.heading}:"]
        lines += [
            _entry(word, commands[word]) for word in task.commands.split() if word in commands
        ]
        lines += [f"  $ {program} {example}" for example in task.examples]
    lines += ["", "Options of all commands:", *(_entry(*pair) for pair in OPTIONS.items()), ""]
    lines += ["Ceph's spellings work too, such as `osd pool ls` and `orch ps`."]
    lines += ["The manual is at /manual/ on the Calamari server.", epilog]
    return "\n".join(lines).rstrip() + "\n"


def _entry(word: str, text: str) -> str:
    width = max(60, shutil.get_terminal_size().columns - 1)
    first = f"    {word} ".ljust(INDENT)
    return textwrap.fill(text, width, initial_indent=first, subsequent_indent=" " * INDENT)
