"""What tests of single pages use: a signed-in page with words for what one does on it (`Ui`), and
the accessibility of a page in each of its states (`States`)."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, Literal

from playwright.sync_api import Browser, Error, Locator, Page, Route, expect

from .browser import PATIENCE, chip, cut_off, violations

# Changes go over the agent to the cluster and come back with the next map.
DONE = 60_000
TWO_FRAMES = "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))"


Theme = Literal["light", "dark"]


@dataclass
class Ui:
    """A signed-in page of the browser."""

    page: Page
    fsid: str

    def path(self, where: str) -> str:
        """`pools/1` is below the cluster; `/administration` is as it is."""
        return where if where.startswith("/") else f"/cluster/{self.fsid}/{where}".rstrip("/")

    def open(self, where: str, *, live: bool = True) -> None:
        """Go to a page and wait until it has a title, and the chip says that it is live."""
        self.page.goto(self.path(where))
        expect(self.page.locator("#content h1")).to_be_visible(timeout=PATIENCE)
        if live:
            expect(chip(self.page)).to_have_text("live", timeout=PATIENCE)

    def row(self, name: str) -> Locator:
        """The row of a table in which a cell is this, exactly."""
        cell = self.page.get_by_role("cell", name=name, exact=True)
        # What a tree calls its cells.
        cell = cell.or_(self.page.get_by_role("gridcell", name=name, exact=True))
        return self.page.get_by_role("row").filter(has=cell)

    def card(self, title: str) -> Locator:
        return self.page.get_by_role("region", name=title, exact=True)

    def button(self, name: str) -> Locator:
        return self.page.get_by_role("button", name=name, exact=True)

    def menu(self, row: str, item: str) -> None:
        """Choose from the menu at the end of a row."""
        self.button(f"Actions for {row}").click(timeout=PATIENCE)
        self.page.get_by_role("menuitem", name=item, exact=True).click()

    @property
    def dialog(self) -> Locator:
        return self.page.get_by_role("dialog")

    def field(self, label: str) -> Locator:
        """A field of the form that is open, by its whole label (those that must be filled have a star)."""
        return self.dialog.get_by_label(re.compile(rf"^{re.escape(label)}( \*)?$"))

    def type_if_demanded(self, name: str) -> None:
        """When the cluster warns, a sheet wants the name: for where it may be right to warn."""
        expect(self.dialog.get_by_test_id("checks")).to_be_visible(timeout=PATIENCE)
        expect(self.dialog.locator("[aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
        demanded = self.dialog.get_by_label(f"Type {name} to confirm")
        if demanded.is_visible():
            demanded.fill(name)

    def confirm(self, button: str) -> None:
        """Send the sheet or form that is open, and wait until it has closed."""
        dialog = self.dialog
        dialog.get_by_role("button", name=button, exact=True).click(timeout=PATIENCE)
        expect(dialog).to_be_hidden(timeout=PATIENCE)

    def confirm_into(self, button: str, title: str) -> None:
        """The same, where another dialog follows."""
        self.dialog.get_by_role("button", name=button, exact=True).click(timeout=PATIENCE)
        expect(self.page.get_by_role("dialog", name=title)).to_be_visible(timeout=PATIENCE)

    def select(self, *rows: str) -> Locator:
        """Tick these rows; returns the bar with the bulk actions."""
        for row in rows:
            box = self.page.get_by_role("checkbox", name=f"Select {row}", exact=True)
            box.click(timeout=PATIENCE)
            expect(box).to_be_checked()
        return self.page.get_by_role("group", name=f"{len(rows)} selected")

    def item(self, name: str) -> Locator:
        """One object in the dialog of a bulk action."""
        return self.dialog.get_by_role("listitem", name=name, exact=True)

    def toast(self, text: str) -> Locator:
        return self.page.get_by_role("region", name="Messages").get_by_text(text)

    def done(self, headline: str) -> None:
        """Wait until the toast says that the request which was just made has ended well."""
        expect(self.toast(f"Done: {headline}").first).to_be_visible(timeout=DONE)

    def done_and_undone(self, headline: str, back: str) -> None:
        """Wait for the end of what was just asked for, take it back by its message, and wait for that."""
        self.done(headline)
        message = self.page.get_by_role("region", name="Messages").locator("> *")
        message.filter(has_text=headline).get_by_role("button", name="Undo").click()
        self.done(back)


@dataclass
class Held:
    """Requests that wait for their answer."""

    routes: list[Route] = field(default_factory=list)

    def __call__(self, route: Route) -> None:
        self.routes.append(route)

    def let_go(self) -> None:
        for route in self.routes:
            # One that the page has given up, or Playwright with the interception, needs no answer.
            with suppress(Error):
                route.continue_()
        self.routes.clear()


PROBLEM = {
    "type": "about:blank",
    "title": "Service Unavailable",
    "status": 503,
    "code": "cluster_unavailable",
    "detail": "no monitor answers",
}


class States:
    """Pages as they look while they load, when there is nothing, when it fails, and with a dialog."""

    def __init__(self, browser: Browser, url: str, fsid: str, state: Any, every: bool) -> None:
        self._browser = browser
        self._url = url
        self._fsid = fsid
        self._state = state
        self._every = every

    def check(
        self,
        where: str,
        *,
        resource: str,
        loaded: str,
        dialog: Callable[[Ui], None] | None = None,
        empty: Any = (),
    ) -> None:
        """Run axe over a page in both themes, loaded or in every state.

        `resource` is what the page reads: the end of its URL below the cluster (or the whole path,
        from `/api/` on). `loaded` is a text that stands there when that is loaded; `dialog` opens a
        dialog; `empty` is the body of the reply that says that there is nothing, `()` for `[]`, None
        where there is no such thing.
        """
        base = f"/api/v2/cluster/{self._fsid}/{resource}"
        path = resource if resource.startswith("/") else base
        pattern = re.compile(re.escape(path) + r"(\?.*)?$")
        context = self._browser.new_context(
            base_url=self._url,
            storage_state=self._state,
            # Colours are judged as they end, not on their way.
            reduced_motion="reduce",
            viewport={"width": 1280, "height": 900},
        )
        page = context.new_page()
        ui = Ui(page, self._fsid)
        try:
            if self._every:
                held = Held()
                page.route(pattern, held)
                ui.open(where)
                waiting = page.locator("#content [role=status][aria-label]")
                expect(waiting.first).to_be_visible(timeout=PATIENCE)
                self.judge(page, f"{where}, loading")
                held.let_go()
                page.unroute(pattern)
            else:
                ui.open(where)
            expect(page.locator("#content").get_by_text(loaded).first).to_be_visible(
                timeout=PATIENCE
            )
            self.judge(page, f"{where}, loaded")
            assert cut_off(page) == []
            if not self._every:
                return
            if dialog is not None:
                dialog(ui)
                expect(ui.dialog).to_be_visible(timeout=PATIENCE)
                expect(ui.dialog.locator("[aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
                self.judge(page, f"{where}, dialog")
            self._answer(page, pattern, 503, PROBLEM)
            ui.open(where)
            expect(page.get_by_text("no monitor answers").first).to_be_visible(timeout=PATIENCE)
            self.judge(page, f"{where}, error")
            if empty is not None:
                self._answer(page, pattern, 200, [] if empty == () else empty)
                ui.open(where)
                expect(page.locator("#content [aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
                self.judge(page, f"{where}, empty")
        finally:
            context.close()

    @staticmethod
    def _answer(page: Page, pattern: re.Pattern[str], status: int, body: Any) -> None:
        page.unroute(pattern)
        text = json.dumps(body)
        page.route(
            pattern,
            lambda route: route.fulfill(status=status, content_type="application/json", body=text),
        )

    @staticmethod
    def judge(page: Page, what: str) -> None:
        """axe in both themes; over the frame too if `what` has the word "loaded"."""
        root = page.locator(":root")
        themes: tuple[Theme, ...] = ("light", "dark")
        for theme in themes:
            # The page follows the system, at once.
            page.emulate_media(color_scheme=theme)
            expect(root).to_have_attribute("data-mantine-color-scheme", theme, timeout=PATIENCE)
            # Colours are on their way for some frames after a change of the theme.
            page.evaluate(TWO_FRAMES)
            # Nothing else is different in the other theme, and the other rules take half the time.
            found = violations(
                page, colours_only=theme == "dark", without_frame="loaded" not in what
            )
            assert found == [], f"{what}, {theme}: {found}"
