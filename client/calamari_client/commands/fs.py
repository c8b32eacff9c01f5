"""The commands of `fs` (docs/file-storage.md)."""

from __future__ import annotations

import argparse
import re
from typing import Any

from . import arguments as given
from .arguments import argument
from .command import command, setting
from .output import Row, fields
from .subjects import Subject

PERIODS = ("last", "hourly", "daily", "weekly", "monthly", "yearly")


def interval(text: str) -> dict[str, Any]:
    """In words, because Ceph's `1M` is a minute or a month, depending on the release."""
    if not (found := re.fullmatch("([0-9]{1,4})? ?(hour|day|week|month|year)s?", text)):
        raise argparse.ArgumentTypeError("must be hours, days, weeks, months or years: '6 hours'")
    return {"every": int(found[1] or 1), "unit": f"{found[2]}s"}


def directory(text: str) -> dict[str, str]:
    filesystem, _, path = given.text(text).partition("/")
    return {"filesystem": filesystem, "path": f"/{path}"}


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


PLACE = "The directory, as fs/path, or fs for its root"
OF_FS = argument("--filesystem", help="List only those of this file system")
REPLAY = argument("--standby-replay", parse=given.on_or_off)
EVERY = argument("--every", "every unit", interval, "The interval, such as day or '6 hours'")
BY_ID = {"sort": "id"}

# fmt: off
SUBJECTS = (
    Subject("fs", "filesystem", help="CephFS file systems",
            id=argument("FS", "id", help="The name of the file system"), commands=[
        command("list", "list", columns=fields(
            "name", "state", "max_mds", "standbys", "clients", ranks=_ranks, used="used_bytes")),
        command("create", "create", argument("NAME"), REPLAY),
        command("update", "update", REPLAY)]),
    Subject("fs client", "fs_client", help="The clients that have a file system mounted", commands=[
        command("list", "list", OF_FS, fixed=BY_ID, columns=fields(
            "id", "user", "hostname", "root", "mount_point", "version", "caps",
            load="request_load"), help="List the clients that have a file system mounted")]),
    Subject("fs dir", "fs_directory", id=argument("DIRECTORY", "id", help=PLACE), commands=[
        command("list", "list", argument("DIRECTORY", "parent", help=PLACE), fixed=BY_ID,
                help="List up to 1,000 subdirectories", columns=fields(
                    "path", "files", "subdirectories", "quota_files",
                    used="used_bytes", quota="quota_bytes", changed="changed_at")),
        command("quota", "update", argument("--size", "quota_bytes", given.quota),
                argument("--files", "quota_files"))]),
    Subject("fs schedule", "fs_schedule", help="Snapshot schedules", commands=[
        command("list", "list", OF_FS, columns=fields(
            "id", "active", "last_run", every=_intervals, keep=_kept, problem=_problem)),
        command("create", "create", argument("--directory", "path filesystem", directory, PLACE),
                EVERY),
        command("update", "update", EVERY, without="active"),
        setting("pause", "Pause a schedule", active=False),
        setting("resume", "Resume a schedule", active=True)]),
)
# fmt: on
