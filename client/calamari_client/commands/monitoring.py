"""The commands that watch clusters: status, health, alerts, events, logs and requests."""

from __future__ import annotations

import argparse
from collections.abc import Iterator
from typing import Any

from ..sizes import rounded
from .arguments import argument, switch
from .calls import Calls
from .command import TIMEOUT, Command, command, perform
from .output import Row, cell, fields, print_value, printable, tell
from .subjects import Subject


def cluster_list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = perform(options, calls)
    for row in rows:
        for note in _notes(row):
            calls.warn(f"{row['display_name']}: {note}")
    return rows


def _notes(cluster: Row) -> Iterator[str]:
    if cluster.get("release_note"):  # an older server has none
        yield cluster["release_note"]
    if cluster.get("pg_summary_stale"):
        yield "No manager answers, so the states of PGs and the usage are stale"


def _cluster(options: argparse.Namespace, calls: Calls) -> Any:
    named = getattr(options, "id", None)
    return calls.read("cluster", calls.cluster() if named is None else calls.find_cluster(named))


def cluster_show(options: argparse.Namespace, calls: Calls) -> Any:
    print_value(row := _cluster(options, calls))
    return row


def status(options: argparse.Namespace, calls: Calls) -> Any:
    row = _cluster(options, calls)
    lines = [("Cluster", f"{row['display_name']} ({row['id']})")]
    age = "of unknown age" if row["age"] is None else f"{row['age']:.0f} s old"
    if row["stale"]:  # asking the monitors would only end in a time-out
        ceph = None
        lines += [("Health", f"not known; it was {row['health']}"), ("Error", row["error"])]
        lines += [("Data", f"STALE: the cluster does not report, and the last report is {age}")]
    else:
        reply = calls.send("status", "list")
        calls.warn_if_stale(reply)
        lines += [*_summary(ceph := reply.data), ("Data", "STALE" if reply.stale else age)]
    for label, text in (*lines, *(("Note", each) for each in _notes(row))):
        if text:
            print(f"{label:<10}{printable(text)}")
    return {"cluster": row, "status": ceph}


def _summary(ceph: Row) -> Iterator[tuple[str, str]]:
    yield "Health", ceph["health"]["status"]
    for code, check in ceph["health"].get("checks", {}).items():
        yield "", f"{code}: {check['summary']['message']}" + " (muted)" * check.get("muted", 0)
    quorum, mgr, osds, pgs = (ceph[it] for it in ("quorum_names", "mgrmap", "osdmap", "pgmap"))
    total = ceph["monmap"].get("num_mons", "?")
    yield "Monitors", f"{len(quorum)} of {total} in quorum: {', '.join(quorum)}"
    yield "Managers", f"{int(mgr.get('available', 0))} active, {mgr.get('num_standbys', 0)} standby"
    total, up, within = (osds.get(f"num_{it}osds", 0) for it in ("", "up_", "in_"))
    yield "OSDs", f"{up} of {total} up, {within} in"
    states = [f"{it['count']} {it['state_name']}" for it in pgs.get("pgs_by_state", ())]
    yield "PGs", ", ".join(states) or "none"
    yield "Pools", f"{pgs.get('num_pools', 0)}, with {pgs.get('num_objects', 0):,} objects"
    if total := pgs.get("bytes_total"):
        used = pgs["bytes_used"]
        yield "Usage", f"{rounded(used)} of {rounded(total)} ({used / total:.0%})"
    rates = {"read": "read_bytes", "written": "write_bytes", "recovered": "recovering_bytes_per"}
    busy = [f"{rounded(n)}/s {word}" for word, it in rates.items() if (n := pgs.get(f"{it}_sec"))]
    yield "I/O", ", ".join(busy) or "idle"


def health(options: argparse.Namespace, calls: Calls) -> Any:
    reply, checks = calls.send("health", "list"), calls.read("health_check")
    calls.warn_if_stale(reply)
    tell(reply.data["status"])
    for row in checks:
        state = "muted" if row["muted"] else row["severity"]
        since = f", since {cell('since', row['since'])}" if row["since"] else ""
        print(printable(f"{row['id']} ({state}{since}): {row['summary']}"))
        for line in () if row["muted"] else (*row["detail"], row["advice"]):
            if line:
                print(f"    {printable(line)}")
    return {"health": reply.data, "checks": checks}


