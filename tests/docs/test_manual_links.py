"""Every link into the built manual, and within it, leads to a page and a heading."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from functools import cache
from urllib.parse import urljoin

import pytest
from django.test import Client

from calamari_api import manual
from calamari_api.risks import CODES, Risk
from cthulhu.checkup.catalogue import all_checks
from tests.fixtures.ui.browser import DIST, UI
from tests.releases import manual_addresses
from tests.releases.released import each_release_with

from .test_links import ROOT, anchors

# `make test-fast` builds neither the UI nor the manual
pytestmark = pytest.mark.thorough

FORWARDING_PAGES = {"configuration", "containers"}


@cache
def values(path: str, attribute: str) -> set[str]:
    text = (DIST / path.lstrip("/")).read_text()
    return set(re.findall(rf'<\w+[^<>]*? {attribute}="?([^"\s>]+)', text))


@cache
def resolves(link: str) -> bool:
    path, _, anchor = link.partition("#")
    return (DIST / path.lstrip("/")).is_file() and (not anchor or anchor in values(path, "id"))


def broken(links: Iterable[str]) -> list[str]:
    assert resolves("/manual/index.html"), "Build the manual: tools/install.sh manual"
    return [link for link in links if not resolves(link)]


def test_each_page_of_the_ui_each_finding_and_each_risk_has_its_section() -> None:
    table = json.loads((UI / "src/manual/pages.json").read_text())
    pages = {route.parent.name for route in UI.glob("src/pages/*/route.ts")}
    assert {key for key in table if "/" not in key} == pages
    for page, tab in (key.split("/") for key in table if "/" in key):
        code = "".join(file.read_text() for file in UI.glob(f"src/pages/{page}/*.tsx"))
        assert f'key: "{tab}"' in code or f'["{tab}", ' in code, f"The page {page} has no tab {tab}"
    links = [f"/manual/{section}" for section in table.values()]
    links += [manual.of_check(check.name) for check in all_checks()]
    links += [manual.of_check("plugin.check")]
    links += [Risk.of(code, "", []).manual for code in CODES]
    sections = json.loads((DIST / "manual/sections.json").read_text())
    links += [f"/manual/{section['location']}" for section in sections]
    assert broken(links) == []


@each_release_with(manual_addresses.FILE)
def test_each_address_of_an_earlier_release_resolves(release) -> None:
    addresses = manual_addresses.read(release)
    assert any(address.startswith("serve.html#") for address in addresses)
    assert broken(f"/manual/{address}" for address in addresses) == []


def test_its_own_links_resolve_and_it_loads_nothing_from_elsewhere() -> None:
    links = set()
    for file in DIST.glob("manual/**/*.html"):
        page = f"/{file.relative_to(DIST)}"
        local = {link for link in values(page, "href") if ":" not in link}
        loaded = values(page, "src") | values(page, "srcset")
        links |= {urljoin(page, link) for link in local | loaded}
    assert {"/manual/changelog.html", "/manual/lab.html"} <= links
    assert broken(links) == []


def test_each_page_for_operators_is_in_the_sidebar_and_has_the_anchors_of_github() -> None:
    sidebar = values("/manual/lab.html", "href")  # that page has no links of its own
    for source in [*ROOT.glob("docs/*.md"), *ROOT.glob("docs/guides/*.md")]:
        page = str(source.relative_to(ROOT / "docs").with_suffix(".html"))
        page = page.replace("README", "index")
        assert {page, f"./{page}"} & sidebar or source.stem in FORWARDING_PAGES
        first_ones = {anchor for anchor in anchors(source) if not re.search(r"-\d$", anchor)}
        assert broken(f"/manual/{page}#{anchor}" for anchor in first_ones) == []


@pytest.mark.usefixtures("web_in_process", "db")
def test_it_is_served_without_a_login_and_a_wrong_address_is_not_found(settings) -> None:
    settings.WHITENOISE_ROOT = str(DIST)
    client = Client(headers={"Accept": "text/html", "Accept-Encoding": "gzip"})
    assert client.get("/manual")["Location"] == "/manual/"
    for path in ("/manual/", "/manual/risks.html"):
        reply = client.head(path)
        assert (reply.status_code, reply["Content-Encoding"]) == (200, "gzip")
        assert "script-src 'self';" in reply["Content-Security-Policy"]
    assert client.get("/manual/nothing").status_code == 404
