"""The commands for declared clusters and upgrades (docs/declared-clusters.md)."""

from __future__ import annotations

import argparse
import os
import re
import sys
import time
from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import nullcontext, redirect_stdout, suppress
from typing import Any

from ..connection import Reply
from ..errors import ApiError, ClientError, CommandError, Conflict, OutcomeUnknown
from ..risks import remaining
from ..waiting import POLL_INTERVAL
from .arguments import argument, count, local, switch
from .calls import Calls
from .command import command
from .files import name_in, read_text
from .layout import FILE
from .output import print_rows, printable, sparse, table, tell, waited
from .subjects import Subject

SPEC = "cluster_spec"


def apply(options: argparse.Namespace, calls: Calls) -> Any:
    text = read_text(options.file)
    name = options.name or name_in(text)
    if name is None:  # cthulhu says what is wrong with it, and in which line
        calls.send(SPEC, "plan", "unnamed", {"document": text})
    name = _name(name or "")

    def plan() -> Reply:
        return calls.send(SPEC, "plan", name, {"document": text})

    def store(draft: dict[str, Any], more: dict[str, str]) -> Reply:
        body = {**options.fields, "document": text, "version": draft["version"] - 1, **more}
        try:
            return calls.send(SPEC, "replace", name, body)
        except OutcomeUnknown as unknown:
            if unknown.code != "interrupted":
                with suppress(ClientError):
                    return _store_again(calls, name, body, draft)
            raise

    if options.shared.operation == "plan" or options.dry_run:
        return _plan(calls, plan().data)
    with redirect_stdout(calls.progress):
        reply = _review(options, plan, store)
    _tell_version(name, reply)
    if options.wait:
        _wait(calls, name, time.monotonic() + options.wait)
    return None


def _store_again(calls: Calls, name: str, body: dict[str, Any], draft: dict[str, Any]) -> Reply:
    """After a lost reply. The body names the former version, so it cannot be stored twice."""
    try:
        reply = calls.send(SPEC, "replace", name, body)
    except Conflict:
        reply = calls.send(SPEC, "get", name)
        if (reply.data["version"], reply.data["text"]) != (draft["version"], draft["text"]):
            raise
        calls.changed, calls.results = True, [reply.data]
    return reply


def _plan(calls: Calls, draft: dict[str, Any]) -> dict[str, Any]:
    _show(draft)
    _show_risks(draft.get("risks", ()))
    print(f"Plan id: {draft['plan_id']}")
    calls.changed = bool(draft["difference"]) or not all(step["done"] for step in draft["plan"])
    return {"changed": calls.changed, **draft}


def _review(
    options: argparse.Namespace,
    plan: Callable[[], Reply],
    store: Callable[[dict[str, Any], dict[str, str]], Reply],
) -> Reply:
    """Show the plan and apply it. Raises CommandError if it is declined."""
    asks = _is_interactive(options) and not options.yes and options.plan_id is None
    while True:
        draft = plan().data
        _show(draft)
        if asks:
            _confirm(draft, options.fields.get("accept_risks", ()))
        plan_id = draft["plan_id"] if asks else options.plan_id
        try:
            return store(draft, {} if plan_id is None else {"plan_id": plan_id})
        except ApiError as error:
            if not asks or error.code != "plan_changed":
                raise
            print("\nThe plan has changed meanwhile, and nothing was applied. It is now:")


def _show(draft: dict[str, Any]) -> None:
    if draft["version"] > 1:
        tell(draft["difference"])
    if draft["plan"] or not draft["removes"]:
        _tell(draft["plan"])
    if draft["removes"]:
        tell(f"Removes: {', '.join(draft['removes'])}")
    for note in draft["notes"]:
        tell(f"Note: {note}")


def _is_interactive(options: argparse.Namespace) -> bool:
    """Somebody sees the plan and can answer, also if the spec comes through standard input."""
    if not sys.stdout.isatty():
        return False
    if getattr(options, "file", None) != "-":
        return sys.stdin.isatty()
    try:
        return os.tcgetpgrp(sys.stdout.fileno()) == os.getpgrp()
    except OSError:  # not its controlling terminal
        return False


def _show_risks(risks: Iterable[Mapping[str, Any]]) -> None:
    for risk in risks:
        tell(f"Risk {risk['code']}: {risk['detail']}")