def log_text(options: argparse.Namespace, calls: Calls) -> Any:
    tell((found := calls.read("log", **options.fields))["lines"])
    return found


def request_list(options: argparse.Namespace, calls: Calls) -> Any:
    options.fields |= {"state": "submitted"} if options.running else {}
    return perform(options, calls)


def request_wait(options: argparse.Namespace, calls: Calls) -> Any:
    calls.read("request", options.id)  # a wrong id is an error, not an unknown outcome
    return calls.follow(options.id)


CHECK = argument("CHECK", "id", help="The code of the health check, such as OSD_DOWN")
CLUSTER = argument("CLUSTER", "id", help="The cluster, in place of --cluster", nargs="?")
STATUS = "Show health, monitors, OSDs, placement groups and usage"
LOG = fields("stamp", "level", "who", "message")

# fmt: off
SUBJECTS = (
    Subject("health", "health", help="Health checks", commands=[
        command("", "list", help="Show the health checks, and what to do about them", run=health),
        command("mute", "mute", CHECK, resource="health_check"),
        command("unmute", "unmute", CHECK, resource="health_check")]),
    Subject("health check", "health_check", id=CHECK, commands=[
        command("list", "list", columns=fields("id", "severity", "muted", "since", "summary"))]),
    Subject("health history", "health_history", [command("", "list")]),
    Subject("cluster", "cluster", help="Clusters, and which of them is the default", commands=[
        command("list", "list", run=cluster_list, columns=fields(
            name="display_name", fsid="id", health="health",
            stale=lambda row: row["stale"] or bool(row.get("pg_summary_stale")), error="error")),
        command("show", "get", CLUSTER, run=cluster_show),
        Command("status", "list", resource="status", help=STATUS, run=status)]),
    Subject("cluster stats", "stats"),
    Subject("cluster map", "sync_object"),
    Subject("event", "event", help="Events", commands=[
        command("list", "list", columns=fields("when", "severity", "message"))]),
    Subject("event count", "event_count"),
    Subject("log", "log_entry", help="The cluster log", commands=[
        command("", "list", columns=LOG), command("list", "list", columns=LOG)]),
    Subject("log text", "log", [command("", "list", run=log_text)]),
    Subject("alert", "alert", help="Alerts, their rules, and who is notified", commands=[
        command("list", "list", columns=fields(
            "id", "severity", "name", object="object_name", value="value", threshold="threshold",
            since="since", muted="muted"))]),
    Subject("alert mutes", "alert_mute", help="The mutes of alerts", commands=[
        command("", "list", help="List the mutes of alerts")]),
    Subject("alert", "alert_mute", [command("mute", "create", argument("ID")),
            command("unmute", "delete", says="{id} is no longer muted")]),
    Subject("alert rule", "alert_rule", [command("list", "list", columns=fields(
        "id", "name", "scope", "measure", "condition", "threshold", "severity", "enabled"))]),
    Subject("alert target", "notification_target", [command("list", "list", columns=fields(
        "id", "name", "kind", "severity", "enabled", "last_sent", "error"))]),
    Subject("request", "request", help="Requests: changes and their progress", commands=[
        command("list", "list", switch("--running", "List only those that have not ended"),
                run=request_list, columns=fields(
                    "id", "requested_at", "user", "phase", "headline", error="error_message")),
        command("cancel", "cancel", says="{headline}: {status}"),
        command("wait", "get", TIMEOUT, help="Wait until a request has ended", run=request_wait),
        command("show", "get")]),
    Subject("mon", "mon", help="Monitors"),
    Subject("mon metadata", "mon_metadata", [command("", "list")]),
    Subject("mon config", "config", [command("", "list")]),
    Subject("mgr", "mgr", help="Managers and their modules"),
    Subject("mgr module", "mgr_module"),
    Subject("crash", "crash", help="Crash reports"),
    Subject("management-server", "management_server", help="The servers that run Calamari"),
    Subject("management-server grains", "grains"),
)
# fmt: on
