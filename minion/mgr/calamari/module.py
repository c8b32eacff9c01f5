"""The entry point for ceph-mgr. It stores only Calamari's address and token."""

from __future__ import annotations

import errno
import json
import queue
import sys
import threading
import time
from contextlib import suppress
from typing import Any

import mgr_module
from mgr_module import MgrModule, MgrStandbyModule, NotifyType, Option

from . import commands, self_test
from .backend import Backend
from .link import Link, LinkError
from .map_updates import MAP_COMMANDS, MapUpdates
from .page import Page

STORED = "link"
HEARTBEAT_PERIOD = 2.0
"""Seconds between heartbeats while nothing changes."""
OLDEST_PYTHON = (3, 9)
OPTIONS = [
    Option("web_url", type="str", default="", runtime=True, desc="URL of Calamari's web UI"),
    Option("notify", type="bool", default=True, runtime=True, desc="Send map updates to Calamari"),
    Option(
        "warn_after",
        type="secs",
        default=60,
        runtime=True,
        desc="How long Calamari may be unreachable before a health warning; 0: never warn",
    ),
    Option(
        "server_addr", type="str", default="127.0.0.1", runtime=True, desc="Link page's address"
    ),
    Option(
        "server_port",
        type="int",
        default=0,
        min=0,
        max=65535,
        runtime=True,
        desc="Link page's port; 0: disabled",
    ),
    Option(self_test.KEY, type="str", default="", desc="Written by the self-test"),
]


