"""The pages of subvolumes, in a browser."""

from __future__ import annotations

from collections.abc import Iterator
from urllib.parse import quote

import pytest
from playwright.sync_api import expect

from tests.fixtures.cephx import agent_managing_users, user_in_ceph
from tests.fixtures.stack import Calamari
from tests.fixtures.subvolumes import MIB, Subvolumes
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]


@pytest.fixture
def it(calamari: Calamari, cephfs: str) -> Iterator[Subvolumes]:
    with agent_managing_users(calamari.cluster), Subvolumes.of(calamari, cephfs) as made:
        yield made


def test_a_subvolume_is_created_shared_cloned_and_deleted(ui: Ui, it: Subvolumes) -> None:
    ui.open("subvolumes")
    ui.button("Create subvolume").click(timeout=PATIENCE)
    ui.field("Name").fill("a b")
    ui.field("Quota").fill("8 MiB")
    ui.dialog.get_by_role("button", name="Create", exact=True).click()
    expect(ui.field("Name")).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)
    ui.field("Name").fill(it.name)
    ui.confirm("Create")
    ui.done(f"Create {it.name}")
    expect(ui.row(it.id)).to_contain_text("8 MiB", timeout=PATIENCE)

    ui.menu(it.id, "Grant access")
    ui.field("User").fill(it.user)
    ui.confirm_into("Grant access", f"Key of {it.user}")
    ui.button("Show key").click()
    key = (user_in_ceph(it.calamari.cluster, it.user) or {})["key"]
    for text in (key, f"mount -t ceph :{it.ceph('info')['path']}", "ceph-fuse --name="):
        expect(ui.dialog).to_contain_text(text, timeout=PATIENCE)
    ui.page.keyboard.press("Escape")

    ui.button("Change quota").click()
    ui.field("Quota").fill("16 MiB")
    ui.confirm("Save")
    expect(ui.card("Summary")).to_contain_text("16 MiB", timeout=PATIENCE)
    assert it.ceph("info")["bytes_quota"] == 16 * MIB

    ui.button("Create snapshot").click()
    ui.field("Name").fill("first")
    ui.confirm("Create")
    ui.menu("first", "Clone")
    ui.field("Name").fill(f"{it.name}-copy")
    ui.confirm("Clone")
    ui.done(f"Start the clone {it.name}-copy")
    it.calamari.wait_for(lambda: it.get(f"{it.id}-copy")["state"] == "complete", 60, 1)

    ui.button("Delete").click()
    confirm = f"delete {it.id} and 1 snapshot with 0 bytes and 0 clients"
    ui.dialog.get_by_label(f"Type {confirm} to confirm").fill(confirm, timeout=PATIENCE)
    ui.confirm("Delete")
    ui.done(f"Delete {it.id}")
    expect(ui.row(f"{it.id}-copy")).to_contain_text("ready", timeout=PATIENCE)
    expect(ui.row(it.id)).to_be_hidden(timeout=PATIENCE)


def test_a_group_is_created_and_deleted(ui: Ui, it: Subvolumes) -> None:
    group = f"{it.filesystem}/{it.name}"
    ui.open("subvolumes?tab=groups")
    ui.button("Create group").click(timeout=PATIENCE)
    ui.field("Name").fill(it.name)
    ui.confirm("Create")
    ui.menu(group, "Delete")
    ui.confirm("Delete")
    ui.done(f"Delete the group {group}")
    expect(ui.row(group)).to_be_hidden(timeout=PATIENCE)


def test_the_pages_are_accessible_in_every_state(states: States, it: Subvolumes) -> None:
    it.done(it.create(quota_bytes=8 * MIB))
    it.done(it.command("authorize", user=it.user))
    states.check(
        "subvolumes",
        resource="subvolume",
        loaded=it.id,
        dialog=lambda ui: ui.button("Create subvolume").click(),
        empty={"count": 0, "next": None, "previous": None, "results": []},
    )
    states.check(
        f"subvolumes/{it.id}",
        resource=f"subvolume/{quote(it.id, safe='')}/mount",
        loaded=it.user,
        dialog=lambda ui: ui.button(f"Mount as {it.user}").click(),
    )
