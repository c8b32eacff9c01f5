"""Debian's Chromium, driven by Playwright, and what the tests of the UI do in it again and again."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, Locator, Page, expect, sync_playwright

from calamari_demo.server import ADMIN, CalamariServer

# The same engine without what only a window needs.
CHROMIUM = "/usr/bin/chromium-headless-shell"
ARGUMENTS = [
    "--no-sandbox",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
]
UI = Path(__file__).parents[2] / "webapp" / "ui"
# The build that the server shows (settings.py reads the same).
DIST = Path(os.environ.get("CALAMARI_UI") or UI / "dist")
# Generous: the machine that runs the tests runs a whole cluster besides.
PATIENCE = 20_000


@contextmanager
def chromium() -> Iterator[Browser]:
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=ARGUMENTS)
        yield browser
        browser.close()


def sign_in(page: Page, username: str, password: str) -> None:
    """Fill in and send the sign-in form; does not wait for what comes of it."""
    page.get_by_label("User name").fill(username)
    page.get_by_label("Password").fill(password)
    page.get_by_role("button", name="Sign in").click()


def session_of(browser: Browser, url: str, username: str, password: str) -> Any:
    """A storage state for new contexts: the cookies of somebody who has signed in."""
    context = browser.new_context(base_url=url)
    page = context.new_page()
    page.goto("/login")
    sign_in(page, username, password)
    page.wait_for_url("**/cluster/*", timeout=PATIENCE)
    state = context.storage_state()
    context.close()
    return state


def admin_session(browser: Browser, server: CalamariServer) -> Any:
    return session_of(browser, server.url, ADMIN, server.password())


def chip(page: Page) -> Any:
    """The chip that says whether the page shows the present."""
    return page.get_by_test_id("live-chip")


def wait_for_focus(over: Locator) -> None:
    """Wait until a dialog or menu hears the keys. A test is faster with its Escape than any hand."""
    expect(over.locator(":focus")).to_have_count(1, timeout=PATIENCE)


def osds_tile(page: Page) -> Any:
    """How many OSDs are up and in, on the overview: `3 up · 3 in`."""
    return page.get_by_test_id("osds")


def open_overview(page: Page) -> None:
    """Go to the overview and wait until it shows the cluster, live."""
    page.goto("/")
    expect(osds_tile(page)).to_contain_text("up", timeout=PATIENCE)
    expect(page.get_by_role("heading", name="Health checks")).to_be_visible(timeout=PATIENCE)
    expect(chip(page)).to_have_text("live", timeout=PATIENCE)


def card(page: Page, title: str) -> Any:
    return page.get_by_role("region", name=re.compile(rf"^{title}$"))


CUT_OFF = """
[...document.querySelectorAll('#content table')].flatMap((table) => {
  const box = table.parentElement, name = table.getAttribute('aria-label');
  const over = Math.max(box.scrollWidth - box.clientWidth, box.getBoundingClientRect().right - innerWidth);
  const clamped = [...table.querySelectorAll('td span[title]')].filter((it) => it.scrollHeight > it.clientHeight + 4 && it.clientHeight);
  return [...(over > 1 ? [`${name}: ${over} px too wide`] : []), ...clamped.map((it) => `${name}: ${it.title}`)];
})
"""


def cut_off(page: Page) -> list[str]:
    """The tables that are wider than their place, and the names in them that are shortened."""
    return page.evaluate(CUT_OFF)


COLOUR_RULES = ("color-contrast", "link-in-text-block")
SETTLING = 4
"""Looks at a page: a dialog or notification that is fading has little contrast for a moment."""


def violations(page: Page, *, colours_only: bool = False, without_frame: bool = False) -> list[str]:
    """What axe-core, with all of its rules, finds wrong with the page as it is now.

    The frame around the content is the same on each page: it need not be looked at in all states.
    """
    source = (UI / "node_modules" / "axe-core" / "axe.min.js").read_text()
    # What has passed is not listed node by node, which takes longer than the rules themselves.
    options: dict[str, Any] = {"resultTypes": ["violations"]}
    if colours_only:
        options["runOnly"] = {"type": "rule", "values": COLOUR_RULES}
    where = json.dumps({"include": ["#content", "[role=dialog]"]}) if without_frame else "document"
    for _ in range(SETTLING):
        found = page.evaluate(f"{source}; axe.run({where}, {json.dumps(options)})")
        if not found["violations"]:
            break
        page.wait_for_timeout(300)
    return [
        f"{violation['id']}: {node['html'][:200]} {node['failureSummary']}"
        for violation in found["violations"]
        for node in violation["nodes"]
    ]