class Module(Backend, MgrModule):
    COMMANDS = commands.COMMANDS
    MODULE_OPTIONS = OPTIONS
    NOTIFY_TYPES = [NotifyType(kind) for kind in MAP_COMMANDS]
    if hasattr(mgr_module, "CLICommandBase"):  # Ceph 20: each module has a registry of its own
        CLICommand = mgr_module.CLICommandBase.make_registry_subtype("CalamariCLICommand")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.checks: dict[str, Any] | None = None
        self._link: Link | None = None
        self._notifications: queue.SimpleQueue[str] = queue.SimpleQueue()
        self._stopping = False
        self._last_reply = time.monotonic()
        self._error = ""
        self._url = ""
        self._events: set[str] = set()

    @staticmethod
    def can_run() -> tuple[bool, str]:
        right = sys.version_info >= OLDEST_PYTHON
        return right, "" if right else "The module requires Python 3.9 or later"

    def ask(self, name: str, body: dict[str, Any]) -> Any:
        """Raises LinkError."""
        if self._link is None:
            stored = self.get_store(STORED)
            if not stored:
                raise LinkError(
                    "The module is not connected to Calamari: run"
                    " `calamari-ctl mgr-module install` on the server",
                    -errno.ENOTCONN,
                )
            self._link = Link(stored, self.get("mon_map")["fsid"])
        return self._link.call(name, body)

    # The module's thread

    def notify(self, notify_type: Any, notify_id: Any) -> None:
        self._notifications.put(getattr(notify_type, "value", notify_type))

    def config_notify(self) -> None:
        self._notifications.put("")

    def shutdown(self) -> None:
        self._stopping = True
        self._notifications.put("")

    def serve(self) -> None:
        updates, page = (
            MapUpdates(self),
            Page(self, lambda: ("This manager is active. Calamari:", self._web_url())),
        )
        kinds: set[str] = set()
        while not self._stopping:
            try:
                self._heartbeat(updates, kinds)
                page.follow_options()
                self.set_uri(page.url)
            except Exception:  # if this thread ends, HEALTH_ERR lasts until the mgr restarts
                self.log.exception("A heartbeat failed")
            kinds = self._wait()
        page.close()
        if self._link is not None:
            self._link.close()

    def _wait(self) -> set[str]:
        kinds = set()
        with suppress(queue.Empty):
            kinds.add(self._notifications.get(timeout=HEARTBEAT_PERIOD))
            while True:
                kinds.add(self._notifications.get_nowait())
        return kinds & MAP_COMMANDS.keys()

    def _heartbeat(self, updates: MapUpdates, kinds: set[str]) -> None:
        """Send map updates; receive health checks and progress events."""
        began, current = time.monotonic(), self.have_mon_connection()
        sends_maps = current and not self._error and self.get_module_option("notify")
        body = {
            "mgr": self.get_mgr_id(),
            "current": current,
            **(updates.of(kinds) if sends_maps else {}),
        }
        try:
            reply = self.ask("pulse", {**body, "age": time.monotonic() - began})
        except LinkError as error:
            self._on_unreachable(str(error))
            return
        if self._error:
            self.log.info("Calamari is reachable again")
        self._last_reply, self._error, self._url = time.monotonic(), "", reply["url"]
        self._set_checks(reply["checks"])
        self._show_progress(reply["progress"], reply["failed"])

    def _on_unreachable(self, why: str) -> None:
        if why != self._error:
            self.log.warning("%s", why)
        self._error = why
        limit = self.get_module_option("warn_after")
        if not limit:
            self._set_checks({})
        elif time.monotonic() - self._last_reply > limit:
            summary = "Calamari cannot be reached: ceph orch does not work"
            check = {"severity": "warning", "summary": summary, "count": 1, "detail": [why]}
            self._set_checks({"CALAMARI_UNREACHABLE": check})

    def _set_checks(self, checks: dict[str, Any]) -> None:
        if checks != self.checks:
            self.checks = checks
            self.set_health_checks(checks)

    def _show_progress(self, progress: dict[str, Any], failed: dict[str, str]) -> None:
        """In `ceph -s` and `ceph progress`."""
        with suppress(ImportError):  # that module may be off, or still starting
            for event, (message, share) in progress.items():
                self.remote(
                    "progress", "update", event, message, share, [("origin", "calamari")], True
                )
            for event, why in failed.items():
                self.remote("progress", "fail", event, why)
            for event in self._events - progress.keys():
                self.remote("progress", "complete", event)
            self._events = progress.keys() - failed.keys()

    def _web_url(self) -> str:
        return str(self.get_module_option("web_url") or self._url).rstrip("/")

    # Commands

    def handle_command(self, inbuf: str, cmd: dict[str, Any]) -> tuple[int, str, str]:
        try:
            value, text = self._answer(cmd["prefix"].split()[1], inbuf, cmd)
        except LinkError as error:
            return error.code, "", str(error)
        form = cmd.get("format", "plain")
        if form.startswith("json"):
            text = json.dumps(value, indent=2 if form == "json-pretty" else None)
        return 0, text, ""

    def _answer(self, word: str, inbuf: str, cmd: dict[str, Any]) -> tuple[Any, str]:
        if word == "connect":
            link = Link(inbuf or "", self.get("mon_map")["fsid"])
            link.call("status", {})  # a broken link must not replace a working one
            self.set_store(STORED, inbuf)
            self._link = link
            self._notifications.put("")
            return {"address": link.address}, f"Connected to Calamari at {link.address}"
        if word == "login":
            reply = self.ask("login", {"page": cmd.get("page", "")})
            self._url = reply["url"]
            url = self._web_url() + reply["path"]
            return {"url": url}, url
        reply = self.ask("status", {})
        if word == "hosts":
            return reply["problems"], commands.hosts(reply["problems"])
        reply["url"] = self._web_url() or reply["url"]
        return reply, commands.status(reply)

    def self_test(self) -> None:
        self_test.run(self)


class StandbyModule(MgrStandbyModule):
    MODULE_OPTIONS = OPTIONS

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._stopping = threading.Event()

    def serve(self) -> None:
        page = Page(
            self, lambda: ("This manager is a standby. The active one:", self.get_active_uri())
        )
        while not self._stopping.is_set():
            page.follow_options()
            self._stopping.wait(HEARTBEAT_PERIOD)
        page.close()

    def shutdown(self) -> None:
        self._stopping.set()
