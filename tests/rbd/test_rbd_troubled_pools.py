"""Images in a pool that is full, whose PGs are inactive, or whose OSDs hang."""

from __future__ import annotations

import time

import pytest

from tests.fixtures.freezing import frozen, is_osd
from tests.fixtures.images import MIB, refused

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]


def test_a_full_pool_takes_no_new_image_but_its_trash_can_be_purged(calamari, images):
    spec = images.create("big")
    images.write("big", b"x" * 8 * MIB)
    images.rbd("snap", "create", images.create("old") + "@s")
    images.rbd("trash", "move", f"{images.pool}/old")
    calamari.ceph("osd", "pool", "set-quota", images.pool, "max_bytes", str(MIB))
    try:
        calamari.wait_for(lambda: any(it["id"] == "quota" for it in images.get("blocked_io")), 60)
        reply = images.post("rbd_image", pool=images.pool, name="more", size=MIB)
        assert (*refused(reply), reply.json()["detail"][-5:]) == (409, "pool", "quota")
        assert refused(images.post("rbd_snapshot", image=spec, name="s")) == (409, "pool")
        # The list may still have the size that it measured before the write
        calamari.wait_for(lambda: images.shown(spec)["used_bytes"] == 8 * MIB, 90, 1)
        assert refused(images.delete("rbd_image", spec)) == (409, "pool")
        (in_trash,) = images.rows("rbd_trash")
        images.done(images.command("rbd_trash", in_trash, "purge", snapshots=True))
    finally:
        calamari.ceph("osd", "pool", "set-quota", images.pool, "max_bytes", "0")


def test_with_inactive_pgs_the_list_is_stale_and_a_change_is_refused(calamari, images, ceph):
    spec = images.create("kept")
    images.shown(spec)
    calamari.ceph("osd", "pool", "set", images.pool, "min_size", "3")
    ceph.stop_daemon("osd.2")
    try:

        def stale():
            began, reply = time.monotonic(), calamari.admin.get(images.path("rbd_image"))
            assert time.monotonic() - began < 12
            return reply if reply.headers["X-Calamari-Stale"] == "true" else None

        assert spec in [row["id"] for row in calamari.wait_for(stale, 60).json()]
        assert images.get("rbd_namespace", images.pool)["problem"]["code"] == "no_answer"
        assert images.get("rbd_namespace", "rbd")["problem"] is None
        assert refused(images.delete("rbd_image", spec)) in ((409, "pool"), (503, "pool"))
    finally:
        ceph.start_daemon("osd.2")
        ceph.wait_for_health()
    calamari.wait_for(lambda: not stale(), 30)


def test_osds_that_hang_are_not_taken_for_a_missing_cap(calamari, images, ceph):
    def problem():
        return images.get("rbd_namespace", images.pool)["problem"]

    images.shown(images.create("frozen"))
    with frozen(calamari, is_osd):
        found = calamari.wait_for(problem, 120, 1)
    ceph.wait_for_health()
    assert found["code"] == "no_answer"
    calamari.wait_for(lambda: not problem(), 60, 1)
