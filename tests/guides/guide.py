"""Follows a guide of docs/guides: runs its commands in their order, and checks what they print.

    with following("yellow.md", tmp_path, calamari.server) as guide:
        ceph.kill_daemon("osd.1")
        guide.run("calamari status", shows="osd.1 is down", status=1, within=60)

With CALAMARI_WRITE_REFERENCE=1 (`make docs`), the page gets the output and the pictures of this run.
"""

from __future__ import annotations

import os
import re
import sys
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from calamari_demo.server import ADMIN, CalamariServer
from tests.fixtures.ui.browser import admin_session, chromium
from tests.web_ui.screenshots import IMAGES, shoot

from . import terminal
from .page import Page, shortened

GUIDES = Path(__file__).resolve().parents[2] / "docs" / "guides"
WRITE = os.environ.get("CALAMARI_WRITE_REFERENCE") == "1"
COLUMNS = 110
RETRY_SECONDS = 3


class Guide:
    def __init__(self, page: Page, section: str | None, home: Path) -> None:
        self.home = home
        """The operator's home and working directory."""
        self.shown_as: dict[str, str] = {}
        """Addresses and paths of this run, each with the text that stands for it on the page."""
        self.prefix = ""
        """It is put before each command, for example to enter a network namespace."""
        self.environment = _operators_environment(home)
        self.unrun = [example for example in page.examples if section in (None, example.section)]
        assert self.unrun, f"{page.path.name} has no commands in the section {section}"

    def run(
        self,
        beginning: str,
        shows: str,
        *,
        keep: str | None = None,
        status: int | None = 0,
        within: float = 0,
        answers: Mapping[str, str] | None = None,
        values: Mapping[str, str] | None = None,
        timeout: float = 300,
    ) -> str:
        """Run the page's next command, which must have this beginning, and return its output.

        `shows` is a pattern for what the guide's text says about the output. The page must show
        it too, because the rest differs from run to run. A command that only reads is repeated
        for `within` seconds until it matches. `keep` shortens the page's output to the matching
        lines. `values` replaces patterns in the command by what the reader takes from an earlier
        output, such as an id.
        """
        example = self.unrun.pop(0)
        assert example.command.startswith(beginning), f"The next command is {example.command}"
        for pattern, value in (values or {}).items():
            example.command = re.sub(pattern, value, example.command)
        deadline = time.monotonic() + within
        while True:
            ended = self.type(example.command, answers, timeout)
            is_expected = status in (None, ended.status) and _has(ended.screen, shows)
            if is_expected or time.monotonic() >= deadline:
                break
            time.sleep(RETRY_SECONDS)
        print(f"$ {example.command}\n{ended.screen}\n", flush=True)
        assert is_expected, f"Not {shows!r} with status {status}: {ended.status}\n{ended.screen}"
        if WRITE:
            example.output = shortened(ended.screen, keep) if keep else ended.screen
        assert _has(example.output, shows), f"The page does not show {shows!r}: make docs"
        return ended.screen

    def type(
        self, command: str, answers: Mapping[str, str] | None = None, timeout: float = 300
    ) -> terminal.Ended:
        """Run any command in the operator's terminal, with the page's addresses and paths."""
        for actual, shown in self.shown_as.items():
            command = command.replace(shown, actual)
        ended = terminal.run(
            self.prefix + command, self.home, self.environment, answers or {}, timeout
        )
        screen = ended.screen
        for actual, shown in self.shown_as.items():
            screen = screen.replace(actual, shown)
        return terminal.Ended(ended.status, screen)

    def log_in(self, server: CalamariServer) -> None:
        login = f"calamari login {server.url} --username {ADMIN} --allow-http"
        ended = self.type(login, {"Password: ": server.password()})
        assert ended.status == 0, ended.screen
        self.shown_as[server.url] = "http://127.0.0.1:8000"

    def provide(self, name: str, script: str) -> None:
        """Put a shell script on the operator's PATH, in place of a program that cannot run here."""
        program = self.home / "bin" / name
        program.parent.mkdir(exist_ok=True)
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)


def _has(output: str, pattern: str) -> bool:
    return re.search(pattern, output, re.MULTILINE) is not None


def _operators_environment(home: Path) -> dict[str, str]:
    unwanted = ("CALAMARI_URL", "CALAMARI_TOKEN", "CALAMARI_CONFIG")
    environment = {name: value for name, value in os.environ.items() if name not in unwanted}
    return environment | {
        "HOME": str(home),
        "XDG_CONFIG_HOME": str(home / ".config"),
        "XDG_DATA_HOME": str(home / ".local/share"),
        "PATH": f"{home}/bin:{sys.prefix}/bin:{os.environ['PATH']}",
        "COLUMNS": str(COLUMNS),
        "NO_COLOR": "1",
    }


@contextmanager
def following(
    name: str, home: Path, server: CalamariServer | None, section: str | None = None
) -> Iterator[Guide]:
    """Yield the guide, or one section of it, logged in to `server`. Each command must be run."""
    page = Page(GUIDES / name)
    guide = Guide(page, section, home)
    if server:
        guide.log_in(server)
    yield guide
    assert not guide.unrun, f"The test has not run {guide.unrun[0].command}"
    if WRITE:
        page.save()


def take_picture(name: str, server: CalamariServer, path: str, height: int = 720) -> None:
    """Save the page of the web UI at `path` in docs/images, if the pages are being written."""
    if not WRITE:
        return
    with chromium() as browser:
        context = browser.new_context(
            base_url=server.url,
            storage_state=admin_session(browser, server),
            viewport={"width": 1280, "height": height},
        )
        shoot(context.new_page(), "", path, IMAGES / name)
