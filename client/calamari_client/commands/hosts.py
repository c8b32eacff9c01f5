"""The commands for minion keys, and for the hosts that report and those that are managed."""

from __future__ import annotations

import argparse
import time
from typing import Any

from ..errors import OutcomeUnknown
from ..waiting import POLL_INTERVAL
from .arguments import argument, local, switch
from .calls import Calls, request_of
from .command import ACCEPT_RISK, command, perform
from .ongoing import WAIT, host_drain
from .output import fields, sparse, tell, waited
from .subjects import Subject

PATIENCE = 120.0
"""Seconds for the stop of one daemon."""


def key_list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.read("key")
    for row in sorted(rows, key=lambda row: (row["status"], row["id"])):
        tell(f"{row['status']:<9} {row['id']:<32} {row['fingerprint']}")
    return rows


def set_key(options: argparse.Namespace, calls: Calls) -> None:
    for minion in options.id:
        key = calls.read("key", minion)
        # The fingerprint that was shown is the one that is acted on, even if the key changes now.
        body = {"fingerprint": key["fingerprint"], **options.fields}
        if (key["status"], key["fingerprint"]) == (body["status"], body["fingerprint"]):
            tell(f"Nothing to change: the key of {minion} is {key['status']} already")
            continue
        calls.send("key", "update", minion, body)
        calls.results.append({"id": minion, **body})
        tell(f"{body['status']} {minion} {body['fingerprint']}")


def host_list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = perform(options, calls)
    if not rows and not options.filter:
        calls.warn(
            f"No orchestrator lists a host here. `{calls.program} server list` has all hosts"
        )
    return rows


def server_log(options: argparse.Namespace, calls: Calls) -> Any:
    if options.file is None:
        return perform(options, calls)
    found = calls.read("server", options.id, f"log/{options.file}", **options.fields)
    tell(found["lines"])
    return found


def host_add(options: argparse.Namespace, calls: Calls) -> Any:
    cluster = None if calls.given is None else calls.cluster()
    for name in options.name:
        body = {**options.fields, "name": name, "cluster": cluster}
        reply = calls.send("host", "create", fields=body)
        if request := request_of(reply):
            calls.follow(request)
        else:
            tell("added {name} ({addr})".format_map(reply.data))


def host_label(options: argparse.Namespace, calls: Calls) -> Any:
    before = set(calls.read("host", options.id)["labels"])
    labels = before - set(options.labels) if options.remove else before | set(options.labels)
    reply = calls.send("host", "update", options.id, {**options.fields, "labels": sorted(labels)})
    row = reply.data
    if request := request_of(reply):
        calls.follow(request)
        row = calls.read("host", options.id)
    calls.changed = labels != before
    tell(f"{row['name']}: {', '.join(row['labels']) or 'no labels'}")


def host_maintenance(options: argparse.Namespace, calls: Calls) -> Any:
    """A host of cephadm has its new status only when a request has ended. One of Calamari has it
    at once, while its daemons still run."""
    for name in options.id:
        row = calls.send("host", options.shared.operation, name, options.fields).data
        if row.get("request"):
            calls.follow(row["request"])
            row = calls.read("host", name)
        row = _wait_until_stopped(calls, name, row)
        tell(f"{row['name']}: {row['status']}")


def _wait_until_stopped(calls: Calls, name: str, row: dict[str, Any]) -> dict[str, Any]:
    """Raises OutcomeUnknown if no further daemon stops for two minutes."""
    left, deadline = list[str](), 0.0
    while row.get("still_running"):
        if row["still_running"] != left:
            left, deadline = row["still_running"], time.monotonic() + PATIENCE
            calls.say(f"Waiting for {', '.join(left)} to stop")
        elif time.monotonic() > deadline:
            detail = f"{name} still runs {', '.join(left)}, and its maintenance goes on"
            raise OutcomeUnknown(f"{detail}. {row['why']}", code="still_running")
        time.sleep(POLL_INTERVAL)
        row = calls.read("host", name)
    return row


def host_remove(options: argparse.Namespace, calls: Calls) -> Any:
    for name in options.id:
        reply = calls.send("host", "give_up" if options.dead else "delete", name, options.fields)
        tell(f"removing {name}")
        if request := request_of(reply):
            calls.follow(request)


HOST = argument("HOST", "id", help="The name of the host")
HOSTS = argument("HOST", "id", help=HOST.help, nargs="+")
MINIONS = argument("MINION", "id", help="The id of the minion", nargs="+")
DEAD = switch("--dead", "The host is lost for good: remove its daemons from the cluster")

# fmt: off
SUBJECTS = (
    Subject("key", "key", help="The minion keys of hosts", id=MINIONS, commands=[
        command("list", "list", only=True, run=key_list),
        *(command(verb, "update", help=f"{verb.title()} minion keys", fixed={"status": f"{verb}ed"},
                  run=set_key) for verb in ("accept", "reject"))]),
    Subject("server", "server", help="All hosts that run Ceph's daemons, managed or not", commands=[
        command("list", "list", columns=fields(
            "fqdn", "ceph_version", "last_contact", services=lambda row: len(row["services"]))),
        command("log", "get log", local("FILE", "The log file to print", nargs="?"),
                argument("--lines", help="The number of lines, 40 by default", metavar="N"),
                help="List the log files of a host, or print the end of one", run=server_log)]),
    Subject("host", "host", help="The hosts that an orchestrator manages", id=HOSTS, commands=[
        command("list", "list", run=host_list, columns=sparse(
            host="name", address="addr", status="status", labels="labels",
            daemons=lambda row: len(row["daemons"]), why=waited,
            kernel=lambda row: row.get("kernel"),
            reboot=lambda row: "needed" if row.get("needs_reboot") else None)),
        command("add", "create", argument("HOST", "name", nargs="+", offers="server"),
                argument("--label", "labels", action="append"), without="cluster", run=host_add),
        command("label", "update", HOST, argument("LABEL", "labels", nargs="+"),
                switch("--remove", "Remove these labels"), ACCEPT_RISK, only=True,
                help="Add or remove labels of a host", run=host_label),
        *(command(it.replace("_", "-"), it, says="{name}: {status}")
          for it in ("activate", "stop_draining")),
        command("drain", "drain", WAIT, run=host_drain),
        *(command(f"{it}-maintenance", f"{it}_maintenance", run=host_maintenance)
          for it in ("enter", "exit")),
        command("remove", "delete", DEAD, covers="give_up", run=host_remove)]),
)
# fmt: on
