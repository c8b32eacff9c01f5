"""`movement`: balancing, adding and draining at a set pace, and what the loss of a host would do."""

from __future__ import annotations

import argparse
import math
from contextlib import suppress
from typing import Any

from ..errors import CommandError
from . import space_left
from .arguments import argument, number
from .calls import Calls
from .command import command, perform
from .output import Row, cell, fields, print_value, tell
from .subjects import Subject
from .work import warn_if_paused

CHANGE = "add drain mark_out weights rules new_osds"
BALANCE = "max_bytes continuous"
STARTED = "Started: {headline}. `movement show` has its progress"
WINDOWS = argument(
    "--window",
    "windows",
    help="Release PGs only then, such as 'Mon-Fri 20:00-06:00'. Repeat it for several",
    action="append",
    metavar="TIMES",
)
ID = argument("ID", "id", help="The id that the list shows; by default the newest", nargs="?")


def _weight(given: str) -> dict[str, Any]:
    osd, _, weight = given.partition("=")
    with suppress(ValueError):
        if math.isfinite(float(weight)):  # JSON has no other numbers
            return {"osd": number(osd.removeprefix("osd.")), "weight": float(weight)}
    raise argparse.ArgumentTypeError("write it like osd.3=7.25")


def _rule(given: str) -> dict[str, str]:
    pool, _, rule = given.rpartition("=")
    if not pool or not rule:
        raise argparse.ArgumentTypeError("write POOL=RULE")
    return {"pool": pool, "rule": rule}


GOAL = (
    argument(
        "--weight",
        "weights",
        _weight,
        "Give an OSD this CRUSH weight. Repeat it for several",
        action="append",
        metavar="OSD=WEIGHT",
    ),
    argument(
        "--rule",
        "rules",
        _rule,
        "Give a pool this CRUSH rule. Repeat it for several",
        action="append",
        metavar="POOL=RULE",
    ),
)


def _name_newest(options: argparse.Namespace, calls: Calls) -> None:
    if options.id is None:
        if not (rows := calls.read("movement")):
            raise CommandError("This cluster has had no movement", code="not_found")
        options.id = rows[0]["id"]


def _on_newest(options: argparse.Namespace, calls: Calls) -> Any:
    if options.shared.operation == "resume":
        warn_if_paused(calls)
    _name_newest(options, calls)
    return perform(options, calls)


def _show(options: argparse.Namespace, calls: Calls) -> Row:
    _name_newest(options, calls)
    row: Row = calls.read("movement", options.id)
    pace = dict(row.get("automatic") or {})
    osds = pace.pop("osds", ())
    _print({**row, **pace}, calls, "automatic", "risks")
    if osds:
        tell("")
        print_value(osds)
    return row


def _print(row: Row, calls: Calls, *without: str) -> None:
    left_out = "warnings", *without
    print_value({name: _cell(row, name) for name in row if name not in left_out})
    for warning in row["warnings"]:
        calls.warn(warning)


def _cell(row: Row, name: str) -> str:
    return cell("bytes" if "bytes" in name else name, row[name])


def _plan(options: argparse.Namespace, calls: Calls) -> Row:
    plan: Row = calls.send("movement_plan", "create", fields=options.fields).data
    fullest = {
        f"fullest_{name}": max((osd[name] for osd in plan["osds"]), default=0)
        for name in ("percent", "percent_after")
    }
    _print({**plan, **fullest}, calls, "osds")
    return plan


NOT_IN_CAPACITY = "warnings", "balancing", "space_left"
MEANINGS = {
    "stored_bytes": "in all, without replicas",
    "usable_bytes": "more, until the first OSD is full",
    "imbalance_bytes": "more, after balancing",
    "safe_bytes": "in all, with room to heal after a loss",
}


def _capacity(options: argparse.Namespace, calls: Calls) -> Row:
    reply = calls.send("capacity", "list")
    calls.warn_if_stale(reply)
    row: Row = reply.data
    if lines := [*space_left.lines(row.get("space_left"))]:
        tell(f"Space: {'; '.join(lines)}")
    # Scripts read these lines, so the names and the figures stay, and the meaning follows them
    explained = {
        name: f"{_cell(row, name)} ({meaning})"
        for name, meaning in MEANINGS.items()
        if row.get(name) is not None
    }
    shown = {name: _cell(row, name) for name in row if name not in NOT_IN_CAPACITY}
    print_value(shown | explained)
    for warning in row["warnings"]:
        calls.warn(warning)
    if row["imbalance_bytes"]:
        tell(f"`movement balance` would move {cell('bytes', row['balancing'][-1]['moved_bytes'])}")
    return row


MOVEMENTS = fields(
    *("id", "headline", "stage"),
    moved=lambda row: _cell(row, "bytes_moved"),
    left=lambda row: _cell(row, "bytes_left"),
    status="status",
)
DOMAINS = fields(
    *("id", "type"),
    unavailable="pgs_unavailable",
    degraded="pgs_degraded",
    cannot_heal="pgs_cannot_heal",
    fullest="fullest_percent",
    safe="safe_bytes",
    verdict="verdict",
)

# fmt: off
SUBJECTS = (
    Subject("movement", "movement", help="Balance, add and drain OSDs at a set pace", id=ID, commands=[
        command("list", "list", columns=MOVEMENTS),
        command("show", "get", ID, run=_show),
        command("balance", "create", WINDOWS, fixed={"kind": "balance"}, without=f"{CHANGE} accept_risks",
                help="Move PGs from the fullest OSDs to the emptiest", says=STARTED),
        command("change", "create", *GOAL, WINDOWS, fixed={"kind": "change"}, without=BALANCE,
                help="Add or drain OSDs, or change weights and rules", says=STARTED),
        command("take-over", "create", WINDOWS, fixed={"kind": "take_over"}, without=f"{CHANGE} {BALANCE}",
                help="Pace the backfills that are running", says=STARTED),
        command("update", "update", WINDOWS, run=_on_newest, says="The pace is changed"),
        command("pause", "pause", run=_on_newest, says="Paused: {headline}"),
        command("resume", "resume", run=_on_newest, says="Resumed: {headline}"),
        command("cancel", "cancel", run=_on_newest, says="Cancelling: {headline}"),
        command("plan", "create", argument("KIND", "kind"), *GOAL, resource="movement_plan", run=_plan)]),
    Subject("capacity", "capacity", commands=[command("", "list", run=_capacity)]),
    Subject("failure-domain", "failure_domain", help="What the loss of each host or rack would do",
            commands=[command("list", "list", columns=DOMAINS)]),
)
# fmt: on
