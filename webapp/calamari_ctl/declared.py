"""The commands of calamari-ctl for declared clusters and upgrades (docs/declared-clusters.md)."""

from __future__ import annotations

import argparse
import os
import re
import sys
import termios
import time
from collections import Counter
from collections.abc import Callable
from contextlib import nullcontext
from typing import Any

from cthulhu.config import Config
from cthulhu.rpc.client import Reply, RpcError

from .common import POLL_INTERVAL, AddCommand, Calls, Run, commands_below, read_file, table
from .errors import CommandError

SPEC = "cluster_spec"
RISKS = {
    "second_cluster": "creates a second cluster",
    "interrupts_service": "interrupts a service",
    "reduces_redundancy": "reduces redundancy",
    "formats_disk": "formats a disk",
    "deletes_data": "deletes data",
}


def apply(options: argparse.Namespace, config: Config) -> None:
    from cthulhu.orchestrator.specs.files import read_document, text_of
    from cthulhu.orchestrator.specs.making import named

    text, calls = text_of(read_file(options.file)), Calls(options, config)
    name = _name(options.name or str(named(read_document(text)).get("name", "")))
    reply = _review(
        options,
        lambda: calls.client.apply(SPEC, name, "plan", {"document": text}, caller=calls.caller),
        lambda draft, more: calls.client.replace(
            SPEC,
            name,
            {"document": text, "version": draft["version"] - 1, **more},
            caller=calls.caller,
        ),
    )
    if reply is None:
        return
    _tell_version(name, reply)
    if options.wait:
        _wait(calls, name, time.monotonic() + options.wait)


def _review(
    options: argparse.Namespace,
    plan: Callable[[], Reply],
    store: Callable[[dict[str, Any], dict[str, str]], Reply],
) -> Reply | None:
    """Show the plan and apply it; None for a dry run. Raises CommandError if it is declined."""
    asks = _is_interactive(options) and not options.yes and options.plan_id is None
    while True:
        draft = plan().decode()
        _show(draft)
        if options.dry_run:
            print(f"Plan id: {draft['plan_id']}")
            return None
        if asks:
            _confirm(draft)
        plan_id = draft["plan_id"] if asks else options.plan_id
        try:
            return store(draft, {} if plan_id is None else {"plan_id": plan_id})
        except RpcError as error:
            if not asks or error.problem.code != "plan_changed":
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
    counts = Counter(risk for step in draft["plan"] for risk in step["risks"])
    if not counts:
        return
    risks = ", ".join(
        RISKS.get(risk, risk) + (f" ({count} steps)" if count > 1 else "")
        for risk, count in counts.items()
    )
    try:
        with nullcontext(sys.stdin) if sys.stdin.isatty() else open("/dev/tty") as terminal:
            termios.tcflush(terminal, termios.TCIFLUSH)  # what was typed or pasted ahead
            print(f"\nThis plan {risks}.\nApply it? [y/N] ", end="", flush=True)
            answer = terminal.readline()
    except KeyboardInterrupt:
        answer = ""
    if not answer:
        print()
    if answer.strip().lower() not in ("y", "yes"):
        raise CommandError("Nothing was applied")


def _name(name: str) -> str:
    if not re.fullmatch(r"[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}", name):
        raise CommandError("name: A cluster needs a name of letters, digits, - and _")
    return name


def _tell_version(name: str, reply: Reply) -> None:
    if reply.status == 304:
        print(f"{name} is unchanged")
    else:
        print(f"{name} is at version {reply.decode()['version']}")


def _tell(plan: list[dict[str, Any]]) -> None:
    for step in plan:
        line = f"[{'x' if step['done'] else ' '}] {step['headline']}. {step['effect']}".rstrip(". ")
        risks = ", ".join(RISKS.get(risk, risk) for risk in step["risks"])
        print(f"{line} [! {risks}]" if risks and not step["done"] else line)
    if not plan:
        print("Nothing to do")


