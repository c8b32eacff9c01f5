"""The CRUSH page: the tree, the picture, rules, and changing buckets."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import expect

from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE
from tests.fixtures.ui.kit import DONE, States, Ui

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


@pytest.fixture
def bucket(calamari: Calamari) -> Iterator[str]:
    """A name of a bucket that is free, and is free again afterwards."""
    name = "ui-rack"
    yield name
    if any(node["name"] == name for node in calamari.cluster.command("osd tree")["nodes"]):
        calamari.ceph("osd", "crush", "rm", name)


@pytest.fixture
def rule(calamari: Calamari) -> Iterator[str]:
    """A name of a rule that is free, and is free again afterwards."""
    name = "ui-rule"
    yield name
    if name in calamari.cluster.command("osd crush rule ls"):
        calamari.ceph("osd", "crush", "rule", "rm", name)


@pytest.fixture
def spare(calamari: Calamari) -> Iterator[int]:
    """One more OSD than the others need, gone afterwards with what says where it belongs."""
    calamari.cluster.wait_for_health()
    number = calamari.cluster.add_osd()
    try:
        yield number
    finally:
        calamari.cluster.remove_osd(number)
        calamari.ceph("config", "rm", f"osd.{number}", "crush_location")
        calamari.cluster.wait_for_health()


def test_the_tree_and_the_rules_are_shown(ui: Ui) -> None:
    ui.open("crush")
    expect(ui.row("default")).to_contain_text("root", timeout=PATIENCE)
    expect(ui.row("osd.2")).to_be_visible()
    picture = ui.page.get_by_role("application", name="CRUSH map by weight and utilization")
    picture.focus()
    ui.page.keyboard.press("ArrowDown")
    expect(ui.page.get_by_test_id("map-line")).to_contain_text("root default, weight")
    ui.page.get_by_role("tab", name="Rules").click()
    expect(ui.row("replicated_rule")).to_contain_text("take default", timeout=PATIENCE)


def test_the_tree_folds_by_the_keyboard_and_stays_so(
    ui: Ui, calamari: Calamari, bucket: str
) -> None:
    ui.open("crush")
    expect(ui.row("osd.2")).to_be_visible(timeout=PATIENCE)
    root = ui.row("default")
    expect(root).to_have_attribute("aria-expanded", "true")
    keys = ui.page.keyboard
    keys.press("j")
    keys.press("ArrowRight")  # into it: its first host
    keys.press("ArrowLeft")
    expect(ui.row("osd.0")).to_have_count(0)
    expect(ui.row("osd.2")).to_be_visible()
    # What changes meanwhile does not open it.
    calamari.ceph("osd", "crush", "add-bucket", bucket, "rack")
    expect(ui.row(bucket)).to_be_visible(timeout=DONE)
    expect(ui.row("osd.0")).to_have_count(0)
    keys.press("ArrowLeft")  # out of it
    expect(root).to_be_focused()
    keys.press("ArrowLeft")
    expect(root).to_have_attribute("aria-expanded", "false")
    expect(ui.row("osd.2")).to_have_count(0)
    ui.page.reload()
    expect(ui.row("default")).to_have_attribute("aria-expanded", "false", timeout=PATIENCE)
    ui.button("Expand all").click()
    expect(ui.row("osd.0")).to_be_visible()


def test_a_bucket_is_made_moved_and_removed(ui: Ui, calamari: Calamari, bucket: str) -> None:
    ui.open("crush")
    ui.button("Create bucket").click(timeout=PATIENCE)
    ui.dialog.get_by_label("Name").fill(bucket)
    ui.dialog.get_by_label("Type", exact=True).select_option("rack")
    ui.confirm("Create bucket")
    expect(ui.row(bucket)).to_be_visible(timeout=DONE)
    ui.menu(bucket, "Move")
    ui.dialog.get_by_label("New parent").select_option(label="root default")
    expect(ui.dialog).to_contain_text(
        f"ceph osd crush move {bucket} root=default", timeout=PATIENCE
    )
    ui.confirm("Move")
    ui.done(f"move {bucket}")
    nodes = {node["name"]: node for node in calamari.cluster.command("osd tree")["nodes"]}
    assert nodes[bucket]["id"] in nodes["default"]["children"]
    # Without the toasts, which lie over the menu.
    ui.page.reload()
    ui.menu(bucket, "Remove")
    ui.confirm("Remove")
    expect(ui.row(bucket)).to_have_count(0, timeout=DONE)


def test_a_rule_is_made_edited_and_deleted(ui: Ui, calamari: Calamari, rule: str) -> None:
    def steps() -> list[str]:
        (found,) = (
            each
            for each in calamari.cluster.command("osd crush rule dump")
            if each["rule_name"] == rule
        )
        return [str(step.get("type", step["op"])) for step in found["steps"]]

    ui.open("crush?tab=rules")
    ui.button("Create rule").click(timeout=PATIENCE)
    ui.field("Name").fill(rule)
    ui.field("Failure domain").select_option("osd")
    expect(ui.dialog).to_contain_text(
        f"ceph osd crush rule create-replicated {rule} default osd", timeout=PATIENCE
    )
    ui.confirm("Create rule")
    expect(ui.row(rule)).to_be_visible(timeout=DONE)
    assert "osd" in steps()
    ui.menu(rule, "Edit")
    ui.field("Steps").fill("take default\nchooseleaf_firstn 0 rack\nemit")
    ui.confirm("Save")
    expect(ui.row(rule)).to_contain_text("chooseleaf_firstn 0 rack", timeout=DONE)
    assert steps() == ["take", "rack", "emit"]
    # Without the toasts, which lie over the menu.
    ui.page.reload()
    ui.menu(rule, "Delete")
    ui.confirm("Delete")
    expect(ui.row(rule)).to_have_count(0, timeout=DONE)
    ui.page.get_by_role("tab", name="Tunables").click()
    ui.button("Change values").click(timeout=PATIENCE)
    ui.field("choose_total_tries").fill("0")
    ui.dialog.get_by_role("button", name="Change the tunables").click()
    # What the server does not take is said at its field, and nothing has been sent on.
    expect(ui.dialog).to_contain_text("greater than or equal to 1", timeout=PATIENCE)


def test_a_single_osd_is_moved(ui: Ui, calamari: Calamari, spare: int) -> None:
    name = f"osd.{spare}"
    ui.open("crush")
    expect(ui.row(name)).to_be_visible(timeout=DONE)
    ui.menu(name, "Move")
    ui.dialog.get_by_label("New parent").select_option(label="root default")
    expect(ui.dialog).to_contain_text(f"ceph osd crush move {name} root=default", timeout=PATIENCE)
    expect(ui.dialog).to_contain_text(
        f"ceph config set {name} crush_location root=default", timeout=PATIENCE
    )
    # Where CRUSH looks for a host it may find this OSD, and then places a copy less.
    ui.type_if_demanded(name)
    ui.confirm("Move")
    ui.done(f"move {name}")
    nodes = {node["name"]: node for node in calamari.cluster.command("osd tree")["nodes"]}
    assert spare in nodes["default"]["children"]
    assert len(nodes["default"]["children"]) == 4


def test_the_page_is_accessible(states: States) -> None:
    states.check(
        "crush",
        resource="crush_node",
        loaded="default",
        dialog=lambda ui: ui.menu("default", "Rename"),
    )
