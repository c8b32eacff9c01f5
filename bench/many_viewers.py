"""100 open overviews and a Prometheus, while a rack of a cluster with 10,000 OSDs fails.

Each interface has the cluster to itself, and a real browser shows which URLs its overview reads.
Calamari's page stays open as one of the viewers, and the others repeat each of its calls at once.
"""

from __future__ import annotations

import asyncio
import os
import re
import statistics
import time
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path

from playwright.async_api import Page, Request, async_playwright

from calamari_demo.api_client import ApiClient
from calamari_demo.big_cluster import create_big_cluster
from calamari_demo.ceph_bootstrap import MGR_MODULES
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.server import ADMIN

from . import usage
from .dashboard import PASSWORD, Dashboard, newest_ceph
from .report import Report
from .stack import DASHBOARD_OFFSET, Stack, calamari, scratch
from .ui_maps import ARGUMENTS, CHROMIUM
from .viewers import Sign, Viewer, viewers

MANY = 100
OUR_ROUNDS, THEIR_ROUNDS = (1, MANY, MANY, 1), (1, MANY)
"""The numbers of viewers. A rack stays down, so each round has more failed OSDs than the last."""
BEFORE, AFTER = 5, 35
"""The seconds that are measured around the failure."""
LOADING, IDLE, SETTLING, SCRAPE_EVERY = 20, 30, 10, 15
SELDOM, OF_METRICS = 300, 60
"""The periods of Calamari's polls. The viewers poll all URLs of the page, which is more than it does."""
MOST_SECONDS, MOST_LOAD = 3, 1.1
PLACEMENT_GROUPS = int(os.environ.get("BENCH_PGS", "32768"))
EXPORTER_OFFSET = DASHBOARD_OFFSET + 1

# Notes the time at which the tile of the OSDs has the text, and has been painted
WATCH = """
(text) => {
  window.shownAt = undefined;
  const look = () => {
    if (document.querySelector('[data-testid=osds]').textContent.startsWith(text))
      requestAnimationFrame(() => { window.shownAt = Date.now() / 1000; });
    else setTimeout(look, 20);
  };
  look();
}
"""


@dataclass
class Interface:
    logins: list[Mapping[str, str]]
    """The headers of each viewer."""
    polls: dict[str, float]
    count_path: str
    """The URL with this part has the number of OSDs that are up."""
    exporter: str
    exporter_login: Mapping[str, str]
    stream: str | None = None
    page: Page | None = None


@dataclass
class Round:
    viewers: int
    delays: list[float] = field(default_factory=list)
    """The seconds from the monitor's commit, for each viewer that has shown the failure."""
    cpu: Counter[str] = field(default_factory=Counter)
    statuses: Counter[str] = field(default_factory=Counter)
    scrape_delay: float | None = None

    @property
    def slowest(self) -> float:
        return max(self.delays) if len(self.delays) == self.viewers else float("inf")

    def figures(self) -> dict[str, object]:
        return {
            "viewers that show it": len(self.delays),
            "median, s": round(statistics.median(self.delays), 2) if self.delays else None,
            "slowest, s": round(max(self.delays), 2) if self.delays else None,
            "Prometheus, s": self.scrape_delay and round(self.scrape_delay, 1),
            "CPU, s": {name: round(seconds, 2) for name, seconds in self.cpu.items()},
            "replies": dict(self.statuses),
        }


