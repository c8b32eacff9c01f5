"""Every dialog shows what the server refuses, and goes on once the user has accepted exactly that."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import expect

from tests.fixtures.changes import create_pool
from tests.fixtures.images import MIB, Images
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, violations
from tests.fixtures.ui.kit import DONE, PROBLEM, Ui
from tests.fixtures.ui.sight import LAPTOP, dialog_faults

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(300)]


@pytest.fixture(autouse=True)
def laptop(ui: Ui) -> None:
    ui.page.set_viewport_size(LAPTOP)


@pytest.fixture
def osd_out(calamari: Calamari) -> Iterator[None]:
    calamari.ceph("osd", "out", "1")
    yield
    calamari.ceph("osd", "in", "1")
    calamari.cluster.wait_for_health()


def is_held_back(ui: Ui, picture: Path) -> None:
    """Check that the dialog waits with all that it needs in sight, and leave a picture of it."""
    expect(ui.dialog.locator("[type=submit]")).to_be_disabled()
    expect(ui.dialog.locator("[aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
    ui.page.screenshot(path=picture / "dialog.png")
    assert (dialog_faults(ui.page), violations(ui.page)) == ([], [])


def lose_dry_runs(ui: Ui) -> None:
    """Answer each dry run with a mock error, so that only the call itself can tell its risks."""
    ui.page.route("**/preview/commands", lambda route: route.fulfill(status=503, json=PROBLEM))


def fill_pool(calamari: Calamari, name: str, size: int) -> None:
    """Create the pool with one object, and wait until its statistics count it."""
    if name not in calamari.cluster.command("osd pool ls"):
        create_pool(calamari, name, applications=["demo"])
    argv = ["rados", "-c", str(calamari.cluster.conf), "-p", name, "put", "thing", "-"]
    subprocess.run(argv, input=bytes(size), capture_output=True, check=True, timeout=60)

    def is_counted() -> bool:
        pools = calamari.cluster.command("df")["pools"]
        return any(each["name"] == name and each["stats"]["stored"] >= size for each in pools)

    calamari.wait_for(is_counted, 90, 1)


def test_a_deletion_asks_again_when_its_phrase_no_longer_holds(
    ui: Ui, calamari: Calamari, pool_name: str, tmp_path: Path
) -> None:
    button = "Delete the pool and its data"
    fill_pool(calamari, pool_name, MIB)
    ui.open("pools")
    ui.menu(pool_name, "Delete")
    expect(ui.dialog).to_contain_text(f"ceph osd pool delete {pool_name}", timeout=PATIENCE)
    assert "1 MiB" in ui.type_the_phrase()
    expect(ui.dialog.get_by_role("region", name="Safer alternatives")).to_be_visible()
    fill_pool(calamari, pool_name, 4 * MIB)
    ui.button(button).click()
    expect(ui.dialog.get_by_role("alert")).to_contain_text("4 MiB", timeout=PATIENCE)
    is_held_back(ui, tmp_path)
    assert "4 MiB" in ui.type_the_phrase()
    ui.confirm(button)
    calamari.wait_for(lambda: pool_name not in calamari.cluster.command("osd pool ls"), 60)


def test_a_quota_below_the_use_is_saved_only_with_its_risk(
    ui: Ui, calamari: Calamari, pool_name: str, tmp_path: Path
) -> None:
    fill_pool(calamari, pool_name, 2 * MIB)
    lose_dry_runs(ui)
    ui.open("pools")
    ui.menu(pool_name, "Set quota")
    ui.field("Quota, bytes").fill("1 MiB")
    ui.button("Save").click()
    expect(ui.dialog).to_contain_text("Nothing was changed", timeout=PATIENCE)
    is_held_back(ui, tmp_path)
    ui.accept_risks("all writes to it would be blocked")
    with ui.page.expect_request(lambda call: call.method == "PATCH") as sent:
        ui.confirm("Save")
    accepted = [f"io_blocked:pool {pool_name}"]
    assert sent.value.post_data_json == {"quota_max_bytes": MIB, "accept_risks": accepted}
    ui.done(f"set the quota of {pool_name}")


def test_a_smaller_failure_domain_shows_its_risks(ui: Ui, tmp_path: Path) -> None:
    ui.open("crush?tab=rules")
    ui.menu("replicated_rule", "Edit")
    steps = ui.field("Steps")
    steps.fill(steps.input_value().replace("chooseleaf_firstn 0 host", "choose_firstn 0 osd"))
    expect(ui.risks.first).to_be_visible(timeout=PATIENCE)
    is_held_back(ui, tmp_path)


def test_an_undo_that_has_a_risk_asks_for_it(
    ui: Ui, calamari: Calamari, osd_out: None, tmp_path: Path
) -> None:
    def is_in() -> bool:
        return bool(calamari.cluster.command("osd dump")["osds"][1]["in"])

    calamari.wait_for(lambda: not calamari.admin.get(calamari.cluster_path("osd/1")).json()["in"])
    ui.open("osds")
    ui.menu("osd.1", "Mark in")
    ui.confirm("Mark in")
    ui.done("mark osd.1 in")
    calamari.cluster.wait_for_health()
    ui.button("Undo").click()
    expect(ui.risks.first).to_be_visible(timeout=PATIENCE)
    is_held_back(ui, tmp_path)
    assert is_in()
    ui.accept_risks("could never be clean")
    ui.confirm("Undo")
    ui.done("mark osd.1 out")
    assert not is_in()


@pytest.mark.parametrize("dry_runs", ["answered", "lost"])
def test_a_bulk_action_changes_only_the_objects_whose_risks_are_accepted(
    ui: Ui, images: Images, dry_runs: str, tmp_path: Path
) -> None:
    names = [f"{name}-{dry_runs}" for name in ("vm-201", "vm-202", "free")]
    accepted, refused, free = ids = [images.create(name) for name in names]
    for image in ids:
        images.shown(image, timeout=60)
    ui.open(f"images?find=-{dry_runs}")
    if dry_runs == "lost":
        lose_dry_runs(ui)
    ui.select(*ids).get_by_role("button", name="Move to the trash").click()
    send = ui.dialog.get_by_role("button", name="Move to the trash")
    if dry_runs == "lost":
        send.click(timeout=DONE)
        expect(ui.item(free)).to_contain_text("Done", timeout=DONE)
        expect(send).to_be_disabled()
    expect(ui.item(refused)).to_contain_text("Proxmox VM 202", timeout=DONE)
    ui.item(accepted).get_by_label("Proxmox VM 201").check(timeout=DONE)
    expect(send).to_be_enabled(timeout=DONE)
    ui.page.screenshot(path=tmp_path / "dialog.png")
    assert violations(ui.page) == []
    send.click()
    for image in (accepted, free):
        expect(ui.item(image)).to_contain_text("Done", timeout=DONE)
    expect(ui.item(refused)).to_contain_text("Skipped")
    assert set(images.rbd("ls", images.pool, "--format=json")) & set(names) == {names[1]}
