"""The browser UI beside the Ceph Dashboard, on the same cluster, in Debian's Chromium.

What a page weighs, when it can be used, what it asks while nobody touches it, what axe-core and
Lighthouse say of it, and how soon a change that somebody made in a shell is to be seen.
"""

from __future__ import annotations

import json
import os
import re
import statistics
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from playwright.sync_api import Browser, BrowserContext, Page, sync_playwright

from calamari_demo.server import ADMIN

from .dashboard import PASSWORD, Dashboard
from .report import Report, Timing
from .stack import Stack
from .ui_maps import ARGUMENTS, CHROMIUM, UI

LIGHTHOUSE = Path(__file__).parent / "lighthouse" / "node_modules" / ".bin" / "lighthouse"
CATEGORIES = ("performance", "accessibility", "best-practices")
VIEWPORT: Any = {"width": 1280, "height": 900}
ROUNDS = 5
IDLE_SECONDS = 60
SETTLE_MS = 15_000
"""After its first load a page is left alone so long before what it asks is counted."""
LOAD_MS = 2000
TRIES = 20
PATIENCE = 60_000
PIXELS_MS = 1000
SHARES = {"cold": 0.25, "warm": 0.5}
KB = 1024
DASHBOARD_SIGN = r"\d+\s*OSDs?"
"""Its health is only an icon. The count of the OSDs comes with the same reply."""

# Notes the moment at which something stands on the page, counted from the start of the navigation.
WATCH = """
(() => {
  const look = () => {
    if (document.body && (%s)) window.usableAt = performance.now();
    else requestAnimationFrame(look);
  };
  requestAnimationFrame(look);
})();
"""
# Notes the moment (on the machine's clock) at which a row's text is as wanted, and was painted.
ROW = """
([name, wanted]) => {
  window.seenAt = undefined;
  const pattern = new RegExp(wanted);
  const look = () => {
    const rows = [...document.querySelectorAll('[role=row], tr')];
    const row = rows.find((one) => one.innerText.split(/\\s/).includes(name));
    if (row && pattern.test(row.innerText)) {
      requestAnimationFrame(() => { window.seenAt = Date.now(); });
    } else requestAnimationFrame(look);
  };
  look();
}
"""


@dataclass
class Side:
    """One of the two interfaces."""

    name: str
    url: str
    login: str
    overview: str
    overview_text: str
    sign_in: Callable[[Page], None]
    pages: tuple[str, ...]
    state: Any = None
    session: str = "{}"
    """What the browser keeps for the tab, as JSON: the Dashboard notes there who has signed in."""
    figures: dict[str, Any] = field(default_factory=dict)


def run(stack: Stack, dashboard: Dashboard) -> Report:
    report = Report(
        "ui_pages", "The browser UI beside the Ceph Dashboard, same cluster, same browser"
    )
    report.rows["peer"] = dashboard.name
    ours, theirs = calamari_side(stack), dashboard_side(dashboard)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=ARGUMENTS)
        for side in (ours, theirs):
            signed_in(browser, side)
        for side in (ours, theirs):
            first_loads(browser, side)
            idle(browser, side)
            axe(browser, side)
            for name, value in side.figures.items():
                report.rows[f"{side.name}: {name}"] = value
        pixels = seen_changes(browser, ours, stack)
        report.rows["calamari: `ceph osd out` returns -> painted"] = pixels
        cookies = "; ".join(f"{one['name']}={one['value']}" for one in ours.state["cookies"])
        browser.close()
    scores = {
        "calamari: Lighthouse, sign-in": lighthouse(ours.url + ours.login),
        "calamari: Lighthouse, overview": lighthouse(ours.url + ours.overview, cookies),
        "dashboard: Lighthouse, sign-in": lighthouse(theirs.url + theirs.login),
    }
    report.rows.update({name: _spoken(found) for name, found in scores.items()})
    report.rows["load of the machine meanwhile"] = round(os.getloadavg()[0], 1)
    _aims(report, ours, pixels, scores)
    return report