def _confirm(draft: dict[str, Any], accepted: Collection[str]) -> None:
    """Raises CommandError unless all risks of the plan are accepted, or the answer is yes."""
    risks = remaining(draft.get("risks", ()), accepted)
    # An older server only marks the steps
    is_marked = "risks" not in draft and any(step["risks"] for step in draft["plan"])
    if not (risks or is_marked):
        return
    print()
    _show_risks(risks)
    try:
        with nullcontext(sys.stdin) if sys.stdin.isatty() else open("/dev/tty") as terminal:
            with suppress(ImportError):  # Windows
                import termios

                termios.tcflush(terminal, termios.TCIFLUSH)  # what was typed or pasted ahead
            print("Accept the risks, and apply this plan? [y/N] ", end="", flush=True)
            answer = terminal.readline()
    except KeyboardInterrupt:
        answer = ""
    if not answer:
        print()
    if answer.strip().lower() not in ("y", "yes"):
        raise CommandError("Nothing was applied", code="declined")


def _name(name: str) -> str:
    if not re.fullmatch(r"[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}", name):
        raise CommandError("name: A cluster needs a name of letters, digits, - and _")
    return name


def _tell_version(name: str, reply: Reply) -> None:
    if reply.status == 304:
        print(f"{name} is unchanged")
    else:
        print(f"{name} is at version {reply.data['version']}")


def _tell(plan: list[dict[str, Any]]) -> None:
    for step in plan:
        line = f"[{'x' if step['done'] else ' '}] {step['headline']}. {step['effect']}".rstrip(". ")
        risks = ", ".join(step["risks"])
        print(printable(f"{line} [! {risks}]" if risks and not step["done"] else line))
    if not plan:
        print("Nothing to do")


def _wait(calls: Calls, name: str, deadline: float) -> None:
    """Raises CommandError."""
    said: list[dict[str, Any]] = []
    while True:
        row = calls.read(SPEC, name)
        if done := [step for step in row["plan"] if step["done"] and step not in said]:
            said += done
            with redirect_stdout(calls.progress):
                _tell(done)
        if row["state"] in ("Ready", "Connected"):
            print(f"{name} is {row['state'].lower()}, with the fsid {row['fsid']}")
            calls.results = [row]
            return
        if row["state"] == "Failure" or time.monotonic() > deadline:
            why = next(
                it["reason"] for it in row["conditions"] if row["state"].endswith(it["type"])
            )
            detail = f"{row['state']}: {why}. Calamari keeps trying"
            if row["state"] == "Failure":
                raise CommandError(detail)
            raise OutcomeUnknown(detail, code="still_running")
        time.sleep(POLL_INTERVAL)


