"""`usage`: where the space has gone, load, quotas, and what uses an object."""

from __future__ import annotations

import argparse
import time
from collections.abc import Callable
from typing import Any

from . import breakdown
from .arguments import argument, count
from .calls import Calls
from .command import command, perform
from .layout import POOL, print_dependents
from .output import Row, cell, fields, print_rows
from .subjects import Subject

PAUSE = 2.0
PATIENCE = 70.0
"""Seconds: the usage log of S3 takes a minute to give figures."""


def _rate(field: str) -> Callable[[Row], object]:
    return lambda row: None if row[field] is None else cell("_bytes", round(row[field])) + "/s"


def _days(row: Row) -> str:
    if row["forecast"] == "growing":
        return f"{row['days_until_full']:.1f} days"
    return str(row["forecast"]).replace("_", " ")


LOAD = fields(
    *("source", "object", "user", "host"),
    owner=lambda row: row.get("owner"),
    **{"ops/s": "ops"},
    read=_rate("read_bytes"),
    written=_rate("write_bytes"),
)
QUOTAS = fields(
    "kind",
    object=lambda row: row.get("name") or row["object"],
    fill=lambda row: None if row["fill"] is None else f"{row['fill']:.0%}",
    used="used_bytes",
    quota="quota_bytes",
    objects="objects",
    max_objects="quota_objects",
    full_in=_days,
    measured="measured_at",
    stale="stale",
)
PARTS = fields("kind", "name", "role", "count", used="used_bytes", state="state", why="message")


def _load(options: argparse.Namespace, calls: Calls) -> Any:
    deadline = time.monotonic() + PATIENCE
    while True:
        load = calls.read("load", **options.fields)
        if time.monotonic() > deadline or all(it["state"] != "measuring" for it in load["sources"]):
            break
        time.sleep(PAUSE)
    _warn(calls, load["sources"])
    print_rows(load["consumers"], LOAD)
    return load


def _quotas(options: argparse.Namespace, calls: Calls) -> Any:
    _warn(calls, calls.read("quota_sampling"))
    return perform(options, calls)


def _pool(options: argparse.Namespace, calls: Calls) -> Any:
    found = breakdown.current_contents(calls, calls.id_of("pool", options.id))
    breakdown.print_pool(calls, found)
    if found.get("breakdown") and found["parts"]:
        print("What uses the pool:")
    print_rows(found["parts"], PARTS)
    return found


def _used_by(options: argparse.Namespace, calls: Calls) -> Any:
    kind = options.shared.operation.removeprefix("get ")
    id = calls.id_of(kind, options.id) if kind == "pool" else options.id
    return print_dependents(calls, calls.read("used_by", id, kind, **options.fields))


def _warn(calls: Calls, sources: list[Row]) -> None:
    """A short list must not pass for a complete one."""
    for each in sources:
        if each["state"] != "measured":
            calls.warn(f"{each['id']}: {each['message']}")


# fmt: off
BUDGET = argument("--seconds", "seconds", count, metavar="N",
                  help="Stop after this time, 60 by default, and use what has been measured")
SUBJECTS = (
    Subject("usage", "pool", help="Load, quotas, and what is stored in a pool", id=POOL, commands=[
        command("", "list", resource="breakdown", run=breakdown.print_cluster,
                help="Show where the space has gone, who causes the load, and the quotas"),
        command("measure", "create", argument("POOL", "pool"), BUDGET, resource="measurement",
                run=breakdown.measure,
                help="Measure a pool's snapshots, uploads, old versions and other objects"),
        command("load", "list", resource="load", run=_load,
                help="Show who causes the load, measured for up to a minute"),
        command("quotas", "list", resource="quota", fixed={"sort": "days_until_full,-fill"},
                help="List quotas, those that are full soonest first", columns=QUOTAS, run=_quotas),
        command("sampling", "list", resource="quota_sampling",
                help="Show whether the list of quotas is complete"),
        command("pool", "get contents", run=_pool,
                help="Show what a pool stores, its largest objects, and how to free their space")]),
    Subject("used-by", "used_by", help="What uses an object, and what deleting it would damage",
            id=argument("ID", help="The id of the object, or the name of a pool"), run=_used_by),
)
# fmt: on
