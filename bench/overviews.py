"""The overviews of Calamari and of the Dashboard, each with any number of viewers.

A real browser shows which URLs a page reads. Calamari's page stays open, and the viewers repeat each of
its calls at once.
"""

from __future__ import annotations

import asyncio
import re
from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass

from playwright.async_api import Page, Request, async_playwright

from calamari_demo.api_client import ApiClient
from calamari_demo.server import ADMIN

from .dashboard import PASSWORD, Dashboard
from .stack import Stack
from .ui_maps import ARGUMENTS, CHROMIUM
from .viewers import Signs, Viewer, viewers

LOADING, IDLE = 10, 20
"""Seconds."""


@dataclass
class Overview:
    logins: list[Mapping[str, str]]
    """The headers of each viewer."""
    polls: dict[str, float]
    """The period of each URL."""
    stream: str | None = None
    page: Page | None = None

    @asynccontextmanager
    async def viewed_by(self, number: int, signs: Signs) -> AsyncIterator[list[Viewer]]:
        """Yield the viewers besides the browser."""
        logins = self.logins[: number - 1 if self.page else number]
        async with viewers(logins, self.polls, self.stream, signs) as opened:

            def repeat(url: str) -> None:
                for viewer in opened:
                    viewer.ask(url)

            with _calls_of(self.page, repeat):
                yield opened


@asynccontextmanager
async def of_calamari(stack: Stack, most: int) -> AsyncIterator[Overview]:
    url, password = stack.server.url, stack.server.password()
    logins = [_session(url, password) for _ in range(most - 1)]
    async with _browser_page() as page:
        await page.goto(f"{url}/login")
        await page.get_by_label("User name").fill(ADMIN)
        await page.get_by_label("Password").fill(password)
        await page.get_by_role("button", name="Sign in").click()
        await page.get_by_test_id("osds").wait_for()
        await _open(page, f"{url}/cluster/{stack.fsid}")
        yield Overview(logins, {}, f"{url}/api/v2/stream", page)


def _session(url: str, password: str) -> Mapping[str, str]:
    client = ApiClient(url)
    client.login(ADMIN, password)
    return client.session_headers()


async def of_dashboard(dashboard: Dashboard) -> Overview:
    calls: list[str] = []
    async with _browser_page() as page:
        await page.goto(f"{dashboard.url}/#/login")
        await page.locator("input[name=username]").fill("bench")
        await page.locator("input[name=password]").fill(PASSWORD)
        await page.locator("[type=submit]").click()
        await page.get_by_text(re.compile(r"\d+\s*OSDs?")).first.wait_for()
        await _open(page, f"{dashboard.url}/#/overview")
        with _calls_of(page, calls.append):
            await asyncio.sleep(IDLE)
    polls = {call: IDLE / times for call, times in Counter(calls).items()}
    return Overview([dashboard.headers], polls)


@asynccontextmanager
async def _browser_page() -> AsyncIterator[Page]:
    async with async_playwright() as playwright:
        browser = await playwright.chromium.launch(executable_path=CHROMIUM, args=ARGUMENTS)
        page = await browser.new_page(viewport={"width": 1440, "height": 900}, locale="en-US")
        page.set_default_timeout(180_000)
        yield page
        await browser.close()


async def _open(page: Page, url: str) -> None:
    await page.goto("about:blank")
    await page.goto(url)
    await asyncio.sleep(LOADING)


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