def _aims(report: Report, ours: Side, pixels: Timing, scores: dict[str, dict[str, int]]) -> None:
    found = ours.figures
    report.aim("sign-in <= 120 KB", found["sign-in, cold, bytes"] <= 120 * KB)
    report.aim("overview <= 250 KB", found["overview, cold, bytes"] <= 250 * KB)
    for cache, most in SHARES.items():
        row = f"overview, usable {cache}, ms"
        met = found[row] <= most * report.rows[f"dashboard: {row}"]
        report.aim(f"overview, {cache}: at most {most} of the Dashboard's time", met)
    report.aim("idle: <= 2 requests a minute", found["requests of an idle minute"] <= 2)
    report.aim("axe: nothing wrong", found["axe, failing elements"] == 0)
    report.aim(f"change to pixels p95 <= {PIXELS_MS} ms", pixels.p95 <= PIXELS_MS)
    for name, score in scores.items():
        if name.startswith("calamari"):
            text = f"{name}: performance >= 95, accessibility 100, best practices >= 95"
            met = score["performance"] >= 95 and score["best-practices"] >= 95
            report.aim(text, met and score["accessibility"] == 100)


def calamari_side(stack: Stack) -> Side:
    password = stack.server.password()

    def sign_in(page: Page) -> None:
        page.get_by_label("User name").fill(ADMIN)
        page.get_by_label("Password").fill(password)
        page.get_by_role("button", name="Sign in").click()

    root = f"/cluster/{stack.fsid}"
    below = ("", "/health", "/osds", "/pools", "/crush", "/hosts", "/configuration", "/events")
    return Side(
        "calamari", stack.server.url, "/login", root, r"HEALTH_(OK|WARN)",
        sign_in, tuple(root + path for path in below),
    )  # fmt: skip


def dashboard_side(dashboard: Dashboard) -> Side:
    def sign_in(page: Page) -> None:
        page.locator("input[name=username]").fill("bench")
        page.locator("input[name=password]").fill(PASSWORD)
        page.locator("[type=submit]").click()

    below = ("overview", "osd", "pool", "crush-map", "hosts", "configuration", "logs")
    return Side(
        "dashboard", dashboard.url, "/#/login", "/#/overview", DASHBOARD_SIGN,
        sign_in, tuple(f"/#/{path}" for path in below),
    )  # fmt: skip


# -- in the browser -------------------------------------------------------------------------------


@contextmanager
def visitor(browser: Browser, side: Side, *, known: bool) -> Iterator[BrowserContext]:
    context = browser.new_context(
        base_url=side.url, viewport=VIEWPORT, storage_state=side.state if known else None
    )
    if known:
        context.add_init_script(
            f"for (const [k, v] of Object.entries({side.session})) sessionStorage.setItem(k, v)"
        )
    yield context
    context.close()


def signed_in(browser: Browser, side: Side) -> None:
    """Sign in once; what the browser keeps of it is used by all that follows."""
    with visitor(browser, side, known=False) as context:
        page = context.new_page()
        page.goto(side.login)
        side.sign_in(page)
        page.get_by_text(re.compile(side.overview_text)).first.wait_for(timeout=PATIENCE)
        side.state = context.storage_state()
        side.session = page.evaluate("JSON.stringify({...sessionStorage})")


def usable(page: Page, where: str, sign: str) -> float:
    """Milliseconds from the start of the navigation until the expression holds in the page."""
    page.add_init_script(WATCH % sign)
    # Only the part behind the # may differ: that is no navigation
    page.goto("about:blank")
    page.goto(where, wait_until="commit")
    # Asking costs the page time: not before it has had its chance.
    page.wait_for_timeout(LOAD_MS)
    return noted(page, "usableAt")


def overview_sign(side: Side) -> str:
    """The overview can be used when it says how the cluster is."""
    return f"new RegExp({json.dumps(side.overview_text)}).test(document.body.textContent)"


def noted(page: Page, name: str) -> float:
    """What a script has noted, once it has. (wait_for_function needs `eval`, which our policy forbids.)"""
    deadline = time.monotonic() + PATIENCE / 1000
    while (value := page.evaluate(f"window.{name}")) is None:
        if time.monotonic() > deadline:
            raise RuntimeError(f"{page.url}: {name} was not seen")
        page.wait_for_timeout(20)
    return float(value)


