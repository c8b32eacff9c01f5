"""`calamari-ctl usage`: load, quotas and the contents of pools (docs/load-and-quotas.md)."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Callable
from typing import Any

from cthulhu.config import Config

from .common import AddCommand, Calls, commands_below
from .errors import CommandError
from .output import Row, cell, fields, print_json, print_rows, printable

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


def add_commands(
    group: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand
) -> None:
    add = commands_below(group, command, "usage", "Load, quotas and what lives in a pool")
    load = add("load", _load, "Who causes the load; measures for up to a minute", False)
    load.add_argument("--source", choices=SOURCES, help="only this one")
    quotas = add("quotas", _quotas, "Quotas, those that are full soonest first", False)
    pool = add("pool", _pool, "What lives in a pool", False)
    pool.add_argument("pool", help="its name")
    for parser in (load, quotas, pool):
        parser.add_argument("--json", action="store_true", help="print the API's reply")


def _load(options: argparse.Namespace, config: Config) -> None:
    calls, deadline = Calls(options, config), time.monotonic() + PATIENCE
    fsid, query = calls.cluster(), [("source", options.source)] if options.source else []
    while True:
        load = _list(calls, fsid, "load", query)
        if time.monotonic() > deadline or all(it["state"] != "measuring" for it in load["sources"]):
            break
        time.sleep(PAUSE)
    _warn(load["sources"])
    print_json(load) if options.json else print_rows(load["consumers"], LOAD)


def _quotas(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    fsid = calls.cluster()
    _warn(_list(calls, fsid, "quota_sampling", []))
    rows = _list(calls, fsid, "quota", [("sort", "days_until_full,-fill")])
    print_json(rows) if options.json else print_rows(rows, QUOTAS)


def _pool(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    fsid = calls.cluster()
    ids = [row["id"] for row in _list(calls, fsid, "pool", []) if row["name"] == options.pool]
    if not ids:
        raise CommandError(printable(f"There is no pool {options.pool}"))
    reply = calls.client.get("pool", str(ids[0]), detail="contents", fsid=fsid, caller=calls.caller)
    print_json(reply.decode()) if options.json else print_rows(reply.decode()["parts"], PARTS)


def _list(calls: Calls, fsid: str, resource: str, query: list[tuple[str, str]]) -> Any:
    return calls.client.list(resource, fsid=fsid, caller=calls.caller, query=query).decode()


def _warn(sources: list[Row]) -> None:
    """A short list must not pass for a complete one."""
    for each in sources:
        if each["state"] != "measured":
            print(printable(f"calamari-ctl: {each['id']}: {each['message']}"), file=sys.stderr)
