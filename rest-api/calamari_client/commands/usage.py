"""`usage`: load, quotas and the contents of pools (docs/load-and-quotas.md)."""

from __future__ import annotations

import argparse
import time
from collections.abc import Callable
from typing import Any

from .calls import Calls
from .output import Row, cell, fields, print_rows, printable
from .overview import pool_named
from .parsers import AddCommand, Group, commands_below

PAUSE = 2.0
PATIENCE = 70.0
"""Seconds: the usage log of S3 takes a minute to give figures."""
SOURCES = ("rbd_image", "fs_client", "s3_user", "rados_client")


def _rate(field: str) -> Callable[[Row], object]:
    return lambda row: None if row[field] is None else cell("_bytes", round(row[field])) + "/s"


def _days(row: Row) -> str:
    if row["forecast"] == "growing":
        return f"{row['days_until_full']:.1f} days"
    return str(row["forecast"]).replace("_", " ")


LOAD = fields(
    *("source", "object", "user", "host"),
    **{"ops/s": "ops"},
    read=_rate("read_bytes"),
    written=_rate("write_bytes"),
)
QUOTAS = fields(
    *("kind", "object"),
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


def add_commands(group: Group, command: AddCommand) -> None:
    add = commands_below(group, command, "usage", "Load, quotas and what lives in a pool")
    load = add("load", _load, "Who causes the load; measures for up to a minute", False)
    load.add_argument("--source", choices=SOURCES, help="only this one")
    quotas = add("quotas", _quotas, "Quotas, those that are full soonest first", False)
    pool = add("pool", _pool, "What lives in a pool", False)
    pool.add_argument("pool", help="its name")
    for parser in (load, quotas, pool):
        parser.add_argument("--json", action="store_true", help="print the API's reply")


def _load(options: argparse.Namespace, calls: Calls) -> Any:
    deadline = time.monotonic() + PATIENCE
    fsid, query = calls.cluster(), {"source": options.source} if options.source else {}
    while True:
        load = _list(calls, fsid, "load", **query)
        if time.monotonic() > deadline or all(it["state"] != "measuring" for it in load["sources"]):
            break
        time.sleep(PAUSE)
    _warn(calls, load["sources"])
    print_rows(load["consumers"], LOAD)
    return load


def _quotas(options: argparse.Namespace, calls: Calls) -> Any:
    fsid = calls.cluster()
    _warn(calls, _list(calls, fsid, "quota_sampling"))
    rows = _list(calls, fsid, "quota", sort="days_until_full,-fill")
    print_rows(rows, QUOTAS)
    return rows


def _pool(options: argparse.Namespace, calls: Calls) -> Any:
    pool = pool_named(calls, options.pool)
    reply = calls.get("pool", str(pool["id"]), detail="contents", fsid=calls.cluster())
    print_rows(reply.data["parts"], PARTS)
    return reply.data


def _list(calls: Calls, fsid: str, resource: str, **query: str) -> Any:
    return calls.list(resource, fsid=fsid, query=query).data


def _warn(calls: Calls, sources: list[Row]) -> None:
    """A short list must not pass for a complete one."""
    for each in sources:
        if each["state"] != "measured":
            calls.warn(printable(f"{each['id']}: {each['message']}"))
