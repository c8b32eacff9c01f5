"""The commands for declared clusters and upgrades (docs/declared-clusters.md)."""

from __future__ import annotations

import argparse
import os
import re
import sys
import time
from collections import Counter
from collections.abc import Callable
from contextlib import nullcontext, redirect_stdout, suppress
from typing import Any

from ..connection import Reply
from ..errors import ApiError, ClientError, CommandError, Conflict, OutcomeUnknown
from ..waiting import POLL_INTERVAL
from .calls import Calls
from .files import name_in, read_text
from .output import printable, table, waited
from .parsers import AddCommand, Group, Run, commands_below

SPEC = "cluster_spec"
RISKS = {
    "second_cluster": "creates a second cluster",
    "interrupts_service": "interrupts a service",
    "reduces_redundancy": "reduces redundancy",
    "formats_disk": "formats a disk",
    "deletes_data": "deletes data",
    "opens_access": "opens data",
}


def apply(options: argparse.Namespace, calls: Calls) -> Any:
    text = read_text(options.file)
    name = options.name or name_in(text)
    if name is None:  # cthulhu says what is wrong with it, and in which line
        calls.apply(SPEC, "unnamed", "plan", {"document": text})
    name = _name(name or "")

    def plan() -> Reply:
        return calls.apply(SPEC, name, "plan", {"document": text})

    def store(draft: dict[str, Any], more: dict[str, str]) -> Reply:
        body = {"document": text, "version": draft["version"] - 1, **more}
        try:
            return calls.replace(SPEC, name, body)
        except OutcomeUnknown as unknown:
            if unknown.code != "interrupted":
                with suppress(ClientError):
                    return _store_again(calls, name, body, draft)
            raise

    if options.dry_run:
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
        reply = calls.replace(SPEC, name, body)
    except Conflict:
        reply = calls.get(SPEC, name)
        if (reply.data["version"], reply.data["text"]) != (draft["version"], draft["text"]):
            raise
        calls.changed, calls.results = True, [reply.data]
    return reply


def _plan(calls: Calls, draft: dict[str, Any]) -> dict[str, Any]:
    _show(draft)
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
            _confirm(draft)
        plan_id = draft["plan_id"] if asks else options.plan_id
        try:
            return store(draft, {} if plan_id is None else {"plan_id": plan_id})
        except ApiError as error:
            if not asks or error.code != "plan_changed":
                raise
            print("\nThe plan has changed meanwhile, and nothing was applied. It is now:")


def _show(draft: dict[str, Any]) -> None:
    if draft["version"] > 1:
        print(draft["difference"], end="")
    if draft["plan"] or not draft["removes"]:
        _tell(draft["plan"])
    if draft["removes"]:
        print(f"Removes: {', '.join(draft['removes'])}")
    for note in draft["notes"]:
        print(f"Note: {note}")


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


def _confirm(draft: dict[str, Any]) -> None:
    """Raises CommandError unless the plan has no risks, or the answer is yes."""
    counts = Counter(risk for step in draft["plan"] for risk in _risks(step))
    if not counts:
        return
    risks = ", ".join(
        risk + (f" ({count} steps)" if count > 1 else "") for risk, count in counts.items()
    )
    try:
        with nullcontext(sys.stdin) if sys.stdin.isatty() else open("/dev/tty") as terminal:
            with suppress(ImportError):  # Windows
                import termios

                termios.tcflush(terminal, termios.TCIFLUSH)  # what was typed or pasted ahead
            print(f"\nThis plan {risks}.\nApply it? [y/N] ", end="", flush=True)
            answer = terminal.readline()
    except KeyboardInterrupt:
        answer = ""
    if not answer:
        print()
    if answer.strip().lower() not in ("y", "yes"):
        raise CommandError("Nothing was applied", code="declined")


def _risks(step: dict[str, Any]) -> list[str]:
    is_public = "everybody" in step.get("opens_to", ())
    words = {**RISKS, "opens_access": "opens data to everybody"} if is_public else RISKS
    return [words.get(risk, risk) for risk in step["risks"]]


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
        risks = ", ".join(_risks(step))
        print(printable(f"{line} [! {risks}]" if risks and not step["done"] else line))
    if not plan:
        print("Nothing to do")


def _wait(calls: Calls, name: str, deadline: float) -> None:
    """Raises CommandError."""
    said: list[dict[str, Any]] = []
    while True:
        row = calls.get(SPEC, name).data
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


