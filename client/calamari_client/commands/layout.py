"""The commands that decide where data lives: OSDs, pools, PGs, CRUSH, flags and options."""

from __future__ import annotations

import argparse
import shlex
from collections.abc import Callable, Iterator
from functools import cache
from typing import Any

from ..errors import CommandError
from . import arguments as given
from . import judging, space_left
from .arguments import argument, local
from .calls import Calls, host_name
from .command import ACCEPT_RISK, Command, command, perform, setting
from .files import read_secret, read_text
from .next_step import reason_lines
from .output import Row, cell, fields, print_rows, print_value, printable, table
from .subjects import Subject


def osd(text: str) -> int:
    return given.count(text.removeprefix("osd."))


def bucket(text: str) -> dict[str, str]:
    kind, equals, name = given.text(text).partition("=")
    if not equals:
        raise argparse.ArgumentTypeError("must be like rack=r1")
    return {"type": kind, "name": name}


def _state(row: Row) -> str:
    if row.get("destroyed"):
        return "destroyed"
    return f"{'up' if row['up'] else 'down'},{'in' if row['in'] else 'out'}"


def osd_tree(options: argparse.Namespace, calls: Calls) -> Any:
    reply = calls.send("osd", "list")
    calls.warn_if_stale(reply)
    osds = {row["id"]: row for row in reply.data}
    nodes = {row["id"]: row for row in calls.read("crush_node")}

    def lines(id: int, indent: str) -> Iterator[list[object]]:
        if node := nodes.get(id):
            yield [id, f"{indent}{node['bucket_type']} {node['name']}", node["weight"], "", "", ""]
            for item in node["items"]:
                yield from lines(item["id"], f"{indent}  ")
        elif row := osds.get(id):
            more = row["device_class"] or "-", _state(row), cell("", row["reweight"])
            yield [id, f"{indent}osd.{id}", row["crush_weight"], *more]

    placed = {item["id"] for node in nodes.values() for item in node["items"]}
    rows = [line for id in (*nodes, *osds) if id not in placed for line in lines(id, "")]
    head = "ID", "NAME", "WEIGHT", "CLASS", "STATE", "REWEIGHT"
    table(([*row[:2], cell("", row[2]), *row[3:]] for row in rows), head)
    return {"nodes": [*nodes.values()], "osds": reply.data}


def as_a_group(options: argparse.Namespace, calls: Calls) -> Any:
    """Each of two OSDs may be safe to stop although both together are not."""
    options.id = ",".join(map(str, options.id))
    answer = perform(options, calls)
    if options.fail_on:  # scripts of earlier releases read the answer, and expect the status 0
        verdict = answer.get("verdict") or judging.unknown("This server gives no verdict")
        calls.status = judging.exit_status(options, verdict)
    return answer


def confirmed(options: argparse.Namespace, calls: Calls) -> Any:
    if options.confirm not in (str(options.id), f"osd.{options.id}"):
        detail = f"It cannot be undone. To go on, add --confirm {options.id}"
        raise CommandError(detail, code="confirmation_required")
    return perform(options, calls)


def pool_deletion(options: argparse.Namespace, calls: Calls) -> Any:
    return print_dependents(calls, calls.read("pool", calls.id_of("pool", options.id), "deletion"))


def pool_remove(options: argparse.Namespace, calls: Calls) -> None:
    pool = calls.id_of("pool", options.id)
    tag = calls.send("pool", "get", pool).etag
    found = print_dependents(calls, calls.read("pool", pool, "deletion"))
    expected = found["confirm"] or options.id
    if options.confirm != expected:
        way = f"--confirm {shlex.quote(expected)}"
        kinds = {each["kind"] for each in found["dependents"] if each["damaged"]}
        way += " --accept-risk owned" * ("owner" in kinds)
        way += " --accept-risk in_use" * bool(kinds - {"owner"})
        if any(each["damaged"] for each in found["unknown"]):
            way += " --accept-risk cannot_check"
        way += f" --if-match {shlex.quote(tag)}" if tag else ""
        harm = ", and what uses it would be damaged" * found["in_use"]
        stale = "The confirmation does not match what the pool holds now. " * bool(options.confirm)
        detail = f"{stale}It cannot be undone{harm}. To delete it with all data, add {way}"
        raise CommandError(detail, code="confirmation_required")
    body = {**options.fields, "confirm": found["confirm"]}
    calls.follow(calls.send("pool", "remove", pool, body).data["request_id"])


def print_dependents(calls: Calls, found: Row) -> Row:
    print_rows(found["dependents"], fields("kind", "name", "relation", "damaged"))
    if more := sum(found["counts"].values()) - len(found["dependents"]):
        print(f"and {more} more")
    for each in found["unknown"]:
        calls.warn(f"not known: {each['kind']}: {each['message']}")
    if found["hidden"]:
        calls.warn(f"your role may not see: {', '.join(found['hidden'])}")
    return found


