"""The commands that show clusters, pools and requests."""

from __future__ import annotations

import argparse
import shlex
import sys
from typing import Any

from ..errors import CommandError
from .arguments import SORT, number
from .calls import Calls
from .output import fields, print_object, print_rows, printable
from .parsers import AddCommand, Group, add_timeout, commands_below
from .resource_command import TIMEOUT, add_subject, on

CLUSTERS = fields(
    name="display_name",
    fsid="id",
    health="health",
    stale=lambda row: row["stale"] or bool(row.get("pg_summary_stale")),
    error="error",
)
POOLS = fields("id", "name", "type", "pg_num", "applications", size=lambda row: row["size"])
DEPENDENTS = fields("kind", "name", "relation", "damaged")
REQUESTS = fields("id", "requested_at", "user", "phase", "headline", error="error_message")


def cluster_list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.list("cluster").data
    print_rows(rows, CLUSTERS)
    for row in rows:
        if note := row.get("release_note"):  # an older server has none
            print(printable(f"{row['display_name']}: {note}"), file=sys.stderr)
        if row.get("pg_summary_stale"):
            lost = "No manager answers, so the states of PGs and the usage are stale"
            print(printable(f"{row['display_name']}: {lost}"), file=sys.stderr)
    return rows


def cluster_show(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.get("cluster", calls.cluster()).data
    print_object(row)
    return row


def pool_named(calls: Calls, name: str) -> Any:
    reply = calls.list("pool", fsid=calls.cluster())
    calls.warn_if_stale(reply)
    for row in reply.data:
        if row["name"] == name:
            return row
    raise CommandError(printable(f"There is no pool {name}"), code="not_found")


def pool_show(options: argparse.Namespace, calls: Calls) -> Any:
    row = pool_named(calls, options.pool)
    # They are counts, which would be printed as bytes
    print_object(row | {name: str(row[name]) for name in ("size", "min_size")})
    return row


def pool_deletion(options: argparse.Namespace, calls: Calls) -> Any:
    return _print_dependents(calls, str(pool_named(calls, options.pool)["id"]))


def pool_remove(options: argparse.Namespace, calls: Calls) -> None:
    pool = str(pool_named(calls, options.pool)["id"])
    tag = calls.get("pool", pool, fsid=calls.cluster()).etag
    found = _print_dependents(calls, pool)
    if options.confirm != options.pool:
        way = f"--confirm {shlex.quote(options.pool)}" + " --force" * found["in_use"]
        way += f" --if-match {shlex.quote(tag)}" if tag else ""
        harm = ", and what uses it would be damaged" * found["in_use"]
        detail = f"It cannot be undone{harm}. To delete it with all data, add {way}"
        raise CommandError(printable(detail), code="confirmation_required")
    body = {"force": options.force}
    reply = calls.apply("pool", pool, "remove", body, fsid=calls.cluster(), timeout=TIMEOUT)
    calls.follow(reply.data["request_id"], lambda line: calls.say(printable(line)))


def _print_dependents(calls: Calls, pool: str) -> Any:
    found = calls.get("pool", pool, "deletion", fsid=calls.cluster(), timeout=TIMEOUT).data
    print_rows(found["dependents"], DEPENDENTS)
    if more := sum(found["counts"].values()) - len(found["dependents"]):
        print(f"and {more} more")
    for each in found["unknown"]:
        calls.warn(printable(f"not known: {each['kind']}: {each['message']}"))
    if found["hidden"]:
        calls.warn(f"your role may not see: {', '.join(found['hidden'])}")
    return found


def request_list(options: argparse.Namespace, calls: Calls) -> Any:
    query = {"limit": str(options.limit)} | ({"state": "submitted"} if options.running else {})
    fsid = calls.cluster() if options.cluster else None
    rows = calls.list("request", fsid=fsid, query=query).data["results"]
    print_rows(rows, REQUESTS)
    return rows


def request_show(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.get("request", options.id).data
    print_object(row)
    return row


def request_wait(options: argparse.Namespace, calls: Calls) -> Any:
    calls.get("request", options.id)  # a wrong id is an error, not an unknown outcome
    return calls.follow(options.id, lambda line: calls.say(printable(line)))


def request_cancel(options: argparse.Namespace, calls: Calls) -> None:
    row = calls.apply("request", options.id, "cancel").data
    print(printable(f"{row['headline']}: {row['status']}"))


def add_cluster_commands(add: AddCommand) -> None:
    add("list", cluster_list, "List clusters with their health", False)
    add("show", cluster_show, "Show a cluster's health, and how current its data is", False)


def add_commands(group: Group, command: AddCommand) -> None:
    pools = on("pool")("list", "List pools", "list", *SORT, columns=POOLS)
    add = add_subject(group, command, "pool", "List, show and delete pools", [pools], {})[""]
    add("show", pool_show, "Show all about a pool", False).add_argument("pool", help="its name")
    made = add("deletion", pool_deletion, "Show what deleting a pool would destroy", False)
    made.add_argument("pool", help="its name")
    made = add("remove", pool_remove, "Name what uses a pool, and delete it with its data")
    made.add_argument("pool", help="its name")
    made.add_argument("--confirm", metavar="POOL", help="its name once more")
    made.add_argument("--force", action="store_true", help="even if that damages something outside")

    add = commands_below(group, command, "request", "Requests: changes and their progress")
    made = add("list", request_list, "List requests, the newest first", False)
    made.add_argument("--limit", type=number, default=20, help="20 by default, up to 1000")
    made.add_argument("--running", action="store_true", help="only those that have not ended")
    add("show", request_show, "Show all about a request", False).add_argument("id")
    add("cancel", request_cancel, "Cancel a request").add_argument("id")
    made = add("wait", request_wait, "Wait until a request has ended", False)
    made.add_argument("id")
    add_timeout(made)
