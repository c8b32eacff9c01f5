"""The commands about all clusters at once: `fleet`, `search`, and the labels of a cluster."""

from __future__ import annotations

import argparse
from collections.abc import Iterator
from typing import Any

from ..errors import CommandError
from ..sizes import rounded
from . import judging, space_left
from .arguments import argument, local
from .calls import Calls, noun
from .command import command, perform
from .next_step import next_step_lines
from .output import Columns, Row, fields, print_rows, printable
from .subjects import Subject

MOST_DETAILS = 3
SURVIVES = {"ok": "yes", "warning": "not fully", "error": "no", "unknown": "unknown"}


def overview(options: argparse.Namespace, calls: Calls) -> Any:
    _refuse_one_cluster(calls)
    rows = calls.read("fleet", label=getattr(options, "label", None))
    verdicts: list[Row] = [
        {"state": row["verdict"]["state"], "reason": f"{row['name']}: {row['verdict']['reason']}"}
        for row in rows
        if row["verdict"]["state"] != "ok"
    ]
    fine = {"state": "ok", "reason": ""} if rows else judging.unknown("No cluster matches")
    verdict = judging.worst(verdicts or [fine])
    # A warning that is tolerated must not hide a cluster whose state is unknown
    failing = [each for each in verdicts if judging.exit_status(options, each)]
    calls.status = judging.conclude(options, judging.worst(failing) if failing else verdict)
    print_rows(rows, COLUMNS)
    for row in rows:
        for line in _attention(row):
            print(printable(line))
    if not rows:
        calls.warn("No cluster matches")
    return {"verdict": verdict, "clusters": rows}


def _attention(row: Row) -> Iterator[str]:
    lines = [
        *concern_lines(row, risks=False),
        *(f"{'risk':<9}{line}" for line in concern_lines(row, risks=True)),
        *(f"{'running':<9}{line}" for line in work_lines(row)),
    ]
    if lines:
        yield from ("", row["name"] + (" (as last known)" if row["stale"] else ""))
        yield from (f"  {line}" for line in lines)


def verdict_now(row: Row) -> Row:
    """Return how a cluster is doing now. Release 2.4 does not tell that from its risks."""
    verdict: Row = row.get("verdict_now", row["verdict"])
    return verdict


def risks_text(row: Row) -> str:
    """Return the number of a cluster's standing risks, and their worst severity."""
    risks = row.get("standing_risks")
    if risks is None:
        return "unknown"
    return f"{risks['count']} (worst: {risks['worst']})" if risks["count"] else "none"


def concern_lines(row: Row, risks: bool) -> Iterator[str]:
    """Yield the lines of a cluster's problems, or of its risks, in the server's order."""
    if "concerns" not in row and not risks:  # a server of release 2.3
        yield from (f"{item['urgency']:<9}{item['text']}" for item in row["attention"])
    for concern in row.get("concerns", ()):
        if not concern["folded"] and concern.get("is_risk", False) == risks:
            yield from lines_of(concern)


def lines_of(concern: Row) -> Iterator[str]:
    """Yield a concern's title, its details unless it is a risk, and whether waiting helps."""
    planned = f" (planned: {concern['planned']})" if concern["planned"] else ""
    silenced = " (silenced)" if concern["silence"] else ""
    yield f"{concern['urgency']:<9}{concern['title']}{planned}{silenced}"
    details = [] if concern.get("is_risk") else _shown_details(concern)
    yield from (f"{'':<11}{line}" for line in (*details, *next_step_lines(concern)))


def _shown_details(concern: Row) -> list[str]:
    """Return the first details. A full cluster keeps all, because the last say what can be freed."""
    details: list[str] = concern["details"]
    is_about_space = concern.get("id", "").split("/")[1:2] == ["full"]
    if is_about_space or len(details) <= MOST_DETAILS + 1:
        return details
    return [*details[:MOST_DETAILS], "`-o json` has further details"]


def work_lines(row: Row) -> Iterator[str]:
    for work in row.get("work", ()):
        yield f"{work['headline']}: {work['status']}" if work["status"] else work["headline"]


def _share(part: int | None, whole: int | None) -> str | None:
    return None if part is None or not whole else f"{rounded(part)} of {rounded(whole)}"