def pool_list(options: argparse.Namespace, calls: Calls) -> Any:
    """The list comes from the map, so it is printed even if the usage cannot be read."""

    @cache
    def stats() -> dict[int, Row]:
        usage = calls.read_if_quick("df")
        return {pool["id"]: _pool_usage(pool) for pool in usage["pools"]} if usage else {}

    def of(name: str) -> Callable[[Row], object]:
        return lambda row: cell("bytes", stats().get(row["id"], {}).get(name))

    usage = fields(stored=of("stored"), available=of("available_bytes"))
    return perform(options, calls, {**options.shared.columns, **usage})


def pg_show(options: argparse.Namespace, calls: Calls) -> Any:
    """Print a PG. Its reason comes last, where the long result of its query does not hide it."""
    reply = calls.send("pg", "get", options.id, options.fields)
    calls.warn_if_stale(reply)
    shown = {name: value for name, value in reply.data.items() if name != "unclean"}
    print_value(shown | {"etag": reply.etag} if reply.etag_fields else shown)
    if reason := reply.data.get("unclean"):
        print("", *map(printable, reason_lines(reason)), sep="\n")
    return reply.data


def df(options: argparse.Namespace, calls: Calls) -> Any:
    calls.warn_if_stale(reply := calls.send("df", "list"))
    spaces = {**reply.data["stats_by_class"], "total": reply.data["stats"]}
    columns = fields(
        "class", size="total_bytes", used="total_used_raw_bytes", available="total_avail_bytes"
    )
    print_rows([{"class": name, **row} for name, row in spaces.items()], columns)
    print()
    columns = fields("pool", "objects", stored=_bytes("stored"), used="bytes_used")
    columns = {**columns, "AVAILABLE": _bytes("available_bytes")}
    print_rows([_pool_usage(row) for row in reply.data["pools"]], columns)
    if lines := [*space_left.lines(reply.data.get("space_left"))]:
        print("", printable(f"Space: {'; '.join(lines)}"), sep="\n")
    return reply.data


def _pool_usage(row: Row) -> Row:
    """Return a pool of `df` as one row. An older server has only Ceph's figure, without the quota."""
    available = row.get("available_bytes", row["stats"]["max_avail"])
    return {"pool": row["name"], **row["stats"], "available_bytes": available}


def _bytes(field: str) -> Any:
    return lambda row: cell("bytes", row[field])


def crush_map_set(options: argparse.Namespace, calls: Calls) -> Any:
    options.fields["text"] = read_text(options.file)
    return perform(options, calls)


def option_get(options: argparse.Namespace, calls: Calls) -> Any:
    options.fields["match"] = options.fields["name__eq"]
    if not (rows := perform(options, calls)):
        how = f" that {options.daemon} has set" if options.daemon else ""
        raise CommandError(f"There is no option {options.name__eq}{how}", code="not_found")
    return rows


def option_set(options: argparse.Namespace, calls: Calls) -> Any:
    options.fields |= {"value": read_secret("Value")} if options.value == "-" else {}
    return perform(options, calls)


def option_unset(options: argparse.Namespace, calls: Calls) -> Any:
    options.id = f"{options.who}:{options.id}".replace("/", "~")
    return perform(options, calls)


OSD = argument("OSD", "id", osd, "The OSD, as 3 or osd.3")
OSDS = argument("OSD", "id", osd, OSD.help, nargs="+")
POOL = argument("POOL", "id", help="The name of the pool")
FOR_GOOD = OSD, local("--confirm", "The number of the OSD once more", metavar="OSD")
DESTINATION = argument("TYPE=NAME", "to", bucket, "The bucket to move it into, such as rack=r1")
FILE = local("-f --file", "The file to read, or - for standard input", required=True)
WHO = "The section: global, osd, osd.3, osd/class:hdd, client.rgw.a and so on"
OPTIONS = fields(
    who=lambda row: "/".join(filter(None, (row["section"], row["mask"]))),
    name="name",
    value=lambda row: "(hidden)" if row["secret"] and row["value"] is None else row["value"],
    source="source",
    default="default",
)

RATIO = argument("RATIO", "id", help="Only `full`, the default", nargs="?", default="full")