def _wait(calls: Calls, name: str, deadline: float) -> None:
    """Raises CommandError."""
    said: list[dict[str, Any]] = []
    while True:
        row = calls.client.get(SPEC, name).decode()
        if done := [step for step in row["plan"] if step["done"] and step not in said]:
            said += done
            _tell(done)
        if row["state"] in ("Ready", "Connected"):
            print(f"{name} is {row['state'].lower()}, with the fsid {row['fsid']}")
            return
        if row["state"] == "Failure" or time.monotonic() > deadline:
            why = next(
                it["reason"] for it in row["conditions"] if row["state"].endswith(it["type"])
            )
            raise CommandError(f"{row['state']}: {why}. Calamari keeps trying")
        time.sleep(POLL_INTERVAL)


def listed(options: argparse.Namespace, config: Config) -> None:
    rows = Calls(options, config).client.list(SPEC).decode()
    table(
        ((r["id"], r["state"], r["version"], r["fsid"]) for r in rows),
        ("NAME", "STATE", "VERSION", "FSID"),
    )


def status(options: argparse.Namespace, config: Config) -> None:
    row = Calls(options, config).client.get(SPEC, options.name).decode()
    words = {True: "yes", False: "no", None: "not known"}
    table(
        ((c["type"], words[c["holds"]], c["since"], c["reason"]) for c in row["conditions"]),
        ("CONDITION", "HOLDS", "SINCE", "REASON"),
    )
    _tell(row["plan"])
    for line in row["drift"]:
        print(f"Drift: {line}")


def export(options: argparse.Namespace, config: Config) -> None:
    print(Calls(options, config).client.get(SPEC, options.name).decode()["text"], end="")


def history(options: argparse.Namespace, config: Config) -> None:
    for row in Calls(options, config).client.get(SPEC, options.name, detail="history").decode():
        print(
            f"Version {row['version']}, by {row['changed_by']} at {row['changed_at']}\n{row['difference']}"
        )


def revert(options: argparse.Namespace, config: Config) -> None:
    calls, name = Calls(options, config), options.name

    def post(command: str, more: dict[str, str]) -> Reply:
        body = {"version": options.version, **more}
        return calls.client.apply(SPEC, name, command, body, caller=calls.caller)

    reply = _review(options, lambda: post("plan_revert", {}), lambda _, more: post("revert", more))
    if reply is not None:
        _tell_version(name, reply)


def adopt(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    body = {"fsid": calls.cluster(), "storage": options.storage}
    row = calls.client.apply(SPEC, _name(options.name), "adopt", body, caller=calls.caller).decode()
    print("".join(f"# {note}\n" for note in row["notes"]) + row["text"], end="")


def delete(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    if options.confirm is None:
        calls.client.delete(SPEC, options.name, caller=calls.caller)
    else:
        calls.client.apply(
            SPEC, options.name, "purge", {"confirm": options.confirm}, caller=calls.caller
        )
    print(f"deleting {options.name}")


def release(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    calls.client.apply(SPEC, options.name, "release", caller=calls.caller)
    print(f"{options.name} keeps running, without a cluster spec")


def upgrade(verb: str) -> Run:
    def run(options: argparse.Namespace, config: Config) -> None:
        calls = Calls(options, config)
        if verb != "status":
            body = {
                key: getattr(options, key, None)
                for key in ("version", "types", "hosts", "services", "limit")
            }
            calls.client.apply(
                "orchestrator", calls.cluster(), f"{verb}_upgrade", body, caller=calls.caller
            )
        row = calls.client.get("orchestrator", calls.cluster()).decode()["upgrade"]
        if row is None:
            print("No upgrade is in progress")
        else:
            paused = " Paused:" if row["paused"] else ""
            print(
                f"To Ceph {row['version']}: {row['done']} done, {len(row['left'])} left.{paused} {row['why']}"
            )

    return run


def versions(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    told = calls.client.get("orchestrator", calls.cluster(), detail="versions").decode()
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


def _add_plan_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--dry-run", action="store_true", help="only show the plan and its id")
    parser.add_argument("--plan-id", metavar="ID", help="apply exactly this plan, or nothing")
    parser.add_argument("-y", "--yes", action="store_true", help="do not ask on a terminal")


def add_commands(
    group: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand
) -> None:
    made = command(group, "apply", apply, "Apply a cluster spec as the desired state")
    made.add_argument("-f", "--file", required=True, help="YAML or JSON; - for standard input")
    made.add_argument("--name", help="if the cluster spec has none")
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