def status(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.read(SPEC, options.id)
    words = {True: "yes", False: "no", None: "not known"}
    table(
        ((c["type"], words[c["holds"]], c["since"], c["reason"]) for c in row["conditions"]),
        ("CONDITION", "HOLDS", "SINCE", "REASON"),
    )
    _tell(row["plan"])
    for line in row["drift"]:
        print(printable(f"Drift: {line}"))
    return row


def export(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.read(SPEC, options.id)
    print(row["text"], end="")
    return row["document"]


def history(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.read(SPEC, options.id, "history")
    for row in rows:
        tell("Version {version}, by {changed_by} at {changed_at}\n{difference}\n".format_map(row))
    return rows


def revert(options: argparse.Namespace, calls: Calls) -> Any:
    def post(operation: str, fields: dict[str, Any]) -> Reply:
        return calls.send(SPEC, operation, options.id, fields)

    def plan() -> Reply:
        return post("plan_revert", {"version": options.fields["version"]})

    if options.dry_run:
        return _plan(calls, plan().data)
    with redirect_stdout(calls.progress):
        reply = _review(options, plan, lambda _, more: post("revert", {**options.fields, **more}))
    _tell_version(options.id, reply)
    return None


def adopt(options: argparse.Namespace, calls: Calls) -> Any:
    body = {**options.fields, "fsid": calls.cluster()}
    row = calls.send(SPEC, "adopt", _name(options.id), body).data
    print("".join(f"# {note}\n" for note in row["notes"]) + row["text"], end="")


def delete(options: argparse.Namespace, calls: Calls) -> Any:
    calls.send(SPEC, "delete" if options.confirm is None else "purge", options.id, options.fields)
    tell(f"deleting {options.id}")


def upgrade(options: argparse.Namespace, calls: Calls) -> Any:
    if changes := options.shared.operation != "get":
        calls.send("orchestrator", options.shared.operation, calls.cluster(), options.fields)
    state = calls.read("orchestrator", calls.cluster())
    row, why_unknown = state["upgrade"], state.get("why_upgrade_unknown")
    if why_unknown:
        detail = f"It is not known whether an upgrade is in progress. {why_unknown}"
        if not (changes or row):
            raise OutcomeUnknown(detail)
        calls.warn(f"warning: {detail}")
    if row is None and not why_unknown:
        print("No upgrade is in progress")
    elif row is not None:
        progress = f"{row['done']} done, {len(row['left'])} left.{' Paused:' * row['paused']}"
        if row.get("phase") == "keys":
            progress = f"{row['keys_done']} keys rotated, {len(row['keys_left'])} left."
            progress += " Paused:" * row["paused"]
        tell(f"To Ceph {row['version']}: {progress} {waited(row)}")
    return None if changes else {"upgrade": row}


def versions(options: argparse.Namespace, calls: Calls) -> Any:
    told = calls.read("orchestrator", calls.cluster(), "versions")
    rows = []
    for row in told["versions"]:
        offered = {True: "all hosts", None: "unknown"}.get(row["offered"])
        upgrade = "allowed" if row["newer"] else "runs already"
        offered = offered or f"not on {', '.join(row['missing_on'])}"
        rows.append((row["version"], offered, row["why"] or upgrade))
    table(rows, ("VERSION", "OFFERED", "UPGRADE"))
    for row in told["versions"]:
        if row["newer"] and row.get("risks"):
            tell(f"\nKnown risks of {row['version']}:")
            tell("\n".join(f"  {risk}" for risk in row["risks"]))
    print()
    print_rows(told["hosts"], OFFERS)
    return told


OFFERS = sparse(
    "host",
    checked=lambda row: None if row["age"] is None else f"{row['age']} s ago",
    versions=lambda row: f"unknown: {row['why']}" if row["why"] else " ".join(row["versions"]),
)
SOURCE = FILE, local("--name", "The cluster's name, if the cluster spec has none")
REVIEW = (
    switch("--dry-run", "Only show the plan and its id"),
    switch("-y --yes", "Do not ask on a terminal. A risk still has to be accepted"),
)
PURGE = argument("--confirm", help="The name once more, to destroy the data too", metavar="NAME")
PARTS = [argument(f"--{it}", nargs="+") for it in ("types", "hosts", "services")]
WAIT = local("--wait", "Wait until the cluster is ready, for an hour by default", count,
             nargs="?", const=3600, metavar="SECONDS")  # fmt: skip

# fmt: off
SUBJECTS = (
    Subject("declared", SPEC, help="Declared clusters and their cluster specs",
            id=argument("NAME", "id", help="The name of the declared cluster"), commands=[
        command("list", "list", columns=sparse(name="id", state="state", version="version",
                                               fsid="fsid")),
        command("status", "get", help="Show conditions, plan and drift", run=status),
        command("export", "get", help="Print the cluster spec", run=export),
        command("history", "get history", run=history),
        command("revert", "revert", argument("VERSION"), *REVIEW, covers="plan_revert", run=revert),
        command("adopt", "adopt", without="fsid", run=adopt),
        command("delete", "delete", PURGE, covers="purge", run=delete),
        command("release", "release", says="{id} keeps running, without a cluster spec")]),
    Subject("", SPEC, id=False, commands=[
        command("plan", "plan", *SOURCE, without="document version", audited=False, run=apply,
                help="Show what applying a cluster spec would do"),
        command("apply", "replace", *SOURCE, *REVIEW, WAIT, without="document version", run=apply,
                help="Apply a cluster spec as the desired state")]),
    Subject("upgrade", "orchestrator", help="Rolling upgrades of Ceph", id=False, commands=[
        command("ls", "get versions", run=versions),
        command("start", "start_upgrade", argument("VERSION"), *PARTS, run=upgrade),
        *(command(verb, f"{verb}_upgrade", run=upgrade) for verb in ("pause", "resume", "stop")),
        command("status", "get", only=True, help="Show the upgrade's progress", run=upgrade)]),
)
# fmt: on
