"""Pages link to who uses an object, and dialogs name them before a deletion."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.fixtures import nfs
from tests.fixtures.cephfs import schedule_module, wait_until_served
from tests.fixtures.changes import carried_out, create_pool
from tests.fixtures.subvolumes import Subvolumes
from tests.fixtures.ui.browser import PATIENCE

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]


def test_a_pool_names_the_image_that_its_deletion_damages(ui, calamari, images, pool_name):
    pool = create_pool(calamari, pool_name, applications=["rbd"])
    image = images.create("split", f"--data-pool={pool_name}")
    images.shown(image, timeout=60)
    ui.open(f"pools/{pool['id']}?tab=contents")
    ui.card("Used by").get_by_role("link", name=image).click(timeout=PATIENCE)
    expect(ui.page.get_by_role("heading", level=1)).to_contain_text("split", timeout=PATIENCE)
    expect(ui.card("Used by")).to_contain_text("Nothing uses it.", timeout=PATIENCE)

    ui.open("pools")
    ui.menu(pool_name, "Delete")
    expect(ui.dialog.get_by_test_id("checks")).to_contain_text(f"Image: {image}", timeout=PATIENCE)
    expect(ui.button("Delete the pool and its data")).to_be_disabled()
    ui.accept_risks(f"is in use by image {image}")
    ui.type_the_phrase()
    ui.confirm("Delete the pool and its data")
    calamari.wait_for(lambda: pool_name not in calamari.cluster.command("osd pool ls"), 60)


def test_a_subvolume_leads_to_its_nfs_export(ui, calamari, cephfs):
    wait_until_served(calamari, cephfs)
    with nfs.nfs_cluster(calamari), Subvolumes.of(calamari, cephfs) as it:
        it.ceph("create")
        it.done(it.command("authorize", user=it.user))
        body = {"pseudo_path": "/projects", "subvolume": it.id, "clients": ["192.0.2.7"]}
        carried_out(calamari, it.api.post(calamari.cluster_path("nfs_export"), body), 150)
        ui.open(f"subvolumes/{it.id}")
        ui.menu(it.user, "Revoke")
        ui.field("Clients that have mounted it").select_option(label="Evict them")
        ui.confirm("Revoke")
        ui.done(f"Revoke the access of {it.user}")
        ui.card("Used by").get_by_role("link", name="/projects of share").click(timeout=PATIENCE)
        expect(ui.button("Actions for /projects")).to_be_visible(timeout=PATIENCE)


def test_a_schedule_below_another_shows_that_it_will_stop(ui, calamari, cephfs):
    """The agent has no MDS cap here, so it cannot count snapshots."""
    wait_until_served(calamari, cephfs)
    with schedule_module(calamari) as schedule:
        for path in ("/", "/home"):
            schedule("add", path=path, snap_schedule="1w")
        url = calamari.cluster_path("fs_schedule/shared/home")
        calamari.wait_for(lambda: calamari.admin.get(url).json().get("problem"), 90, 1)
        ui.open("filesystems?tab=schedules")
        expect(ui.row("shared:/home")).to_contain_text("Will stop", timeout=PATIENCE)
