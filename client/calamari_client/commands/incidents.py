"""`incident`: what has gone wrong, and what is suspected."""

from __future__ import annotations

import argparse
from typing import Any

from .calls import Calls
from .command import command
from .output import cell, fields, print_rows, tell
from .step_lines import step_line
from .subjects import Subject

OUTCOMES = {
    "watching": "Calamari is watching whether this step helps.",
    "helped": "The trouble has ended after this step.",
    "helped_partly": "Operations wait much less after this step, but still longer than usual.",
    "did_not_help": "This step did not help, so its suspect is withdrawn.",
    "unknown": "It is not known whether this step has helped.",
}


def _show(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.read("incident", options.id)
    end = f"ended {cell('at', row['ended_at'])}" if row["ended_at"] else "is still open"
    lines = [f"Incident {row['id']} began {cell('at', row['opened_at'])} and {end}."]
    lines += [*(f"  {it}" for it in row["signs"]), "", row["conclusion"]]
    for number, it in enumerate(row["suspects"], 1):
        lines += ["", f"{number}. {it['name']} ({it['confidence']} evidence)"]
        unchecked = (f"Not settled: {line}" for line in it.get("unchecked", ()))
        lines += [f"  {line}" for line in (*it["reasons"], *unchecked, it["advice"])]
        lines += _step(calls, it["step"])
    for it in row.get("steps", ()):
        lines += ["", f"{it['summary']}: {OUTCOMES[it['outcome']]}"]
        lines += _step(calls, it["undo"], "To undo it")
    if ruled_out := row.get("ruled_out"):
        lines += ["", "Ruled out:", *(f"  {it['name']}: {it['reason']}" for it in ruled_out)]
    for it in row["damaged"]:
        lines += ["", f"PG {it['id']} is inconsistent. {it['verdict']}"]
        for shard in it["shards"]:
            where = ", ".join(filter(None, (f"osd.{shard['osd']}", shard["host"], shard["disk"])))
            whose = " of ".join(filter(None, map(shard.get, ("object", "image", "owner"))))
            lines.append(f"  {whose} ({where}): {', '.join(shard['errors'])}")
        lines += _step(calls, it["step"])
    for line in [*lines, *([""] if row["notes"] else []), *row["notes"]]:
        tell(f"{line}\n")
    return row


def _step(calls: Calls, step: dict[str, Any] | None, label: str = "Next step") -> list[str]:
    if not step:
        return []
    return [f"  {label}: {step['summary']}", f"    {step_line(step, calls.program, calls.given)}"]


def _timeline(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.read("incident", options.id, "timeline")
    print_rows(rows, fields("when", "kind", "who", "text"))
    return rows


def _report(options: argparse.Namespace, calls: Calls) -> Any:
    query = {"anonymize": True} if getattr(options, "anonymize", False) else {}
    report = calls.read("incident", options.id, "report", **query)
    tell(report["markdown"])
    return report


# fmt: off
SUBJECTS = (
    Subject("incident", "incident", commands=[
        command("list", "list", columns=fields("id", "opened_at", "ended_at", "conclusion")),
        command("show", "get", run=_show),
        command("timeline", "get timeline", run=_timeline),
        command("report", "get report", run=_report),
        command("close", "close", says="Closed: incident {id}")]),
)
# fmt: on
