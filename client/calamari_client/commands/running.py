"""The commands that both programs share, and how one is run: its output and exit status."""

from __future__ import annotations

import argparse
import io
import sys
from contextlib import nullcontext, redirect_stdout
from functools import partial
from typing import Any

from ..errors import ApiError, ClientError, OutcomeUnknown, Unavailable, Unreachable
from ..operations import resources
from . import (
    cephx,
    checkup,
    connections,
    declared,
    fleet,
    fs,
    hosts,
    incidents,
    judging,
    layout,
    maintenance,
    mgr_module,
    monitoring,
    monthly_report,
    movement,
    nfs,
    orchestrator,
    owners,
    problems,
    programs,
    rbd,
    recovery,
    s3,
    subvolume,
    usage,
    watching,
    work,
)
from .calls import Calls
from .csv_output import print_csv, rows_of
from .manual import manual_lines
from .output import CSV, DOCUMENTS, print_document, tell, verdict_text

FAILED, CHANGED, NOT_KNOWN, INTERRUPTED = judging.FAILED, 3, judging.NOT_KNOWN, 130
"""Exit statuses; argparse has 2."""
MODULES = (
    fleet,
    work,
    monthly_report,
    monitoring,
    problems,
    connections,
    layout,
    programs,
    rbd,
    recovery,
    fs,
    subvolume,
    nfs,
    s3,
    cephx,
    usage,
    owners,
)
DEPLOYING = hosts, maintenance, orchestrator, declared, mgr_module
SUBJECTS = [
    it for module in (*MODULES, movement, checkup, incidents, *DEPLOYING) for it in module.SUBJECTS
]


def run(options: argparse.Namespace, calls: Calls) -> int:
    """Returns the exit status. Raises ClientError, for `report`."""
    if getattr(options, "watch", False):
        return watching.repeat(partial(_run_once, options, calls), calls)
    return _run_once(options, calls)


def _run_once(options: argparse.Namespace, calls: Calls) -> int:
    try:
        with redirect_stdout(io.StringIO()) if calls.as_json else nullcontext():
            document = options.shared(options, calls)
    except ClientError as error:
        if calls.changed and isinstance(error, (Unreachable, Unavailable)):
            error = OutcomeUnknown(f"{error} (after a change was accepted)")
        error.results = calls.results or error.results
        if isinstance(error, ApiError):
            error.notes = manual_lines(error.risks, calls.server_url)
        raise error from None
    if calls.as_json:
        changes = {"changed": calls.changed, "results": calls.results}
        _print(changes if document is None else document, options)
    if judging.is_plugin(options):
        return calls.status
    return calls.status or (CHANGED if calls.changed and "detailed_exitcode" in options else 0)


def _print(document: Any, options: argparse.Namespace) -> None:
    if options.format != CSV:
        print_document(document, options.format)
        return
    command = options.shared
    rows = rows_of(document, command.words)
    if command.lists and options.columns:
        print_csv(rows, options.columns.split(","))
    elif document == [] and command.operation == "list":
        print_csv(rows, resources()[command.resource].get("columns", ()))
    else:
        print_csv(rows)


def report(program: str, options: argparse.Namespace, error: ClientError) -> int:
    """Returns the exit status."""
    tell(f"{program}: {error}", sys.stderr)
    for note in error.notes:
        tell(note, sys.stderr)
    as_json, more = getattr(options, "format", "") in DOCUMENTS, {}
    if judging.judges(options):  # a script that reads only standard output must not see nothing
        more = {"verdict": judging.unknown(str(error))}
    if as_json:
        problem = {name: getattr(error, name) for name in ("code", "detail", "field", "request_id")}
        print_document({"error": problem, "results": error.results, **more}, options.format)
    is_text = not as_json and getattr(options, "format", "") != CSV
    if more and judging.is_plugin(options):
        with nullcontext() if is_text else redirect_stdout(io.StringIO()):
            return judging.conclude(options, more["verdict"])
    if more and is_text:
        tell(verdict_text(more["verdict"]))
    is_silent = judging.judges(options) and isinstance(error, (Unreachable, Unavailable))
    is_unknown = is_silent or isinstance(error, OutcomeUnknown)
    return NOT_KNOWN if is_unknown and "detailed_exitcode" in options else FAILED
