"""Under each loss of knowledge, no verdict of the API or of the pages is `ok` unless it needs none
of what was lost, and no problem vanishes. Verdicts are found by their type."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import pytest
from playwright.sync_api import Browser, Page

from cthulhu.base import timers
from tests.connections.furnished import Furnished, furnished
from tests.fixtures.ui.browser import admin_session

from . import losses
from .pages import Shown, addresses_with_verdicts, shown_at
from .routes import Reply, Routes

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(1800),
]

OF_MAPS = {"AlertEvaluation.verdict", "Check.verdict", "Connection.verdict", "ClusterSpec.verdict"}
OF_STORAGE = {"UsedBy.verdict", "Quota.verdict"}
OF_SESSIONS = {"GET cluster/{fsid}/used_by/cephx_user/{id}"}
"""Only this operation, of all with that verdict, needs nothing but the monitors."""
OF_THE_MANAGER = {
    "Admission.verdict",
    "Filesystem.verdict",
    "OkToStop.verdict",
    "Preview.verdict",
    "SpaceLeft.verdict",
}
INDEPENDENT: dict[Callable[..., Any], set[str]] = {
    losses.no_manager: OF_MAPS | OF_STORAGE,
    losses.missing_cap: OF_MAPS | OF_THE_MANAGER,
    losses.revoked_key: set(),
    losses.no_quorum: set(),
    losses.frozen_osds: OF_MAPS | OF_SESSIONS,
    losses.new_manager_without_reports: OF_MAPS | OF_SESSIONS,
}
"""For each loss, the verdicts that may stay `ok`, because they can do without what was lost. Any
other must not, so a new verdict fails here until it is unknown or is listed."""
NEED_AN_ORCHESTRATOR = {"GET host/{id}/ok_to_stop", "GET cluster/{fsid}/host/{id}/ok_to_stop"}
"""A connected cluster has no managed host. The check of a daemon has the same verdict."""
CACHED_FOR = 35
"""Seconds for which the reply to a query counts as current."""


@dataclass
class Before:
    replies: dict[str, Reply]
    pages: dict[str, Shown]


@pytest.fixture(scope="module")
def world(new_path: Any) -> Iterator[Furnished]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(timers.VARIABLE, "0.3")
        with furnished(new_path("f"), mons=1, is_mounted=False) as made:
            yield made


@pytest.fixture(scope="module")
def routes(world: Furnished) -> Routes:
    return Routes(world)


@pytest.fixture(scope="module")
def page(browser: Browser, world: Furnished) -> Iterator[Page]:
    session = admin_session(browser, world.site.server)
    viewport: Any = {"width": 1440, "height": 4000}  # cards load when they come into sight
    context = browser.new_context(base_url=world.site.url, storage_state=session, viewport=viewport)
    yield context.new_page()
    context.close()


@pytest.fixture(scope="module")
def addresses(page: Page, world: Furnished, routes: Routes) -> list[str]:
    return addresses_with_verdicts(page, world.fsid)


@pytest.fixture(scope="module")
def before(routes: Routes, page: Page, addresses: list[str]) -> Before:
    """Fails unless each operation has answered, and each verdict has been seen."""
    ends = time.monotonic() + 180
    while (unreached := _unreached(routes, replies := routes.read())) and time.monotonic() < ends:
        time.sleep(5)
    assert unreached == []
    return Before(replies, {address: _known_at(page, address) for address in addresses})


def _known_at(page: Page, address: str) -> Shown:
    """The first reply after a while can be stale, or too slow for the page."""
    for _ in range(3):
        shown = shown_at(page, address)
        if any(mark.state != "unknown" for mark in shown.marks):
            break
    return shown


def _unreached(routes: Routes, replies: dict[str, Reply]) -> list[str]:
    seen = {found.field for reply in replies.values() for found in reply.verdicts.values()}
    return [f"No reply has {field}" for field in sorted(routes.fields - seen)] + [
        f"{call}: {reply.status} {reply.text:.300}"
        for call, reply in replies.items()
        if reply.status >= 300 and call not in NEED_AN_ORCHESTRATOR
    ]


def faults_of_reply(call: str, old: Reply, new: Reply, loss: Callable[..., Any]) -> Iterator[str]:
    if new.status >= 300:
        names_the_cap = loss is losses.missing_cap and '"missing_cap"' in new.text
        if not names_the_cap and new.status not in (403, 503, old.status):
            yield f"{new.status} does not say that it is unknown: {new.text:.300}"
        return
    for place, found in new.verdicts.items():
        was = old.verdicts[place].state if place in old.verdicts else "ok"
        if found.state == "ok" and was in ("warning", "error"):
            yield f"{place} was {was}, and is ok"
        elif found.state == "ok" and INDEPENDENT[loss].isdisjoint([call, found.field]):
            yield f"{place} ({found.field}) is still ok"
        if found.state != "unknown" and new.is_stale:
            yield f"{place} is {found.state} in a stale reply"
        if found.state != "ok" and not found.reason:
            yield f"{place} is {found.state} without a reason"
    for place, found in old.verdicts.items():
        if found.state in ("warning", "error") and place not in new.verdicts and not new.is_stale:
            yield f"{place} was {found.state} ({found.reason}), and has vanished"


def faults_of_page(old: Shown, new: Shown, knows_nothing: bool) -> Iterator[str]:
    were, are = (Counter(mark.state for mark in each.marks) for each in (old, new))
    if are["ok"] > (0 if knows_nothing else were["ok"]):
        yield f"{are['ok']} verdicts are ok, and {were['ok']} were: {old.marks}"
    for mark in new.marks:
        if mark.state == "unknown" and (mark.is_green or not mark.reason):
            yield f"{mark} is green, or has no reason"
    if knows_nothing and new.green:
        yield f"{new.green} are green"


def test_the_verdicts_are_found_and_known(before: Before) -> None:
    replies, pages = before.replies.values(), before.pages.values()
    states = Counter(found.state for reply in replies for found in reply.verdicts.values())
    marks = [mark for shown in pages for mark in shown.marks]
    print(f"{len(replies)} operations: {states}. {len(marks)} verdicts on {[*before.pages]}")
    assert states.keys() == {"ok", "unknown", "warning", "error"}
    assert {mark.state for mark in marks if mark.is_green} == {"ok"}


@pytest.mark.parametrize("loss", INDEPENDENT, ids=lambda loss: loss.__name__)
def test_no_verdict_reassures_without_knowledge(
    world: Furnished, routes: Routes, page: Page, before: Before, loss: Callable[..., Any]
) -> None:
    independent = INDEPENDENT[loss]
    losses.wait_for_recovery(world)
    with loss(world):
        time.sleep(CACHED_FOR)
        replies = routes.read()
        pages = {address: shown_at(page, address) for address in before.pages}
    faults = [
        f"{call}: {fault}"
        for call, reply in replies.items()
        for fault in faults_of_reply(call, before.replies[call], reply, loss)
    ]
    faults += [
        f"{address}: {fault}"
        for address, shown in pages.items()
        for fault in faults_of_page(before.pages[address], shown, not independent)
    ]
    assert not faults, "\n".join(faults)
    unknown, were_unknown = (_unknown(each) for each in (replies, before.replies))
    print(f"Unknown now: {sorted(unknown - were_unknown)}")
    assert unknown - were_unknown, "The loss has changed no verdict"


def _unknown(replies: dict[str, Reply]) -> set[str]:
    return {
        f"{call} {place}"
        for call, reply in replies.items()
        for place, found in reply.verdicts.items()
        if found.state == "unknown"
    }
