"""`checkup`: the risks that Ceph's health does not show."""

from __future__ import annotations

import argparse
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from ..errors import CommandError
from . import saved_report
from .arguments import argument, local, switch
from .calls import Calls, request_of
from .command import command
from .fix_lines import call_of
from .manual import ServerUrl, manual_lines, unknown_url
from .output import Row, cell, fields, tell
from .subjects import Subject

ALL = switch("--all", "Also print the findings that are accepted, and the commands that add caps")
CAP_COMMAND = re.compile(r" \(fix: .*? auth import .*?\)(?=\. |$)", re.DOTALL)
"""In a note, where it has several hundred characters."""
FAIL_ON = local(
    "--fail-on",
    "Exit with 1 if a finding of at least this severity is not accepted",
    str.upper,
    choices=("ERROR", "WARNING", "INFO"),
    metavar="SEVERITY",
)
ID = argument("ID", "id", help="The id that `checkup` prints")


def print_checkup(
    findings: Sequence[Row],
    checks: Sequence[Row],
    everything: bool = False,
    server_url: ServerUrl = unknown_url,
) -> None:
    shown = [it for it in findings if everything or not it["accepted"]]
    by_remedy: dict[str, list[Row]] = defaultdict(list)
    for finding in shown:
        by_remedy[finding.get("remedy") or finding["id"]].append(finding)
    for group in by_remedy.values():
        heading, *lines = _lines_of_one(group[0]) if len(group) == 1 else _lines_of_several(group)
        lines += manual_lines(group, server_url)
        tell(heading)
        tell("".join(f"  {line}\n" for line in lines) + "\n")
    gaps: dict[str, list[str]] = defaultdict(list)
    for it in checks:
        if it["note"]:
            how = "Not checked" if it["state"] == "not_checked" else "Partly checked"
            note = it["note"] if everything else CAP_COMMAND.sub("", it["note"])
            gaps[f"{how} ({note})"].append(it["id"])
    for why, names in sorted(gaps.items()):
        tell(f"{why}: {', '.join(names)}")
    if not everything and any(CAP_COMMAND.search(it["note"] or "") for it in checks):
        tell("--all prints the commands that add the missing caps.")
    ran = sum(it["state"] != "not_checked" for it in checks)
    others = len(findings) - len(shown)
    more = f" Accepted: {others}, which --all prints." if others else ""
    print(f"{ran} of {len(checks)} checks have run. Findings: {len(by_remedy)}.{more}")


def _lines_of_one(finding: Row) -> Iterator[str]:
    yield f"{finding['severity']}: {finding['title']} [{finding['id']}]"
    yield from (f"{finding['evidence']}.", finding["consequence"], finding["advice"])
    yield f"See {finding['source']}"
    yield from _acceptance(finding)


def _lines_of_several(group: Sequence[Row]) -> Iterator[str]:
    """They have the same remedy, and the most severe is first."""
    first = group[0]
    yield f"{first['severity']}: {first['title']}"
    yield f"{first['consequence']} {first['remedy']}"
    for finding in group:
        own_advice = finding["advice"].removeprefix(first["remedy"])
        yield f"- {finding['evidence']}.{own_advice} [{finding['id']}] {finding['source']}"
        yield from (f"  {line}" for line in _acceptance(finding))


def _acceptance(finding: Row) -> Iterator[str]:
    if given := finding["accepted"]:
        until = cell("at", given["until"])
        yield f"{given['user']} has accepted it until {until}: {given['reason']}"


def fails(findings: Sequence[Row], least: str | None) -> bool:
    order = FAIL_ON.more["choices"]
    failing = order[: order.index(least) + 1] if least else ()
    return any(it["severity"] in failing and not it["accepted"] for it in findings)


def _checkup(options: argparse.Namespace, calls: Calls) -> Any:
    if saved_report.is_given(options):
        return _checkup_of_report(options, calls)
    reply = calls.send("finding", "list")
    calls.warn_if_stale(reply)
    checks = calls.read("checkup")
    print_checkup(reply.data, checks, options.all, calls.server_url)
    calls.status = int(fails(reply.data, options.fail_on))
    return {"findings": reply.data, "checks": checks}


def _checkup_of_report(options: argparse.Namespace, calls: Calls) -> Any:
    judged = saved_report.judge("checkup", options)
    if health := judged["health"]:
        tell(f"Ceph's own health in this report of {health['when'][:10]}: {health['status']}")
        tell("".join(f"  {code}: {text}\n" for code, text in health["checks"].items()) + "\n")
    print_checkup(judged["findings"], judged["checks"])
    calls.status = int(fails(judged["findings"], options.fail_on))
    return judged


def _fix(options: argparse.Namespace, calls: Calls) -> None:
    finding = calls.read("finding", options.id)
    if (fix := finding["fix"]) is None:
        raise CommandError(f"No single call fixes this. {finding['advice']}", code="no_fix")
    if request := request_of(calls.send(*call_of(fix), fix["body"])):
        calls.follow(request)


# fmt: off
SUBJECTS = (
    Subject("checkup", "finding", commands=[
        command("", "list", ALL, FAIL_ON, saved_report.FROM, only=True, run=_checkup, covers="checkup.list",
                help="Print the risks that Ceph's health does not show")]),
    Subject("alert evaluations", "alert_evaluation", help="What the alert rules have last found", commands=[
        command("", "list", columns=fields("id", "name", "evaluated_at", "verdict"),
                help="List the alert rules of the cluster, and whether each could be evaluated")]),
    Subject("finding", "finding", id=ID, commands=[
        command("list", "list", columns=fields("id", "severity", "title", accepted=lambda row: bool(row["accepted"]))),
        command("fix", "get", only=True, audited=True, run=_fix, help="Apply the fix that the finding offers"),
        command("accept", "accept", says="Accepted: {id}"),
        command("reopen", "reopen", says="Reopened: {id}")]),
)
# fmt: on
