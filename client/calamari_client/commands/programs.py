"""`ceph` and `run`: Ceph's own programs, on a monitor's host. Their output is passed on as it is."""

from __future__ import annotations

import argparse
import sys
from typing import Any

from ..errors import RequestFailed
from .calls import Calls
from .command import command
from .subjects import Subject


def ceph(options: argparse.Namespace, calls: Calls) -> Any:
    body = {**options.fields, "command": ["ceph", *options.words], "timeout": calls.timeout}
    done = calls.send("cli", "create", fields=body).data
    print(done["out"], end="", flush=True)
    print(done["err"], end="", file=sys.stderr)
    calls.status = done["status"]
    return done


def run(options: argparse.Namespace, calls: Calls) -> Any:
    body = {**options.fields, "command": options.words}
    request = calls.send("async_command", "create", fields=body).data["request_id"]
    last: dict[str, Any] = {"next": 0, "exit_status": None}
    texts, calls.progress = [], sys.stderr

    def print_output() -> None:
        while True:
            last.update(calls.read("request", request, "output", offset=last["next"]))
            if last.get("withheld"):
                calls.warn("your role may not see the output, which can contain a secret")
            texts.append(last["text"])
            print(last["text"], end="", flush=True)
            if not last["text"] or last["next"] >= last["total"]:
                return

    try:
        calls.follow(request, print_output)
    except RequestFailed:
        if (last["exit_status"] or 0) <= 0:
            raise
        calls.status = last["exit_status"]
    return {"request_id": request, "out": "".join(texts), "status": calls.status}


CEPH = "Run `ceph` with these arguments, and pass on its output and exit status"
RUN = "Run a long ceph, rbd or radosgw-admin command as a request, and follow its output"
# fmt: off
SUBJECTS = (
    Subject("ceph", "cli", [command(
        "", "create", help=CEPH, without="command timeout", passes_on=True, run=ceph)]),
    Subject("run", "async_command", [command(
        "", "create", help=RUN, without="command", passes_on=True, run=run)]),
)
# fmt: on