def run() -> Report:
    report = Report("many_viewers", "100 overviews while a rack of 10,000 OSDs fails")
    report.rows["placement groups"] = PLACEMENT_GROUPS
    racks = (f"rack{number:02d}" for number in count())
    with newest_ceph(), scratch() as (directory, port):
        cluster = create_big_cluster(
            directory / "ceph",
            port,
            placement_groups=PLACEMENT_GROUPS,
            timeout=400,
            with_metadata=True,
        )
        # Maps of its own would make the rounds differ
        cluster.ceph("config", "set", "mgr", "mgr/balancer/active", "false", "--force")
        with calamari(cluster, directory, port) as stack:
            ours = asyncio.run(_measure_calamari(stack, racks))
        _summarize(report, "Calamari", ours)
        exporter = _enable_exporter(cluster, port + EXPORTER_OFFSET)
        dashboard = Dashboard(cluster, port + DASHBOARD_OFFSET)
        theirs = asyncio.run(_measure_dashboard(dashboard, exporter, cluster, racks))
        _summarize(report, dashboard.name, theirs)
    is_quick = all(it.slowest <= MOST_SECONDS for it in ours if it.viewers == MANY)
    report.aim(f"all viewers show it within {MOST_SECONDS} s", is_quick)
    text = f"monitor and manager: at most {MOST_LOAD} times the CPU time with one viewer"
    report.aim(text, _load_ratio(ours) <= MOST_LOAD)
    return report


def _summarize(report: Report, name: str, rounds: list[Round]) -> None:
    for number, each in enumerate(rounds, 1):
        report.rows[f"{name}, round {number}, viewers: {each.viewers}"] = each.figures()
    report.rows[f"{name}, load over that with one viewer"] = round(_load_ratio(rounds), 2)


def _load_ratio(rounds: list[Round]) -> float:
    def load(viewers: int) -> float:
        chosen = [it for it in rounds if it.viewers == viewers]
        return statistics.fmean(it.cpu["mon.a"] + it.cpu["mgr.x"] for it in chosen)

    return load(MANY) / load(1)


async def _measure_calamari(stack: Stack, racks: Iterator[str]) -> list[Round]:
    url, password = stack.server.url, stack.server.password()
    logins = [_session(url, password) for _ in range(MANY)]
    async with _browser_page() as page:
        await page.goto(f"{url}/login")
        await page.get_by_label("User name").fill(ADMIN)
        await page.get_by_label("Password").fill(password)
        await page.get_by_role("button", name="Sign in").click()
        await page.get_by_test_id("osds").wait_for()
        loaded = await _open(page, f"{url}/cluster/{stack.fsid}")
        interface = Interface(
            logins,
            {call: OF_METRICS if "/metrics/" in call else SELDOM for call in loaded},
            count_path="/fleet?",
            exporter=f"{url}/metrics/prometheus",
            exporter_login=stack.api.headers,
            stream=f"{url}/api/v2/stream",
            page=page,
        )
        watched = dict.fromkeys(("cthulhu", "web"), stack.server.directory)
        return [await _round(interface, stack.cluster, next(racks), n, watched) for n in OUR_ROUNDS]


def _session(url: str, password: str) -> Mapping[str, str]:
    client = ApiClient(url)
    client.login(ADMIN, password)
    return client.session_headers()


async def _measure_dashboard(
    dashboard: Dashboard, exporter: str, cluster: CephCluster, racks: Iterator[str]
) -> list[Round]:
    async with _browser_page() as page:
        await page.goto(f"{dashboard.url}/#/login")
        await page.locator("input[name=username]").fill("bench")
        await page.locator("input[name=password]").fill(PASSWORD)
        await page.locator("[type=submit]").click()
        await page.get_by_text(re.compile(r"\d+\s*OSDs?")).first.wait_for()
        await _open(page, f"{dashboard.url}/#/overview")
        polls = await _polls(page)
    interface = Interface([dashboard.headers] * MANY, polls, "/health/snapshot", exporter, {})
    return [await _round(interface, cluster, next(racks), n, {}) for n in THEIR_ROUNDS]


def _enable_exporter(cluster: CephCluster, port: int) -> str:
    """Enable the manager's module `prometheus`, and return its URL. It runs after the next restart."""
    (cluster.directory / "mgr_modules/prometheus").symlink_to(MGR_MODULES / "prometheus")
    for name, value in (("server_addr", "127.0.0.1"), ("server_port", str(port))):
        cluster.ceph("config", "set", "mgr", f"mgr/prometheus/{name}", value, "--force")
    cluster.ceph("mgr", "module", "enable", "prometheus", "--force")
    return f"http://127.0.0.1:{port}/metrics"


