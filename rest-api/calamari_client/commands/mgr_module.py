"""`mgr-module`: Calamari behind `ceph orch` (docs/ceph-orch.md)."""

from __future__ import annotations

import argparse
import json
import time
from typing import Any

from ..errors import CommandError, OutcomeUnknown
from ..waiting import POLL_INTERVAL
from .calls import Calls
from .parsers import AddCommand, Group, commands_below

TIMEOUT = 300.0


def install(options: argparse.Namespace, calls: Calls) -> Any:
    body = {"replace_backend": options.replace_backend}
    row = _bring_about(calls, "install_module", body, "connected")
    print(f"Calamari is the backend of ceph orch, by mgr.{row['mgr']}")


def remove(options: argparse.Namespace, calls: Calls) -> Any:
    _bring_about(calls, "remove_module", None, "absent")
    print("The module's token is revoked, and the module is uninstalled")


def link(options: argparse.Namespace, calls: Calls) -> Any:
    found = calls.apply("orchestrator", calls.cluster(), "link").data
    print(json.dumps(found))
    return found


def status(options: argparse.Namespace, calls: Calls) -> Any:
    row = calls.get("orchestrator", calls.cluster()).data["mgr_module"]
    heard = row["mgr"] and f"mgr.{row['mgr']} called at {row['last_contact']}"
    print(
        "; ".join(
            filter(None, [row["state"], heard, row["stale"] and "it has no monitor", row["why"]])
        )
    )
    return row


def _bring_about(calls: Calls, command: str, body: Any, state: str) -> Any:
    """Raises CommandError."""
    fsid, deadline = calls.cluster(), time.monotonic() + (calls.timeout or TIMEOUT)
    told = calls.apply("orchestrator", fsid, command, body).data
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
        told = calls.get("orchestrator", fsid).data
    return row


def add_commands(group: Group, command: AddCommand) -> None:
    add = commands_below(group, command, "mgr-module", "Calamari behind `ceph orch`")
    made = add("install", install, "Install the mgr module and make it the orchestrator backend")
    made.add_argument("--replace-backend", action="store_true", help="in place of cephadm or Rook")
    add("remove", remove, "Uninstall the mgr module and restore the former backend")
    add("status", status, "Show whether the mgr module is connected", False)
    text = "Print address and token, for a module that you install yourself (calamari-ctl only)"
    add("link", link, text).set_defaults(only_on_the_server=True)