def labels_text(row: Row) -> str:
    return ",".join(f"{name}={value}" for name, value in row.get("labels", {}).items())


COLUMNS = fields(
    "name",
    state=lambda row: verdict_now(row)["state"],
    risks=risks_text,
    ceph="versions",
    raw_used=lambda row: _share(row["raw_used_bytes"], row["raw_bytes"]),
    safe_capacity_used=lambda row: _share(row["stored_bytes"], row["safe_bytes"]),
    safe_until=lambda row: (row["safe_reached_at"] or "")[:10],
    survives_a_host=lambda row: SURVIVES[row["host_verdict"]["state"]],
    labels=labels_text,
    writable=lambda row: space_left.writable(row.get("space_left")),
)


def _refuse_one_cluster(calls: Calls) -> None:
    if calls.given is not None:
        raise CommandError(
            "This is about all clusters: choose some with --label, not --cluster", code="invalid"
        )


def _of_all(options: argparse.Namespace, calls: Calls) -> Any:
    _refuse_one_cluster(calls)
    columns: Columns = options.shared.columns
    if options.shared.resource in ("event", "request"):
        names = {row["id"]: row["display_name"] for row in calls.read("cluster")}
        columns = {"CLUSTER": lambda row: names.get(row["fsid"], row["fsid"]), **columns}
    return perform(options, calls, columns)


def _search(options: argparse.Namespace, calls: Calls) -> Any:
    _refuse_one_cluster(calls)
    found = calls.read("search", **options.fields, text=" ".join(options.word))
    print_rows(
        found["hits"],
        fields("cluster", kind=lambda hit: noun(hit["resource"]), name="name", note="hint"),
    )
    if more := found["count"] - len(found["hits"]):
        calls.warn(f"{more} more objects match")
    for gap in found["gaps"]:
        what = f"the {noun(gap['resource'])}s of " if gap["resource"] else ""
        calls.warn(f"Not fully searched: {what}{gap['cluster']}. {gap['reason']}")
    return found


def _label(text: str) -> tuple[str, str | None]:
    name, has_value, value = text.partition("=")
    if not has_value and not text.endswith("-"):
        raise argparse.ArgumentTypeError("write NAME=VALUE to set a label, or NAME- to remove one")
    return (name, value) if has_value else (text[:-1], None)


def _set_labels(options: argparse.Namespace, calls: Calls) -> None:
    fsid = calls.id_of("cluster", options.id)
    before = calls.read("cluster", fsid)["labels"]
    row = calls.send("cluster", "update", fsid, {"labels": dict(options.label)}).data
    calls.changed = row["labels"] != before
    print(printable(f"{row['display_name']}: {labels_text(row) or 'no labels'}"))


LABEL = argument("--label", metavar="NAME=VALUE")
CHANGES = local("LABEL", "NAME=VALUE sets a label, and NAME- removes it", _label, nargs="+")

# fmt: off
SUBJECTS = (
    Subject("fleet", "fleet", commands=[
        command("", "list", LABEL, *judging.OPTIONS, only=True, run=overview,
                help="Show all clusters, the worst first, with what needs attention in each"),
        command("alerts", "list", LABEL, resource="alert", run=_of_all, help="List the alerts of all clusters",
                columns=fields("cluster", "severity", "since", "muted", "summary")),
        command("incidents", "list", LABEL, resource="fleet_incident", run=_of_all,
                columns=fields("cluster", "id", "opened_at", "ended_at", "conclusion")),
        command("findings", "list", LABEL, resource="fleet_finding", run=_of_all,
                columns=fields("severity", "title", "clusters")),
        command("requests", "list", LABEL, resource="request", run=_of_all, help="List the requests of all clusters",
                columns=fields("id", "requested_at", "user", "phase", "headline")),
        command("events", "list", LABEL, resource="event", run=_of_all, help="List the events of all clusters",
                columns=fields("when", "severity", "message"))]),
    Subject("search", "search", commands=[
        command("", "list", local("WORD", "A part of the name", nargs="+"), LABEL, without="text", run=_search,
                help="Find hosts, pools, images, buckets and other objects in all clusters")]),
)
SET_LABELS = command("label", "update", argument("CLUSTER", "id", help="Its name or fsid"), CHANGES,
                     without="labels", run=_set_labels)
# fmt: on
