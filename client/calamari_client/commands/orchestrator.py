"""The commands for services, daemons, disks and the removal of OSDs (docs/orchestrator.md)."""

from __future__ import annotations

import argparse
from contextlib import suppress
from typing import Any

from ..errors import ApiError, NotFound
from .arguments import argument, local, switch
from .calls import Calls
from .command import command, perform
from .files import read_text
from .layout import FILE, OSD, OSDS, osd
from .ongoing import WAIT, service_roll
from .output import Row, Sparse, age, fields, sparse, table, tell, waited
from .subjects import Subject


def cluster_create(options: argparse.Namespace, calls: Calls) -> Any:
    reply = calls.send("cluster", "create", fields=options.fields).data
    print(f"fsid {calls.follow(reply['request_id'])['fsid']}")


def cluster_give_up(options: argparse.Namespace, calls: Calls) -> Any:
    declared = {row["id"]: row["fsid"] for row in calls.read("cluster_spec")}
    calls.send("orchestrator", "give_up", declared.get(options.id, options.id), options.fields)
    tell(f"The desired state of {options.id} is dropped; nothing was changed on its hosts")


def cluster_waits(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.read("orchestrator", calls.cluster())
    lines = [
        (it["about"] or "-", age(it["since"]), age(it["progressed_at"]), it["why"])
        for it in row["waiting"]
    ]
    lines += [
        (it["request"], age(it["since"]), "-", f"{it['headline']}: {it['status']}")
        for it in row["working"]
    ]
    table(lines, ("WHAT", "AGE", "NO PROGRESS FOR", "WHY"))
    return {"waiting": row["waiting"], "working": row["working"]}


def service_apply(options: argparse.Namespace, calls: Calls) -> Any:
    if options.dry_run:
        return service_plan(options, calls)
    body = {**options.fields, "text": read_text(options.file)}
    rows = calls.send("service_file", "create", fields=body).data
    for request in {row["request"] for row in rows if row.get("request")}:
        calls.follow(request)
    calls.results = rows
    for row in rows:
        tell(f"{row['kind']} {row['name']}: {row['outcome']}")
    calls.changed = any(row["outcome"] in ("added", "updated") for row in rows)
    return None


def service_plan(options: argparse.Namespace, calls: Calls) -> Any:
    body = {**options.fields, "text": read_text(options.file)}
    body.pop("accept_risks", None)  # of `apply --dry-run`
    plans = calls.send("service_plan", "create", fields=body).data
    for plan in plans:
        lines = [f"+ {each['daemon']} on {each['host']}" for each in plan["adds"]]
        lines += [f"- {each['daemon']} on {each['host']}" for each in plan["removes"]]
        lines += [f"+ OSD on {each['host']}:{each['disk']}" for each in plan["osds"]]
        tell("\n  ".join([f"{plan['service']}:", *(lines + plan["notes"] or ["nothing changes"])]))
    calls.changed = any(plan["adds"] or plan["removes"] or plan["osds"] for plan in plans)
    return {"changed": calls.changed, "plan": plans}


def disk_list(options: argparse.Namespace, calls: Calls) -> Any:
    wide = fields("vendor", "model", stable_path=_stable_path) if options.wide else {}
    return perform(options, calls, Sparse({**DISKS, **wide, **DISK_USE}))


def _stable_path(row: Row) -> str:
    """By its WWN if it has one: unlike a serial number, that is not shared by NVMe namespaces."""
    links = [name for name in row["names"] if name.startswith("/dev/disk/by-id/")]
    links = [name for name in links if "/lvm-pv-" not in name]  # gone when the disk is wiped
    unique = ("/dev/disk/by-id/wwn-", "/dev/disk/by-id/nvme-eui.")
    return str(max(links, key=lambda name: (name.startswith(unique), len(name)), default=""))


def disk_zap(options: argparse.Namespace, calls: Calls) -> Any:
    name = options.id.removeprefix("/dev/").replace("/", "!")
    try:
        row = calls.read("disk", f"{options.host}:{name}")
    except NotFound:  # an id in a URL has no colons, but a name below by-path has
        if not (rows := calls.read("disk", host__eq=options.host, names__eq=options.id)):
            raise
        row = rows[0]
    options.id, options.fields["identity"] = row["id"], row["identity"]
    return perform(options, calls)


def osd_remove(options: argparse.Namespace, calls: Calls) -> Any:
    first, *others = options.osd
    body = {**options.fields, "osd": first, "others": others or None}
    reply = calls.send("osd_removal", "create", fields=body)
    if body.get("paced"):
        tell(
            f"Started: {reply.data['headline']}. The removal begins when `movement show` is complete"
        )
        return
    rows = {row["osd"]: row for row in calls.read("osd_removal")}
    calls.results = [rows[each] for each in dict.fromkeys(options.osd) if each in rows]
    for row in calls.results:
        tell(f"osd.{row['osd']} on {row['host']}: {row['phase']}")
    calls.warn(f"It goes on in the background. Follow it with `{calls.program} osd removals`")


def removal_list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = perform(options, calls)
    with suppress(ApiError):  # the role may not read it
        for why in calls.read("orchestrator", calls.cluster()).get("unknown", ()):
            calls.warn(f"warning: this list may be incomplete. {why}")
    return rows


def osd_max_parallel(options: argparse.Namespace, calls: Calls) -> Any:
    before = row = calls.read("orchestrator", calls.cluster())
    if options.fields:
        row = calls.send("orchestrator", "update", calls.cluster(), options.fields).data
    print(limit := row["max_parallel_osds"])
    calls.changed = limit != before["max_parallel_osds"]
    return {"changed": calls.changed, "max_parallel_osds": limit}


DISKS = fields("host", disk="path", type="type", size=lambda row: f"{row['size'] / 2**30:.0f} GiB")
DISK_USE = fields(
    osd=lambda row: None if row["osd"] is None else f"osd.{row['osd']}",
    free="available",
    why_not=lambda row: ", ".join([it["text"] for it in row["holds"]] or row["rejected_reasons"]),
)
GONE = argument("CLUSTER", "id", help="The cluster's whole fsid, or the name of its spec")
REMOVED = argument("OSD", "osd", osd, OSD.help, nargs="+")

# fmt: off
SUBJECTS = (
    Subject("service", "service", help="Service specs: which daemons run where", commands=[
        command("list", "list", columns=sparse(
            service="id",
            running=lambda row: f"{row['running']}/{'-' if row['size'] is None else row['size']}",
            placement="placement", status="status", why=waited)),
        command("apply", "create", FILE, switch("--dry-run", "Only show what would change"),
                resource="service_file", without="text spec", run=service_apply,
                covers="service.create, service.replace"),
        command("plan", "create", FILE, resource="service_plan", without="text specs",
                audited=False, run=service_plan),
        *(command(verb, verb, WAIT, run=service_roll) for verb in ("restart", "redeploy")),
        command("remove", "delete", says="removing {id}")]),
    Subject("daemon", "daemon", help="Single daemons",
            id=argument("DAEMON", "id", help="The daemon, such as osd.3", nargs="+"), commands=[
        command("list", "list", columns=sparse(
            daemon="id", **{it: it for it in ("host", "state", "version", "since", "why")})),
        command("start", "start")]),
    Subject("daemon types", "daemon_type", [command("", "list")]),
    Subject("disk", "disk", help="The disks of managed hosts",
            id=argument("DISK", "id", help="The host and the disk, as in node1:sdb"), commands=[
        command("list", "list", switch("--wide", "Also print vendor, model and a stable path"),
                run=disk_list),
        command("zap", "zap", local("HOST", "The name of the host", offers="host"), argument(
            "PATH", "id", help="Any name of the disk, such as /dev/disk/by-id/wwn-0x5000c500a1b2"),
            without="identity", run=disk_zap)]),
    Subject("osd removals", "osd_removal", id=OSD, commands=[command("", "list", run=removal_list, columns=sparse(
        osd=lambda row: f"osd.{row['osd']}", host="host", disk="disk", phase="phase",
        status=lambda row: waited(row, "status")))]),
    Subject("osd", "osd_removal", id=OSD, commands=[
        command("remove", "create", REMOVED, fixed={"replace": False}, without="others",
                help="Drain OSDs, then remove them", run=osd_remove),
        command("replace", "create", REMOVED, fixed={"replace": True}, without="others",
                help="Drain OSDs, and recreate them on new disks of their hosts", run=osd_remove),
        command("new-disk", "update", argument("PATH", "new_disk"), only=True,
                help="Choose the disk for an OSD that is being replaced",
                says="osd.{osd} is recreated on {new_disk} of {host}"),
        command("keep", "delete", OSDS, says="osd.{id} stays")]),
    Subject("orchestrator", "orchestrator", help="The orchestrator's state for a cluster", id=False,
            commands=[command("show", "get")]),
    Subject("osd", "orchestrator", id=False, commands=[
        command("max-parallel", "update", argument("LIMIT", "max_parallel_osds", nargs="?"),
                only=True, help="Show or set how many OSDs may restart together",
                run=osd_max_parallel)]),
    Subject("cluster", "orchestrator", id=False, commands=[
        command("create", "create", argument("HOST"), argument("--join", nargs="+"),
                resource="cluster", run=cluster_create),
        command("waits", "get", only=True, run=cluster_waits,
                help="Show what the orchestrator waits for, and for how long"),
        command("give-up", "give_up", GONE, run=cluster_give_up)]),
)
# fmt: on
