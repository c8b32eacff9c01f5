"""A list says how many rows have details, and a button reads all of them."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Route, expect

from tests.fixtures.stack import Calamari
from tests.fixtures.subvolumes import MIB, Subvolumes
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]


def test_the_button_reads_what_the_list_lacks(ui: Ui, calamari: Calamari, cephfs: str) -> None:
    with Subvolumes.of(calamari, cephfs) as it:
        it.ceph("create", "shown", size=MIB)
        it.api.get(it.url() + "?fresh=true")  # The cached names may be a minute old
        replies = [{"code": "still_reading", "detail": "1 of 2"}]

        def slow_at_first(route: Route) -> None:
            """Stands for a read that takes longer than one call."""
            if replies:
                route.fulfill(status=503, json=replies.pop())
            else:
                route.continue_()

        def only_one_known(route: Route) -> None:
            """Stands for a long list: the details of a short one are there at once."""
            reply = route.fetch()
            more = {"x-calamari-details": "1/2000"} if replies else {}
            route.fulfill(response=reply, headers=reply.headers | more)

        ui.page.route(re.compile(r"/subvolume\?.*limit=200"), only_one_known)
        ui.page.route(re.compile(r"/subvolume\?fresh"), slow_at_first)
        ui.open("subvolumes")
        note = ui.page.get_by_text("Details have been read for 1 of 2,000 rows")
        expect(note).to_be_visible(timeout=PATIENCE)
        expect(ui.row(f"{cephfs}/_nogroup/shown")).to_contain_text("1 MiB", timeout=PATIENCE)
        it.ceph("resize", "shown", new_size=str(7 * MIB))
        ui.button("Read all now").click()
        expect(ui.row(f"{cephfs}/_nogroup/shown")).to_contain_text("7 MiB", timeout=PATIENCE)
        expect(note).to_be_hidden()
        ui.page.unroute_all(behavior="ignoreErrors")
