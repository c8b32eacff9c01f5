"""`calamari-ctl mgr-module`: Calamari behind `ceph orch` (docs/ceph-orch.md)."""

from __future__ import annotations

import argparse
import json
import time
from typing import Any

from cthulhu.config import Config

from .common import POLL_INTERVAL, AddCommand, Calls, commands_below
from .errors import CommandError

TIMEOUT = 300.0


def install(options: argparse.Namespace, config: Config) -> None:
    body = {"replace_backend": options.replace_backend}
    row = _bring_about(Calls(options, config), "install_module", body, "connected")
    print(f"Calamari is the backend of ceph orch, by mgr.{row['mgr']}")


def remove(options: argparse.Namespace, config: Config) -> None:
    _bring_about(Calls(options, config), "remove_module", None, "absent")
    print("The module's token is revoked, and the module is uninstalled")


def link(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    reply = calls.client.apply("orchestrator", calls.cluster(), "link", caller=calls.caller)
    print(json.dumps(reply.decode()))


def status(options: argparse.Namespace, config: Config) -> None:
    calls = Calls(options, config)
    row = calls.client.get("orchestrator", calls.cluster()).decode()["mgr_module"]
    heard = row["mgr"] and f"mgr.{row['mgr']} called at {row['last_contact']}"
    print(
        "; ".join(
            filter(None, [row["state"], heard, row["stale"] and "it has no monitor", row["why"]])
        )
    )


def _bring_about(calls: Calls, command: str, body: Any, state: str) -> Any:
    """Raises CommandError."""
    fsid, deadline = calls.cluster(), time.monotonic() + TIMEOUT
    told = calls.client.apply("orchestrator", fsid, command, body, caller=calls.caller).decode()
    said: set[str] = set()
    while (row := told["mgr_module"])["state"] != state:
        if row["why"] or time.monotonic() > deadline:
            why = row["why"] or f"The module is still {row['state']}"
            raise CommandError(f"{why}. Calamari keeps trying: see calamari-ctl mgr-module status")
        for headline in sorted({work["headline"] for work in told["working"]} - said):
            said.add(headline)
            print(headline, flush=True)
        time.sleep(POLL_INTERVAL)
        told = calls.client.get("orchestrator", fsid).decode()
    return row


def add_commands(
    group: argparse._SubParsersAction[argparse.ArgumentParser], command: AddCommand
) -> None:
    add = commands_below(group, command, "mgr-module", "Calamari behind `ceph orch`")
    made = add("install", install, "Install the mgr module and make it the orchestrator backend")
    made.add_argument("--replace-backend", action="store_true", help="in place of cephadm or Rook")
    add("remove", remove, "Uninstall the mgr module and restore the former backend")
    add("status", status, "Show whether the mgr module is connected", False)
    add("link", link, "Print address and token, for a module that you install yourself")
