"""The module as ceph-mgr finds it. It keeps where Calamari is and its token, and no state."""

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
from .news import QUESTIONS, News
from .page import Page

STORED = "link"
PULSE = 2.0
"""Seconds between two calls while nothing happens."""
OLDEST_PYTHON = (3, 9)
OPTIONS = [
    Option("web_url", type="str", default="", runtime=True, desc="Where browsers find Calamari"),
    Option("notify", type="bool", default=True, runtime=True, desc="Hand changes to Calamari"),
    Option(
        "warn_after",
        type="secs",
        default=60,
        runtime=True,
        desc="Time without Calamari until a health warning; 0: never",
    ),
    Option(
        "server_addr", type="str", default="127.0.0.1", runtime=True, desc="Address of the page"
    ),
    Option(
        "server_port",
        type="int",
        default=0,
        min=0,
        max=65535,
        runtime=True,
        desc="Port of the page; 0: none",
    ),
    Option(self_test.KEY, type="str", default="", desc="Written by the self-test"),
]


class Module(Backend, MgrModule):
    COMMANDS = commands.COMMANDS
    MODULE_OPTIONS = OPTIONS
    NOTIFY_TYPES = [NotifyType(kind) for kind in QUESTIONS]
    if hasattr(mgr_module, "CLICommandBase"):  # Ceph 20: each module has a registry of its own
        CLICommand = mgr_module.CLICommandBase.make_registry_subtype("CalamariCLICommand")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.checks: dict[str, Any] | None = None
        self._link: Link | None = None
        self._told: queue.SimpleQueue[str] = queue.SimpleQueue()
        self._ending = False
        self._heard_at = time.monotonic()
        self._trouble = ""
        self._url = ""
        self._events: set[str] = set()

    @staticmethod
    def can_run() -> tuple[bool, str]:
        right = sys.version_info >= OLDEST_PYTHON
        return right, "" if right else "It needs Python 3.9 or later"

    def ask(self, name: str, body: dict[str, Any]) -> Any:
        """Raises LinkError."""
        if self._link is None:
            stored = self.get_store(STORED)
            if not stored:
                raise LinkError(
                    "The module does not know where Calamari is: run `calamari-ctl mgr-module install` there",
                    -errno.ENOTCONN,
                )
            self._link = Link(stored, self.get("mon_map")["fsid"])
        return self._link.call(name, body)

    # Its own thread

    def notify(self, notify_type: Any, notify_id: Any) -> None:
        self._told.put(getattr(notify_type, "value", notify_type))

    def config_notify(self) -> None:
        self._told.put("")

    def shutdown(self) -> None:
        self._ending = True
        self._told.put("")

    def serve(self) -> None:
        news, page = (
            News(self),
            Page(self, lambda: ("This manager is active. Calamari:", self._web_url())),
        )
        kinds: set[str] = set()
        while not self._ending:
            try:
                self._pulse(news, kinds)
                page.follow_options()
                self.set_uri(page.url)
            except Exception:  # a module whose thread ends is HEALTH_ERR until the manager restarts
                self.log.exception("A pulse failed")
            kinds = self._wait()
        page.close()
        if self._link is not None:
            self._link.close()

    def _wait(self) -> set[str]:
        kinds = set()
        with suppress(queue.Empty):
            kinds.add(self._told.get(timeout=PULSE))
            while True:
                kinds.add(self._told.get_nowait())
        return kinds & QUESTIONS.keys()

    def _pulse(self, news: News, kinds: set[str]) -> None:
        """Tell what has changed, and hear what only Calamari knows."""
        began, current = time.monotonic(), self.have_mon_connection()
        tells = current and not self._trouble and self.get_module_option("notify")
        body = {"mgr": self.get_mgr_id(), "current": current, **(news.of(kinds) if tells else {})}
        try:
            told = self.ask("pulse", {**body, "age": time.monotonic() - began})
        except LinkError as error:
            self._miss(str(error))
            return
        if self._trouble:
            self.log.info("Calamari answers again")
        self._heard_at, self._trouble, self._url = time.monotonic(), "", told["url"]
        self._raise(told["checks"])
        self._show(told["progress"], told["failed"])

    def _miss(self, why: str) -> None:
        if why != self._trouble:
            self.log.warning("%s", why)
        self._trouble = why
        limit = self.get_module_option("warn_after")
        if not limit:
            self._raise({})
        elif time.monotonic() - self._heard_at > limit:
            summary = "Calamari cannot be reached: ceph orch does not work"
            check = {"severity": "warning", "summary": summary, "count": 1, "detail": [why]}
            self._raise({"CALAMARI_UNREACHABLE": check})

    def _raise(self, checks: dict[str, Any]) -> None:
        if checks != self.checks:
            self.checks = checks
            self.set_health_checks(checks)

    def _show(self, progress: dict[str, Any], failed: dict[str, str]) -> None:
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
            link.call("status", {})  # one that does not work replaces none that does
            self.set_store(STORED, inbuf)
            self._link = link
            self._told.put("")
            return {"address": link.address}, f"Connected to Calamari at {link.address}"
        if word == "login":
            told = self.ask("login", {"page": cmd.get("page", "")})
            self._url = told["url"]
            url = self._web_url() + told["path"]
            return {"url": url}, url
        told = self.ask("status", {})
        if word == "hosts":
            return told["problems"], commands.hosts(told["problems"])
        told["url"] = self._web_url() or told["url"]
        return told, commands.status(told)

    def self_test(self) -> None:
        self_test.run(self)


class StandbyModule(MgrStandbyModule):
    MODULE_OPTIONS = OPTIONS

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._ending = threading.Event()

    def serve(self) -> None:
        page = Page(
            self, lambda: ("This manager stands by. The active one:", self.get_active_uri())
        )
        while not self._ending.is_set():
            page.follow_options()
            self._ending.wait(PULSE)
        page.close()

    def shutdown(self) -> None:
        self._ending.set()
