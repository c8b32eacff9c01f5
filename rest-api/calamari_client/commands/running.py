"""Adds the shared commands to a program, and runs one: its output and exit status."""

from __future__ import annotations

import argparse
import io
import sys
from contextlib import nullcontext, redirect_stdout

from ..errors import ClientError, OutcomeUnknown, Unavailable, Unreachable
from . import (
    asking,
    cephx,
    declared,
    fs,
    keys,
    mgr_module,
    nfs,
    orchestrator,
    overview,
    rbd,
    s3,
    subvolume,
    usage,
)
from .calls import Calls, wants_json
from .output import print_json
from .parsers import Group, Run, add_command

FAILED, CHANGED, NOT_KNOWN, INTERRUPTED = 1, 3, 4, 130
"""Exit statuses; argparse has 2."""


def add_commands(group: Group) -> None:
    storage = rbd, fs, subvolume, nfs, s3, usage, cephx
    for module in (keys, orchestrator, declared, mgr_module, overview, *storage):
        module.add_commands(group, _add_shared)


def _add_shared(
    group: Group, name: str, run: Run, text: str, audited: bool = True
) -> argparse.ArgumentParser:
    made = add_command(group, name, run, text, audited)
    if audited:
        asking.add_options(made)
    return made


def run(options: argparse.Namespace, calls: Calls) -> int:
    """Returns the exit status. Raises ClientError, for `report`."""
    as_json = wants_json(options)
    try:
        with redirect_stdout(io.StringIO()) if as_json else nullcontext():
            document = options.shared(options, calls)
    except ClientError as error:
        if calls.changed and isinstance(error, (Unreachable, Unavailable)):
            error = OutcomeUnknown(f"{error} (after a change was accepted)")
        error.results = calls.results or error.results
        raise error from None
    if as_json:
        changes = {"changed": calls.changed, "results": calls.results}
        print_json(changes if document is None else document)
    return CHANGED if calls.changed and "detailed_exitcode" in options else 0


def report(program: str, options: argparse.Namespace, error: ClientError) -> int:
    """Returns the exit status."""
    print(f"{program}: {error}", file=sys.stderr)
    if getattr(options, "format", "") == "json":
        problem = {name: getattr(error, name) for name in ("code", "detail", "field", "request_id")}
        print_json({"error": problem, "results": error.results})
    is_unknown = isinstance(error, OutcomeUnknown)
    return NOT_KNOWN if is_unknown and "detailed_exitcode" in options else FAILED
