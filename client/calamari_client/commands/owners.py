"""The commands about the owners of volumes (docs/owners.md)."""

from __future__ import annotations

import argparse
import base64
import gzip
import sys
import time
from pathlib import Path
from typing import Any

from ..errors import CommandError
from .arguments import local
from .calls import Calls
from .command import command
from .output import Row, fields, print_rows, tell
from .subjects import Subject

MEASURING_TRIES, MEASURING_PAUSE = 20, 2.0
USAGE = fields("images", "subvolumes", "size", used="used_bytes")
CANDIDATES = fields("state", "id", "owner", "size", "last_write", "reason")
MISSING = fields("name", "file", "reason")
DAMAGED = fields("pg", "problem", "object", "image", "owner")


def _throughput(row: Row) -> str | None:
    return None if row["bytes"] is None else f"{row['bytes'] / 2**20:.2f} MiB/s"


def usage(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.read("owner_usage", **options.fields)
    for _ in range(MEASURING_TRIES if options.fields.get("load") else 0):
        if all(row["ops"] is not None for row in rows):
            break
        calls.warn("measuring the load, which takes up to a minute")
        time.sleep(MEASURING_PAUSE)
        rows = calls.read("owner_usage", **options.fields)
    load = fields("ops", throughput=_throughput) if options.fields.get("load") else {}
    print_rows(rows, {**fields(owner="label"), **USAGE, **load})
    if count := sum(row["unmeasured"] for row in rows):
        calls.warn(f"warning: the used space of {count} volumes is not known, and is left out")
    return rows


def orphans(options: argparse.Namespace, calls: Calls) -> Any:
    files = [{"name": Path(name).name, "gzip": _packed(name)} for name in getattr(options, "from")]
    report = calls.send("orphan_search", "create", None, {**options.fields, "files": files}).data
    for read in report["lists"]:
        counts = (
            f"{read['entries']} entries of {read['platform']}, {read['matched']} with volumes here"
        )
        tell(". ".join([f"{read['file']}: {counts}", *read["doubts"]]))
    print()
    if report["candidates"]:
        print_rows(report["candidates"], CANDIDATES)
    elif any(read["matched"] for read in report["lists"]):
        print("The lists have every volume that was compared")
    else:
        print("No volume was compared")
    if report["missing"]:
        print("\nListed, but not in the cluster:")
        print_rows(report["missing"], MISSING)
    for note in report["notes"]:
        tell(f"Note: {note}")
    return report


def _packed(name: str) -> str:
    try:
        data = sys.stdin.buffer.read() if name == "-" else Path(name).read_bytes()
    except OSError as error:
        raise CommandError(f"{name}: {error.strerror}") from error
    is_packed = data.startswith(b"\x1f\x8b")
    return base64.b64encode(data if is_packed else gzip.compress(data, 3, mtime=0)).decode()


def damaged(options: argparse.Namespace, calls: Calls) -> Any:
    reply = calls.send("damaged_object", "list")
    calls.warn_if_stale(reply)
    if reply.data["objects"]:
        print_rows(reply.data["objects"], DAMAGED)
    elif not reply.data["gaps"] and not reply.stale:
        print("Ceph reports no inconsistent or unfound object")
    for gap in reply.data["gaps"]:
        calls.warn(f"warning: {gap}")
    return reply.data


# fmt: off
FROM = local("--from", "The platforms' lists, as JSON, YAML, CSV or a table. - is standard input",
             nargs="+", action="extend", required=True, metavar="FILE")
SUBJECTS = (
    Subject("owners", "owner_usage", [command("", "list", run=usage)]),
    Subject("orphans", "orphan_search",
            [command("", "create", FROM, without="files", run=orphans, audited=False)]),
    Subject("pg damaged-objects", "damaged_object", [command("", "list", run=damaged)]),
)
# fmt: on