def first_loads(browser: Browser, side: Side) -> None:
    for name, where, sign, known in (
        ("sign-in", side.login, "document.querySelector('[type=submit]')?.offsetParent", False),
        ("overview", side.overview, overview_sign(side), True),
    ):
        cold, warm, bytes_, requests = [], [], 0, 0
        for _ in range(ROUNDS):
            with visitor(browser, side, known=known) as context:
                page = context.new_page()
                loaded = Loaded(page)
                cold.append(usable(page, where, sign))
                page.wait_for_timeout(1000)
                bytes_, requests = loaded.bytes, loaded.requests
                warm.append(usable(page, where, sign))
        side.figures[f"{name}, cold, bytes"] = bytes_
        side.figures[f"{name}, cold, requests"] = requests
        side.figures[f"{name}, usable cold, ms"] = round(statistics.median(cold))
        side.figures[f"{name}, usable warm, ms"] = round(statistics.median(warm))


class Loaded:
    """What a page has loaded, as it came over the wire."""

    def __init__(self, page: Page) -> None:
        self.bytes = self.requests = 0
        cdp = page.context.new_cdp_session(page)
        cdp.on("Network.loadingFinished", self._add)
        cdp.send("Network.enable")

    def _add(self, event: dict[str, Any]) -> None:
        self.requests += 1
        self.bytes += int(event["encodedDataLength"])


def idle(browser: Browser, side: Side) -> None:
    with visitor(browser, side, known=True) as context:
        page = context.new_page()
        usable(page, side.overview, overview_sign(side))
        page.wait_for_timeout(SETTLE_MS)
        asked: list[str] = []
        context.on("request", lambda request: asked.append(request.url))
        page.wait_for_timeout(IDLE_SECONDS * 1000)
        side.figures["requests of an idle minute"] = len(asked)
        print(f"  {side.name}, idle:", dict(Counter(urlsplit(url).path for url in asked)))


def axe(browser: Browser, side: Side) -> None:
    """Elements that fail any of axe-core's rules, on all pages together."""
    source = (UI / "node_modules" / "axe-core" / "axe.min.js").read_text()
    failing: dict[str, int] = {}
    with visitor(browser, side, known=True) as context:
        page = context.new_page()
        for where in side.pages:
            page.goto(where)
            page.wait_for_timeout(5000)
            found = page.evaluate(f"{source}; axe.run(document)")
            failing[where.rpartition("/")[2]] = sum(
                len(violation["nodes"]) for violation in found["violations"]
            )
    side.figures["axe, failing elements"] = sum(failing.values())
    side.figures["axe, failing elements by page"] = failing


def seen_changes(browser: Browser, side: Side, stack: Stack) -> Timing:
    """From the end of `ceph osd out 0` (or `in 0`), when the monitors have decided, to the row's paint."""
    took = []
    with visitor(browser, side, known=True) as context:
        page = context.new_page()
        page.goto(f"{side.overview}/osds?view=table")
        page.get_by_role("cell", name="osd.0", exact=True).wait_for(timeout=PATIENCE)
        page.wait_for_timeout(3000)
        try:
            for attempt in range(TRIES):
                verb = "out" if attempt % 2 == 0 else "in"
                page.evaluate(ROW, ["osd.0", rf"\b{verb}\b"])
                stack.ceph("osd", verb, "0")
                decided = time.time()
                took.append(max(0.0, noted(page, "seenAt") / 1000 - decided))
                page.wait_for_timeout(500)
        finally:
            stack.ceph("osd", "in", "0")
    return Timing.of(took)


def lighthouse(url: str, cookies: str = "") -> dict[str, int]:
    """Points of 100 for each category, as on a desk."""
    with tempfile.TemporaryDirectory(prefix="cal-bench-") as directory:
        result, headers = Path(directory) / "result.json", Path(directory) / "headers.json"
        headers.write_text(json.dumps({"Cookie": cookies} if cookies else {}))
        subprocess.run(
            [
                *(str(LIGHTHOUSE), url, "--preset=desktop", "--quiet", "--output=json"),
                *(f"--output-path={result}", f"--extra-headers={headers}"),
                f"--only-categories={','.join(CATEGORIES)}",
                "--chrome-flags=--headless=new --no-sandbox --disable-gpu",
            ],
            env={**os.environ, "CHROME_PATH": CHROMIUM, "HOME": directory},
            check=True,
            timeout=300,
        )
        categories = json.loads(result.read_text())["categories"]
    return {name: round(100 * categories[name]["score"]) for name in CATEGORIES}


def _spoken(scores: dict[str, int]) -> str:
    return ", ".join(f"{name} {score}" for name, score in scores.items())
