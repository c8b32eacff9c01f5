"""The manual works in a browser, under the server's policy and without a network, and the UI leads to it."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

PAGES = (
    "",
    "guides/yellow.html",
    "connections.html",
    "monitoring.html",
    "findings.html",
    "risks.html",
    "reference/flag.html",
)


def opened_by(link: Locator) -> Page:
    with link.page.context.expect_page() as opening:
        link.click(timeout=PATIENCE)
    expect(opening.value).to_have_title(re.compile("Calamari manual"), timeout=PATIENCE)
    return opening.value


@pytest.mark.parametrize(("scheme", "width"), [("light", 1440), ("dark", 1440), ("light", 390)])
def test_it_is_accessible_and_its_search_needs_only_the_server(
    browser: Browser, calamari: Calamari, scheme, width: int
) -> None:
    size = {"width": width, "height": 900}
    with browser.new_context(
        color_scheme=scheme, viewport=size, reduced_motion="reduce"
    ) as context:
        page = context.new_page()
        loaded = []
        errors = []
        context.on("request", lambda request: loaded.append(request.url))
        page.on("pageerror", lambda error: errors.append(error.message))
        page.on("console", lambda line: line.type == "error" and errors.append(line.text))
        for name in PAGES:
            page.goto(f"{calamari.url}/manual/{name}", wait_until="networkidle")
            assert violations(page) == [], name
        theme = "slate" if scheme == "dark" else "default"
        expect(page.locator("body")).to_have_attribute("data-md-color-scheme", theme)
        page.keyboard.press("Control+k")
        page.get_by_placeholder("Search").fill("rehearse")
        hit = page.locator("a[href$='#rehearse-a-restore']")
        expect(hit).to_be_visible(timeout=PATIENCE)
        assert violations(page) == []
        hit.click()
        expect(page.locator("#rehearse-a-restore")).to_be_in_viewport(timeout=PATIENCE)
    assert [url for url in loaded if not url.startswith(f"{calamari.url}/manual/")] == []
    assert errors == []


def test_a_page_its_tab_and_a_finding_lead_to_their_sections(
    overview: Page, calamari: Calamari
) -> None:
    overview.goto(f"/cluster/{calamari.fsid}/health")
    help_link = overview.get_by_role("link", name="Help", exact=True)
    assert opened_by(help_link).url.endswith("/manual/monitoring.html#health")
    overview.get_by_role("tab", name="Checkup").click()
    expect(help_link).to_have_attribute("href", "/manual/checkup.html")
    finding = overview.locator("p", has_text="cannot_heal:").first
    section = opened_by(finding.get_by_role("link", name="Explanation"))
    expect(section.locator("#cannot_heal")).to_be_in_viewport()
    assert violations(overview) == []


def test_the_address_of_a_section_that_has_moved_leads_to_its_new_place(
    browser: Browser, calamari: Calamari
) -> None:
    manual = f"{calamari.url}/manual"
    with browser.new_context() as context:
        page = context.new_page()
        page.goto(f"{manual}/serve.html#options")
        expect(page).to_have_url(f"{manual}/reference/rules/serve.html#options", timeout=PATIENCE)
        page.goto(f"{manual}/serve.html")
        expect(page.get_by_text("This section has moved.").first).to_be_hidden()
        page.evaluate("location.hash = 'the-wheel'")
        expect(page.locator("h2#the-wheel")).to_be_in_viewport(timeout=PATIENCE)


def test_the_users_menu_and_about_lead_to_it(overview: Page) -> None:
    overview.goto("/administration?tab=about")
    assert opened_by(overview.get_by_role("link", name="/manual/")).url.endswith("/manual/")
    overview.get_by_role("banner").get_by_role("button", name="admin").click()
    assert opened_by(overview.get_by_role("menuitem", name="Manual")).url.endswith("/manual/")


def test_ctrl_k_finds_its_sections_and_the_overview_does_not_load_them(overview: Page) -> None:
    loaded = overview.evaluate("performance.getEntriesByType('resource').map(it => it.name)")
    assert [url for url in loaded if "/manual/" in url] == []
    for word, section in (
        ("help", "web-ui.html#get-help"),
        ("documentation", "index.html"),
        ("backup", "server.html#backup"),
        ("silence", "alerts.html#silences"),
    ):
        overview.keyboard.press("Control+k")
        overview.get_by_role("dialog").get_by_role("combobox").fill(word)
        expect(overview.get_by_text("Searching")).to_be_hidden(timeout=PATIENCE)
        hits = overview.get_by_role("option", name=re.compile(f"{word}.*Manual", re.IGNORECASE))
        assert opened_by(hits.filter(has_not_text="Manual:").first).url.endswith(section)
        expect(overview.get_by_role("dialog")).to_be_hidden()
