"""The commands that both programs share, and how one is run: its output and exit status."""

from __future__ import annotations

import argparse
import io
import sys
from contextlib import nullcontext, redirect_stdout

from ..errors import ClientError, OutcomeUnknown, Unavailable, Unreachable
from . import (
    cephx,
    checkup,
    connections,
    declared,
    fs,
    hosts,
    incidents,
    layout,
    mgr_module,
    monitoring,
    movement,
    nfs,
    orchestrator,
    programs,
    rbd,
    s3,
    subvolume,
    usage,
)
from .calls import Calls
from .output import print_json, tell

FAILED, CHANGED, NOT_KNOWN, INTERRUPTED = 1, 3, 4, 130
"""Exit statuses; argparse has 2."""
MODULES = monitoring, connections, layout, programs, rbd, fs, subvolume, nfs, s3, cephx, usage
DEPLOYING = hosts, orchestrator, declared, mgr_module
SUBJECTS = [
    it for module in (*MODULES, movement, checkup, incidents, *DEPLOYING) for it in module.SUBJECTS
]


def run(options: argparse.Namespace, calls: Calls) -> int:
    """Returns the exit status. Raises ClientError, for `report`."""
    try:
        with redirect_stdout(io.StringIO()) if calls.as_json else nullcontext():
            document = options.shared(options, calls)
    except ClientError as error:
        if calls.changed and isinstance(error, (Unreachable, Unavailable)):
            error = OutcomeUnknown(f"{error} (after a change was accepted)")
        error.results = calls.results or error.results
        raise error from None
    if calls.as_json:
        changes = {"changed": calls.changed, "results": calls.results}
        print_json(changes if document is None else document)
    return calls.status or (CHANGED if calls.changed and "detailed_exitcode" in options else 0)


def report(program: str, options: argparse.Namespace, error: ClientError) -> int:
    """Returns the exit status."""
    tell(f"{program}: {error}", sys.stderr)
    if getattr(options, "format", "") == "json":
        problem = {name: getattr(error, name) for name in ("code", "detail", "field", "request_id")}
        print_json({"error": problem, "results": error.results})
    is_unknown = isinstance(error, OutcomeUnknown)
    return NOT_KNOWN if is_unknown and "detailed_exitcode" in options else FAILED