def listed(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.list(SPEC).data
    table(
        ((r["id"], r["state"], r["version"], r["fsid"]) for r in rows),
        ("NAME", "STATE", "VERSION", "FSID"),
    )
    return rows


def status(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.get(SPEC, options.name).data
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
    row = calls.get(SPEC, options.name).data
    print(row["text"], end="")
    return row["document"]


def history(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.get(SPEC, options.name, detail="history").data
    for row in rows:
        print(
            f"Version {row['version']}, by {row['changed_by']} at {row['changed_at']}\n{row['difference']}"
        )
    return rows


def revert(options: argparse.Namespace, calls: Calls) -> Any:
    name = options.name

    def post(command: str, more: dict[str, str]) -> Reply:
        body = {"version": options.version, **more}
        return calls.apply(SPEC, name, command, body)

    if options.dry_run:
        return _plan(calls, post("plan_revert", {}).data)
    with redirect_stdout(calls.progress):
        reply = _review(
            options, lambda: post("plan_revert", {}), lambda _, more: post("revert", more)
        )
    _tell_version(name, reply)
    return None


def adopt(options: argparse.Namespace, calls: Calls) -> Any:
    body = {"fsid": calls.cluster(), "storage": options.storage}
    row = calls.apply(SPEC, _name(options.name), "adopt", body).data
    print("".join(f"# {note}\n" for note in row["notes"]) + row["text"], end="")


def delete(options: argparse.Namespace, calls: Calls) -> Any:
    if options.confirm is None:
        calls.delete(SPEC, options.name)
    else:
        calls.apply(SPEC, options.name, "purge", {"confirm": options.confirm})
    print(f"deleting {options.name}")


def release(options: argparse.Namespace, calls: Calls) -> Any:
    calls.apply(SPEC, options.name, "release")
    print(f"{options.name} keeps running, without a cluster spec")


def upgrade(verb: str) -> Run:
    def run(options: argparse.Namespace, calls: Calls) -> Any:
        if verb != "status":
            body = {
                key: getattr(options, key, None)
                for key in ("version", "types", "hosts", "services", "limit")
            }
            calls.apply("orchestrator", calls.cluster(), f"{verb}_upgrade", body)
        row = calls.get("orchestrator", calls.cluster()).data["upgrade"]
        if row is None:
            print("No upgrade is in progress")
        else:
            paused = " Paused:" if row["paused"] else ""
            print(
                f"To Ceph {row['version']}: {row['done']} done, {len(row['left'])} left.{paused} {waited(row)}"
            )
        return {"upgrade": row} if verb == "status" else None

    return run


def versions(options: argparse.Namespace, calls: Calls) -> Any:
    told = calls.get("orchestrator", calls.cluster(), detail="versions").data
    rows = []
    for row in told["versions"]:
        offered = {True: "all hosts", None: "unknown"}.get(row["offered"])
        upgrade = "allowed" if row["newer"] else "runs already"
        offered = offered or f"not on {', '.join(row['missing_on'])}"
        rows.append((row["version"], offered, row["why"] or upgrade))
    table(rows, ("VERSION", "OFFERED", "UPGRADE"))
    print()
    table(
        (
            (
                row["host"],
                None if row["age"] is None else f"{row['age']} s ago",
                f"unknown: {row['why']}" if row["why"] else " ".join(row["versions"]),
            )
            for row in told["hosts"]
        ),
        ("HOST", "CHECKED", "VERSIONS"),
    )
    return told


def _add_plan_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--dry-run", action="store_true", help="only show the plan and its id")
    parser.add_argument("--plan-id", metavar="ID", help="apply exactly this plan, or nothing")
    parser.add_argument("-y", "--yes", action="store_true", help="do not ask on a terminal")


def add_commands(group: Group, command: AddCommand) -> None:
    planning = command(group, "plan", apply, "Show what applying a cluster spec would do", False)
    planning.set_defaults(dry_run=True)
    made = command(group, "apply", apply, "Apply a cluster spec as the desired state")
    for each in (planning, made):
        each.add_argument("-f", "--file", required=True, help="YAML or JSON; - for standard input")
        each.add_argument("--name", help="if the cluster spec has none")
    _add_plan_options(made)
    made.add_argument(
        "--wait", type=int, nargs="?", const=3600, metavar="SECONDS", help="until it is ready"
    )

    add = commands_below(group, command, "declared", "Declared clusters and their cluster specs")
    add("list", listed, "List them", False)
    for run, text in (
        (status, "Show conditions, plan and drift"),
        (export, "Print the cluster spec"),
        (history, "Show who changed what"),
        (revert, "Revert to an earlier version of the cluster spec"),
        (adopt, "Generate the cluster spec of an existing cluster"),
        (delete, "Remove a cluster from its hosts"),
        (release, "Forget the cluster spec; the cluster keeps running"),
    ):
        made = add(run.__name__, run, text, run not in (status, export, history))
        made.add_argument("name")
        if run is revert:
            made.add_argument("version", type=int)
            _add_plan_options(made)
        if run is adopt:
            made.add_argument("--storage", action="store_true", help="with its storage and users")
        if run is delete:
            made.add_argument(
                "--confirm", metavar="NAME", help="its name again: destroy its data, too"
            )

    add = commands_below(group, command, "upgrade", "Rolling upgrades of Ceph")
    add("ls", versions, "Show the versions that the hosts' package repositories offer", False)
    made = add("start", upgrade("start"), "Begin")
    made.add_argument("version", help="such as 18.2.7")
    for name, text in (
        ("types", "types of daemons"),
        ("hosts", "hosts or failure domains"),
        ("services", "services"),
    ):
        made.add_argument(f"--{name}", nargs="+", help=f"only these {text}")
    made.add_argument("--limit", type=int, help="at most this many daemons")
    for verb in ("pause", "resume", "stop"):
        add(verb, upgrade(verb), f"{verb.capitalize()} it")
    add("status", upgrade("status"), "Show the upgrade's progress", False)
