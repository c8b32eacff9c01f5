"""How much the browser loads before it shows something, and how it is served."""

from __future__ import annotations

import re
import subprocess
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import DIST, PATIENCE, UI, open_overview

pytestmark = [pytest.mark.slow, pytest.mark.blocking]

KB = 1024


class Loaded:
    """Bytes on the wire, by URL, of all scripts and styles that a page loads."""

    def __init__(self, page: Page) -> None:
        self._urls: dict[str, str] = {}
        self.sizes: dict[str, int] = {}
        cdp = page.context.new_cdp_session(page)
        cdp.on("Network.responseReceived", self._begun)
        cdp.on("Network.loadingFinished", self._done)
        cdp.send("Network.enable")

    def _begun(self, event: dict[str, Any]) -> None:
        if re.search(r"\.(js|css)$", event["response"]["url"]):
            self._urls[event["requestId"]] = event["response"]["url"]

    def _done(self, event: dict[str, Any]) -> None:
        if url := self._urls.get(event["requestId"]):
            self.sizes[url] = int(event["encodedDataLength"])

    @property
    def total(self) -> int:
        return sum(self.sizes.values())


def test_the_sign_in_page_loads_at_most_120_kilobytes(stranger: Page) -> None:
    loaded = Loaded(stranger)
    stranger.goto("/login")
    expect(stranger.get_by_role("button", name="Sign in")).to_be_visible(timeout=PATIENCE)
    stranger.wait_for_load_state("networkidle")
    assert 50 * KB < loaded.total <= 120 * KB, loaded.sizes


def test_the_overview_loads_at_most_250_kilobytes(
    browser: Browser, calamari: Calamari, admin_state: Any
) -> None:
    context = browser.new_context(base_url=calamari.url, storage_state=admin_state)
    page = context.new_page()
    loaded = Loaded(page)
    open_overview(page)
    assert 100 * KB < loaded.total <= 250 * KB, loaded.sizes
    context.close()


@pytest.mark.smoke
def test_no_page_weighs_more_than_it_may() -> None:
    """Each page's own chunk and all that it needs, compressed (scripts/weights.mjs has the limits)."""
    run = subprocess.run(
        ["node", "scripts/weights.mjs"],
        cwd=UI,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert run.returncode == 0, run.stdout + run.stderr
    pages = {path.parent.name for path in (UI / "src" / "pages").glob("*/route.ts")}
    weighed = {line.split()[-1].partition("/")[0] for line in run.stdout.splitlines()}
    assert pages <= weighed


def test_assets_are_immutable_compressed_and_come_with_a_strict_policy(
    stranger: Page, calamari: Calamari
) -> None:
    page = stranger.goto("/login")
    assert page is not None
    policy = page.headers["content-security-policy"]
    assert "script-src 'self'" in policy
    assert re.search(r"<script(?![^>]*\bsrc=)", page.text()) is None
    asset = re.search(r'src="(/assets/[^"]+\.js)"', page.text())
    assert asset is not None
    script = calamari.client().get(asset.group(1), headers={"Accept-Encoding": "gzip"})
    assert "immutable" in script.headers["Cache-Control"]
    assert script.headers["Content-Encoding"] == "gzip"


def test_every_script_and_style_was_compressed_when_it_was_built() -> None:
    assets = [path for path in (DIST / "assets").iterdir() if path.suffix in (".js", ".css")]
    assert assets
    for path in assets:
        for suffix in (".gz", ".br"):
            small = path.with_name(path.name + suffix)
            # Of a few lines the compressed form is the longer one.
            assert path.stat().st_size < 1000 or small.exists(), small
