"""Finds the verdicts of the pages: it follows the navigation, each tab, and each first object."""

from __future__ import annotations

from contextlib import suppress
from typing import NamedTuple

from playwright.sync_api import Page, expect

from tests.fixtures.ui.browser import PATIENCE

SHOWN = """() => {
  const probe = document.body.appendChild(document.createElement("i"));
  probe.style.color = "var(--calamari-ok)";
  const green = getComputedStyle(probe).color;
  probe.remove();
  const isGreen = (node) => getComputedStyle(node).color === green;
  const marks = [...document.querySelectorAll("#content [data-verdict]")];
  return [
    marks.map((mark) => [mark.dataset.verdict, mark.title, isGreen(mark.firstElementChild)]),
    [...document.querySelectorAll("#content [data-tone]")].filter(isGreen).map((node) => node.textContent),
  ];
}"""
LOADING = "#content [aria-busy=true], #content [role=status][aria-label^=Loading]"
OBJECT = "#content table a[href]"


class Mark(NamedTuple):
    state: str
    reason: str
    is_green: bool


class Shown(NamedTuple):
    marks: list[Mark]
    green: list[str]
    """The text of every state that is green, whether or not it is a verdict of the API."""


def addresses_with_verdicts(page: Page, fsid: str) -> list[str]:
    _open(page, f"/cluster/{fsid}")
    links = page.locator("#navigation a:not([href*='?'])")
    pages = links.evaluate_all("links => links.map((link) => link.href)")
    found: list[str] = []
    for address in pages:
        _navigate(page, address)
        objects = page.locator(OBJECT).evaluate_all("links => links.map((link) => link.href)")
        found += _tabs_with_verdicts(page)
        for first in [each for each in objects if each.startswith(f"{address}/")][:1]:
            _navigate(page, first)
            found += _tabs_with_verdicts(page)
    return list(dict.fromkeys(found))


def shown_at(page: Page, address: str) -> Shown:
    _open(page, address)
    marks, green = page.evaluate(SHOWN)
    return Shown([Mark(*each) for each in marks], green)


def _tabs_with_verdicts(page: Page) -> list[str]:
    found, tabs = [], page.locator("#content [role=tab]")
    for number in range(max(1, tabs.count())):
        if 0 < number < tabs.count():
            tabs.nth(number).click()
            _settle(page)
        # A verdict in the page's title is the same on each tab
        where = "#content [role=tabpanel]" if number else "#content"
        if page.locator(f"{where} [data-verdict]").count():
            found.append(page.url)
    return found


def _open(page: Page, address: str) -> None:
    page.goto(address)
    expect(page.locator("#content h1")).to_be_visible(timeout=3 * PATIENCE)
    _settle(page)


def _navigate(page: Page, address: str) -> None:
    """As a link does, which is much cheaper than loading the application again."""
    page.evaluate("(address) => history.pushState(null, '', address)", address)
    _settle(page)


def _settle(page: Page) -> None:
    """A card that still waits for a cluster without knowledge shows no verdict, which is right."""
    page.wait_for_timeout(500)
    with suppress(AssertionError):
        expect(page.locator(LOADING)).to_have_count(0, timeout=PATIENCE / 2)
