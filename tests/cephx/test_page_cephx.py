"""The page of cephx users, in a browser."""

from __future__ import annotations

import tarfile

import pytest
from playwright.sync_api import expect

from tests.fixtures.cephx import user_in_ceph
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_a_user_is_created_downloaded_changed_rotated_and_deleted(
    ui: Ui, calamari: Calamari, cephx_user: str
) -> None:
    name = cephx_user
    ui.open("cephx")
    ui.button("Create user").click()
    ui.field("Name").fill(name)
    ui.field("Pool").fill("none")
    ui.dialog.get_by_role("button", name="Create", exact=True).click()
    expect(ui.field("Pool")).to_have_attribute("aria-invalid", "true", timeout=PATIENCE)
    ui.field("Pool").fill("rbd")
    ui.confirm("Create")
    ui.done(f"Create {name}")
    expect(ui.row(name)).to_contain_text("aes", timeout=PATIENCE)

    ui.menu(name, "Get key and ceph.conf")
    with ui.page.expect_download(timeout=PATIENCE) as download:
        ui.button("Download").click()
    user = user_in_ceph(calamari.cluster, name) or {}
    with tarfile.open(download.value.path()) as archive:
        files = {each.name: (each.mode, archive.extractfile(each)) for each in archive}
        (_, conf), (mode, keyring) = files["ceph.conf"], files[f"ceph.{name}.keyring"]
        assert conf is not None
        assert keyring is not None
        assert calamari.fsid in conf.read().decode()
        assert (mode, keyring.read().decode()) == (0o600, f"[{name}]\n\tkey = {user['key']}\n")
    ui.page.keyboard.press("Escape")

    ui.menu(name, "Edit caps")
    ui.field("Cap for osd").fill("profile rbd pool=data")
    for line in ("Removes from osd: profile rbd pool=rbd", "Adds to osd: profile rbd pool=data"):
        expect(ui.dialog.get_by_text(line)).to_be_visible(timeout=PATIENCE)
    ui.accept_risks("gains osd 'profile rbd pool=data'")
    ui.confirm("Save")
    ui.done(f"Change the caps of {name}")

    ui.menu(name, "Replace key now")
    ui.type_if_demanded(name)
    ui.confirm("Replace key now")
    ui.done(f"Replace the key of {name} now")
    assert (user_in_ceph(calamari.cluster, name) or user)["key"] != user["key"]

    ui.menu(name, "Delete")
    ui.type_if_demanded(name)
    ui.confirm("Delete")
    ui.done(f"Delete {name}")
    expect(ui.row(name)).to_be_hidden(timeout=PATIENCE)


def test_the_page_gives_the_command_for_a_missing_cap(ui: Ui, calamari: Calamari) -> None:
    path = calamari.cluster_path("cephx_user")
    calamari.wait_for(lambda: calamari.admin.get(path).status_code == 409, interval=1)
    ui.open("cephx")
    command = ui.page.get_by_role("group", name="Command that adds the cap")
    expect(command).to_contain_text("allow service auth rwx", timeout=PATIENCE)


@pytest.mark.usefixtures("cephx_user")
def test_the_page_is_accessible_in_every_state(states: States) -> None:
    states.check(
        "cephx",
        resource="cephx_user",
        loaded="client.admin",
        dialog=lambda ui: ui.button("Create user").click(),
    )