@asynccontextmanager
async def _browser_page() -> AsyncIterator[Page]:
    async with async_playwright() as playwright:
        browser = await playwright.chromium.launch(executable_path=CHROMIUM, args=ARGUMENTS)
        page = await browser.new_page(viewport={"width": 1440, "height": 900}, locale="en-US")
        page.set_default_timeout(180_000)
        yield page
        await browser.close()


async def _open(page: Page, url: str) -> list[str]:
    """Open the page, and return the URLs that it loads."""
    await page.goto("about:blank")
    calls: list[str] = []
    with _calls_of(page, calls.append):
        await page.goto(url)
        await asyncio.sleep(LOADING)
    return calls


async def _polls(page: Page) -> dict[str, float]:
    """Return the period of each URL that the idle page reads."""
    calls: list[str] = []
    with _calls_of(page, calls.append):
        await asyncio.sleep(IDLE)
    return {call: IDLE / times for call, times in Counter(calls).items()}


@contextmanager
def _calls_of(page: Page | None, on_call: Callable[[str], None]) -> Iterator[None]:
    def note(request: Request) -> None:
        if request.resource_type in ("fetch", "xhr") and request.method == "GET":
            on_call(request.url)

    if page:
        page.on("request", note)
    yield
    if page:
        page.remove_listener("request", note)


async def _round(
    interface: Interface, cluster: CephCluster, rack: str, number: int, watched: dict[str, Path]
) -> Round:
    """Let a rack fail in front of this number of viewers."""
    page, found = interface.page, Round(number)
    watched = watched | dict.fromkeys(("mon.a", "mgr.x"), cluster.directory)
    osds = cluster.command("osd ls-tree", name=rack)
    up = cluster.command("osd stat")["num_up_osds"] - len(osds)
    in_page = Sign(interface.count_path, re.compile(rb'"up": ?%d\b' % up))
    in_scrape = Sign("", re.compile(rb'\nceph_osd_up{[^}]*"osd\.%d"[^}]*} 0' % osds[0]))
    logins = interface.logins[: number - 1 if page else number]
    scrapes = {interface.exporter: SCRAPE_EVERY}
    async with (
        viewers(logins, interface.polls, interface.stream, in_page) as pages,
        viewers([interface.exporter_login], scrapes, None, in_scrape) as (prometheus,),
    ):
        if page:
            await page.evaluate(WATCH, f"{up:,} up")
        with _calls_of(page, lambda url: _repeat(pages, url)):
            await asyncio.sleep(SETTLING)
            before = _cpu_seconds(watched)
            await asyncio.sleep(BEFORE)
            failed_at = await asyncio.to_thread(_fail, cluster, osds)
            await asyncio.sleep(AFTER)
            found.cpu = _cpu_seconds(watched) - before
    times = [max(it.shown_at, it.announced_at or 0) for it in pages if it.shown_at]
    if page and (painted_at := await page.evaluate("window.shownAt")):
        times.append(painted_at)
    found.delays = [when - failed_at for when in times]
    found.scrape_delay = prometheus.shown_at and prometheus.shown_at - failed_at
    found.statuses = sum((it.statuses for it in pages), prometheus.statuses)
    print(f"  viewers: {number}, {found.figures()}", flush=True)
    return found


def _repeat(pages: list[Viewer], url: str) -> None:
    for viewer in pages:
        viewer.ask(url)


def _fail(cluster: CephCluster, osds: list[int]) -> float:
    """Mark the OSDs down, and return the time at which the monitor has committed that."""
    with cluster.commands() as command:
        command("osd down", ids=[*map(str, osds)])
        return time.time()


def _cpu_seconds(watched: dict[str, Path]) -> Counter[str]:
    return Counter({name: usage.cpu_seconds(home, name) for name, home in watched.items()})
