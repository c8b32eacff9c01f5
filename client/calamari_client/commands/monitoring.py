"""The commands that watch clusters: status, health, alerts, events, logs and requests."""

from __future__ import annotations

import argparse
from typing import Any

from . import fleet, judging
from .arguments import argument, switch
from .calls import Calls
from .command import TIMEOUT, Command, command, perform
from .health import cluster_verdict, health, notes, status
from .output import Row, fields, print_value, tell
from .subjects import Subject


def cluster_list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = perform(options, calls)
    for row in rows:
        for note in notes(row):
            calls.warn(f"{row['display_name']}: {note}")
    return rows


def _health_cell(cluster: Row) -> str:
    is_known = cluster_verdict(cluster)["state"] != "unknown"
    return cluster["health"] if is_known else "unknown"


def cluster_show(options: argparse.Namespace, calls: Calls) -> Any:
    fsid = calls.cluster() if options.id is None else calls.find_cluster(options.id)
    print_value(row := calls.read("cluster", fsid))
    return row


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
STATUS = (
    "Show health, monitors, OSDs, placement groups and usage. The exit status follows Ceph's health"
)
LOG = fields("stamp", "level", "who", "message")

# fmt: off
SUBJECTS = (
    Subject("health", "health", help="Health checks", commands=[
        command("", "list", *judging.OPTIONS, run=health,
                help="Show the health checks, and what to do about them"),
        command("mute", "mute", CHECK, resource="health_check"),
        command("unmute", "unmute", CHECK, resource="health_check")]),
    Subject("health check", "health_check", id=CHECK, commands=[
        command("list", "list", columns=fields("id", "severity", "muted", "since", "summary"))]),
    Subject("health history", "health_history", [command("", "list")]),
    Subject("cluster", "cluster", help="Clusters, and which of them is the default", commands=[
        command("list", "list", run=cluster_list, columns=fields(
            name="display_name", fsid="id", health=_health_cell,
            stale=lambda row: row["stale"] or bool(row.get("pg_summary_stale")), error="error",
            labels=fleet.labels_text)),
        fleet.SET_LABELS,
        command("show", "get", CLUSTER, run=cluster_show),
        Command("status", "list", judging.OPTIONS, resource="status", help=STATUS, run=status)]),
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
            since="since", muted="muted", cluster="cluster", summary="summary"))]),
    Subject("alert mutes", "alert_mute", help="The mutes of alerts", commands=[
        command("", "list", help="List the mutes of alerts")]),
    Subject("alert", "alert_mute", [command("mute", "create", argument("ID")),
            command("unmute", "delete", says="{id} is no longer muted")]),
    Subject("alert rule", "alert_rule", [command("list", "list", columns=fields(
        "id", "name", "scope", "measure", "condition", "threshold", "severity", "enabled"))]),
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