# fmt: off
SUBJECTS = (
    Subject("osd", "osd", help="OSDs: their state, weights, removal and replacement", id=OSDS, commands=[
        command("list", "list", columns=fields(
            "id", host=lambda row: host_name(row["server"]), state=_state, **{"class": "device_class"}, weight="crush_weight",
            reweight="reweight")),
        Command("tree", help="Show the OSDs below their CRUSH buckets", run=osd_tree),
        setting("in", "Mark OSDs in, so that data moves to them", ACCEPT_RISK, **{"in": True}),
        setting("out", "Mark OSDs out, so that their data moves to others", ACCEPT_RISK, **{"in": False}),
        setting("down", "Mark OSDs down. A running OSD marks itself up again", ACCEPT_RISK, up=False),
        command("move", "move", OSD, DESTINATION),
        command("ok-to-stop", "get ok_to_stop", OSDS, judging.FAIL_ON, run=as_a_group),
        command("safe-to-destroy", "get safe_to_destroy", OSDS, judging.FAIL_ON, run=as_a_group),
        command("lost", "lost", *FOR_GOOD, fixed={"confirm": True}, run=confirmed),
        *(command(verb, verb, *FOR_GOOD, run=confirmed) for verb in ("destroy", "purge"))]),
    Subject("osd df", "osd_df", id=OSD, commands=[command("", "list", columns=fields(
        "id", "size", used=_bytes("used"), available=_bytes("avail"),
        **{"use%": lambda row: round(row["utilization"], 1)}, pgs="pgs", status="status"))]),
    Subject("pool", "pool", help="Pools, their snapshots and erasure code profiles", id=POOL, commands=[
        command("list", "list", run=pool_list, columns=fields(
            "id", "name", "type", "pg_num", "applications", "size")),
        command("deletion", "get deletion", run=pool_deletion),
        command("remove", "remove", local("--confirm", "The sentence that the refusal gives, or the name of an empty pool", metavar="TEXT"),
                without="confirm",
                help="Show what uses a pool, and delete it with its data", run=pool_remove)]),
    Subject("pool snap", "snapshot", commands=[
        command("create", "create", argument("POOL", help=POOL.help), argument("NAME"))]),
    Subject("pool stats", "pool_stats", [command("", "list", columns=fields(
        "name", objects="num_objects", stored="num_bytes", degraded="num_objects_degraded",
        unfound="num_objects_unfound", reads="num_rd", writes="num_wr"))]),
    Subject("pool erasure-profile", "erasure_profile"),
    Subject("pool tier", "cache_tier"),
    Subject("df", "df", [command("", "list", run=df)]),
    Subject("pg", "pg", help="Placement groups", commands=[
        command("list", "list", argument("--osd", parse=osd),
                columns=fields("id", "state", "up", "acting", "objects", "bytes")),
        command("show", "get", run=pg_show)]),
    Subject("pg blocked", "blocked_io", [command("", "list")]),
    Subject("pg states", "pg_states", [command("", "list", columns=fields("name", "pg_num", "states"))]),
    Subject("pg osds", "osd_pg_state", [command("", "list")]),
    Subject("flag", "flag", help="OSD flags, such as noout", commands=[
        command("list", "list", columns=fields("id", "state", "set_by", "expires_at", "reason")),
        command("set", "create", argument("FLAG")),
        command("unset", "delete", argument(
            "FLAG", "id", help="The flag's id, such as noout or noout.host.node1", nargs="+"))]),
    Subject("flag osd-map", "osd_config"),
    Subject("full-ratio", "raised_ratio", id=False, help="Raise the full ratio for a while, to delete data", commands=[
        command("list", "list", columns=fields("ratio", "before", "state", "set_by", "expires_at", "reason")),
        command("show", "get", RATIO),
        command("raise", "create"),
        command("restore", "delete", RATIO)]),
    Subject("option", "config_option", help="Ceph's configuration options", commands=[
        command("list", "list", columns=OPTIONS),
        command("get", "list", argument("NAME", "name__eq", help="The name of the option"),
                argument("--daemon"), only=True, columns=OPTIONS, run=option_get,
                help="Show an option's value in each section, and its default"),
        command("set", "create", argument("WHO", help=WHO), argument("NAME"),
                argument("VALUE", help="The value. For a secret, give - and it is asked for"),
                run=option_set, covers="update, replace"),
        command("unset", "delete", local("WHO", WHO),
                argument("NAME", "id", help="The name of the option"), run=option_unset)]),
    Subject("crush", "", help="The CRUSH map: buckets, rules, device classes and tunables"),
    Subject("crush node", "crush_node", id=argument("BUCKET", "id", help="The name of the bucket"), commands=[
        command("move", "move", DESTINATION),
        command("rename", "rename", argument("NAME")),
        command("reweight", "reweight", argument("WEIGHT"))]),
    Subject("crush rule", "crush_rule"),
    Subject("crush class", "device_class"),
    Subject("crush tunables", "crush_tunables"),
    Subject("crush map", "crush_map", [command("set", "create", FILE, without="text", run=crush_map_set)]),
    Subject("crush dump", "crush_dump"),
    Subject("crush types", "crush_type", [command("", "list")]),
    Subject("crush rule-sets", "crush_rule_set", [command("", "list")]),
    Subject("crush preview", "preview", [command("", "create")]),
)
# fmt: on
