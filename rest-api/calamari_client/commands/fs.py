"""The commands of `fs` (docs/file-storage.md)."""

from __future__ import annotations

import argparse
import re
from functools import partial
from typing import Any

from . import arguments as given
from .arguments import CONFIRM, SORT, argument, flag
from .output import Row, fields
from .parsers import AddCommand, Group
from .resource_command import add_subject, on

PERIODS = ("last", "hourly", "daily", "weekly", "monthly", "yearly")


def interval(text: str) -> dict[str, Any]:
    """In words, because Ceph's `1M` is a minute or a month, depending on the release."""
    if not (found := re.fullmatch("([0-9]{1,4})? ?(hour|day|week|month|year)s?", text)):
        raise argparse.ArgumentTypeError("must be hours, days, weeks, months or years: '6 hours'")
    return {"every": int(found[1] or 1), "unit": f"{found[2]}s"}


def directory(text: str) -> dict[str, str]:
    filesystem, _, path = given.text(text).partition("/")
    return {"filesystem": filesystem, "path": f"/{path}"}


def on_or_off(text: str) -> bool:
    if text not in ("on", "off"):
        raise argparse.ArgumentTypeError("must be on or off")
    return text == "on"


def _ranks(row: Row) -> list[str]:
    return [f"{it['rank']}:{it['daemon'] or '-'}:{it['state']}" for it in row["ranks"]]


def _intervals(row: Row) -> list[str]:
    return [
        f"{each['every']} {each['unit']}"
        + " (paused)" * (each.get("active") is False and row["active"])
        for each in row["intervals"]
    ]


def _problem(row: Row) -> str | None:
    problem = row.get("problem")  # an older server has none
    return problem and f"{'STOPPED: ' * (row['state'] == 'stopped')}{problem['message']}"


def _kept(row: Row) -> list[str]:
    counts = {period: row[f"keep_{period}"] for period in ("minutely", *PERIODS)}
    return [f"{count} {period}" for period, count in counts.items() if count]


FS = argument("FS", "the name of a file system", field="id")
DIRECTORY = argument("DIRECTORY", "fs/path, or fs for its root", field="id")
SCHEDULE = argument("ID", "as in `schedule list`")
OF_FS = argument("--filesystem", "only those of this file system")
SETTINGS = (
    argument("--max-mds", "how many MDS daemons are to be active", given.number),
    argument("--standby-replay", "on: a standby follows each rank's journal", on_or_off),
    argument("--standby-count-wanted", "with fewer standbys, health warns", given.number),
)
EVERY = partial(argument, "--every", "such as day, '6 hours' or '2 weeks'", interval)
WHEN_AND_KEEP = (
    argument("--start", "02:00 (UTC), or a time such as 2030-01-31T02:00Z", given.start),
    *(argument(f"--keep-{it}", f"how many {it} snapshots stay", given.number) for it in PERIODS),
)

system, client = on("filesystem"), on("fs_client", "client")
folder, schedule = on("fs_directory", "dir"), on("fs_schedule", "schedule")

GROUPS = {"client": "Clients", "dir": "Directories and quotas", "schedule": "Snapshot schedules"}
# fmt: off
COMMANDS = (
    system("list", "List file systems", "list", columns=fields(
        "name", "state", "max_mds", "standbys", "clients", ranks=_ranks, used="used_bytes")),
    system("show", "Show all about a file system", "get", FS),
    system("create", "Create a file system", "create", argument("NAME", "of the new file system"),
           argument("--metadata-pool", "an empty pool; by default one is created"),
           argument("--data-pool", "an empty pool; by default one is created"), *SETTINGS),
    system("update", "Change a file system", "update", FS, *SETTINGS),
    system("deletion", "Show what deleting a file system would destroy", "get deletion", FS),
    system("remove", "Delete a file system with its data", "remove", FS, CONFIRM,
           flag("--keep-pools", "delete no pool")),

    client("list", "List who has a file system mounted", "list", OF_FS, *SORT, columns=fields(
        "id", "user", "hostname", "root", "mount_point", "version", "caps", load="request_load")),
    client("evict", "Blocklist a client; it loses what it has not written yet", "evict",
           argument("ID", "as in `client list`")),

    folder("list", "List up to 1,000 subdirectories", "list",
           argument("DIRECTORY", DIRECTORY.help, field="parent"), *SORT, columns=fields(
               "path", "files", "subdirectories", "quota_files",
               used="used_bytes", quota="quota_bytes", changed="changed_at")),
    folder("show", "Show the size and quotas of a directory", "get", DIRECTORY),
    folder("quota", "Set or remove quotas", "update", DIRECTORY,
           argument("--size", "such as 10G, or none", given.quota, "quota_bytes"),
           argument("--files", "a number; 0 removes it", given.number, "quota_files")),

    schedule("list", "List schedules", "list", OF_FS, columns=fields(
        "id", "active", "last_run", every=_intervals, keep=_kept, problem=_problem)),
    schedule("show", "Show all about a schedule", "get", SCHEDULE),
    schedule("create", "Create a schedule for a directory or a subvolume", "create",
             argument("--directory", DIRECTORY.help, directory, "path"),
             argument("--subvolume", "fs/group/name"), EVERY(required=True), *WHEN_AND_KEEP),
    schedule("update", "Change a schedule", "update", SCHEDULE, EVERY(), *WHEN_AND_KEEP,
             flag("--allow-deletion", "also if old snapshots are then deleted earlier")),
    schedule("pause", "Pause a schedule", "update", SCHEDULE, fixed={"active": False}),
    schedule("resume", "Resume a schedule", "update", SCHEDULE, fixed={"active": True}),
    schedule("remove", "Delete a schedule; its snapshots stay", "delete", SCHEDULE),
)
# fmt: on


def add_commands(group: Group, command: AddCommand) -> None:
    add_subject(group, command, "fs", "CephFS file systems", COMMANDS, GROUPS)
