"""`mgr-module`: Calamari behind `ceph orch` (docs/orchestrator.md)."""

from __future__ import annotations

import argparse
import json
import time
from typing import Any

from ..errors import CommandError, OutcomeUnknown
from ..waiting import POLL_INTERVAL
from .calls import Calls
from .command import command
from .output import tell
from .subjects import Subject

TIMEOUT = 300.0


def install(options: argparse.Namespace, calls: Calls) -> Any:
    row = _bring_about(options, calls, "connected")
    tell(f"Calamari is the backend of ceph orch, by mgr.{row['mgr']}")


def remove(options: argparse.Namespace, calls: Calls) -> Any:
    _bring_about(options, calls, "absent")
    print("The module's token is revoked, and the module is uninstalled")


def link(options: argparse.Namespace, calls: Calls) -> Any:
    found = calls.send("orchestrator", "link", calls.cluster()).data
    print(json.dumps(found))
    return found


def status(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.read("orchestrator", calls.cluster())["mgr_module"]
    heard = row["mgr"] and f"mgr.{row['mgr']} called at {row['last_contact']}"
    parts = row["state"], heard, row["stale"] and "it has no monitor", row["why"]
    tell("; ".join(filter(None, parts)))
    return row


def _bring_about(options: argparse.Namespace, calls: Calls, state: str) -> Any:
    """Raises CommandError."""
    fsid, deadline = calls.cluster(), time.monotonic() + (calls.timeout or TIMEOUT)
    told = calls.send("orchestrator", options.shared.operation, fsid, options.fields).data
    said: set[str] = set()
    while (row := told["mgr_module"])["state"] != state:
        if row["why"] or time.monotonic() > deadline:
            why = row["why"] or f"The module is still {row['state']}"
            kind = CommandError if row["why"] else OutcomeUnknown
            raise kind(f"{why}. Calamari keeps trying: see {calls.program} mgr-module status")
        for headline in sorted({work["headline"] for work in told["working"]} - said):
            said.add(headline)
            calls.say(headline)
        time.sleep(POLL_INTERVAL)
        told = calls.read("orchestrator", fsid)
    return row


# fmt: off
SUBJECTS = (
    Subject("mgr-module", "orchestrator", help="Calamari as the backend of `ceph orch`", id=False, commands=[
        command("install", "install_module", run=install),
        command("remove", "remove_module", run=remove),
        command("status", "get", only=True, help="Show whether the module is connected", run=status),
        command("link", "link", run=link)]),
)
# fmt: on
