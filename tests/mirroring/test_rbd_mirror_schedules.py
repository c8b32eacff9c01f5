"""A primary image in the mode `snapshot` has one of Ceph's mirror snapshot schedules."""

from __future__ import annotations

import pytest

from tests.fixtures.images import refused

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]

SCHEDULE = "mirror", "snapshot", "schedule"


@pytest.fixture(scope="module", autouse=True)
def mirrored_pool(images):
    images.rbd("mirror", "pool", "enable", images.pool, "image")


def schedule_of(images, name):
    """Its own, as Ceph says."""
    rows = images.rbd(*SCHEDULE, "ls", "-R", "-p", images.pool, "--format=json")
    items = [item for row in rows if row["image"] == name for item in row["items"]]
    return [f"{each['interval']} {each['start_time']}".strip() for each in items]


def enable(images, spec, **body):
    return images.command("rbd_image", spec, "enable_mirroring", **body)


def wait_until_shown(images, spec, interval, problem):
    """The list does not wait for a slow manager."""
    wanted = {"copy_time": None, "interval": interval, "problem": problem}.items()
    images.calamari.wait_for(
        lambda: wanted <= (images.get("rbd_image", spec)["mirroring"] or {}).items(), 90, 1
    )


@pytest.mark.smoke
def test_enabling_adds_a_schedule_and_no_copy_is_claimed(images):
    spec = images.create("plain")
    images.done(enable(images, spec))
    assert schedule_of(images, "plain") == ["15m"]
    wait_until_shown(images, spec, 900, "no_peer")
    assert enable(images, spec).status_code == 304


def test_a_missing_schedule_is_shown_and_one_of_cephs_tools_is_kept_until_it_is_changed(images):
    spec = images.create("earlier")
    images.rbd("mirror", "image", "enable", spec, "snapshot")
    images.shown(spec, timeout=30)
    wait_until_shown(images, spec, None, "no_schedule")
    images.rbd(*SCHEDULE, "add", "-p", images.pool, "--image=earlier", "1d", "02:30")
    images.done(enable(images, spec))
    assert schedule_of(images, "earlier") == ["1d 02:30:00"]
    for body in ({"interval": 0}, {"interval": 90}, {"interval": 60, "mode": "journal"}):
        assert refused(enable(images, spec, **body)) == (400, "interval")
    images.done(enable(images, spec, interval=7200))
    assert schedule_of(images, "earlier") == ["2h 02:30:00"]


def test_the_schedule_of_a_namespace_is_inherited(images):
    images.rbd("namespace", "create", f"{images.pool}/tenant")
    images.rbd("mirror", "pool", "enable", f"{images.pool}/tenant", "image")
    images.rbd(*SCHEDULE, "add", "-p", images.pool, "--namespace=tenant", "3h")
    spec = images.create("tenant/heir")
    images.shown(spec, timeout=30)
    images.done(enable(images, spec))
    assert schedule_of(images, "heir") == []
    wait_until_shown(images, spec, 3 * 3600, "no_peer")


@pytest.mark.refuses("rbd_image disable_mirroring", "rbd_image demote")
def test_a_primary_is_neither_disabled_nor_demoted_under_a_client_unless_that_is_accepted(images):
    spec = images.create("kept")
    images.done(enable(images, spec))
    with images.opened("kept"):
        for command, code in (("disable_mirroring", "deletes_copy"), ("demote", "in_use")):
            reply = images.command("rbd_image", spec, command)
            assert [risk["code"] for risk in reply.json()["risks"]] == [code]
    assert images.rbd("info", spec, "--format=json")["mirroring"]["primary"]
    images.done(
        images.command("rbd_image", spec, "disable_mirroring", accept_risks=["deletes_copy"])
    )
    assert "mirroring" not in images.rbd("info", spec, "--format=json")


def test_a_forced_promotion_says_that_its_loss_is_unknown(images):
    spec = images.create("demoted")
    images.rbd("mirror", "image", "enable", spec, "snapshot")
    images.rbd("mirror", "image", "demote", spec)

    def ctl(verb, *more):
        words = "rbd", "mirror", verb, spec, *more, "--cluster", images.calamari.fsid
        return images.calamari.server.ctl(*words, check=False)

    # Without a peer, nobody else can have written
    peer = images.rbd("mirror", "pool", "peer", "add", images.pool, "client.mirror@lost").strip()
    try:
        assert "is not known" in ctl("loss").stdout
        assert "--max-loss: The age" in ctl("promote", "--force", "--max-loss=1d").stderr
        assert "any number of writes may be lost" in ctl("promote", "--force").stdout
    finally:
        images.rbd("mirror", "pool", "peer", "remove", images.pool, peer)
    assert schedule_of(images, "demoted") == ["15m"]


def test_ceph_itself_does_not_mirror_a_restored_image(images):
    spec = images.create("by-hand")
    images.rbd("mirror", "image", "enable", spec, "snapshot")
    image_id = images.rbd("info", spec, "--format=json")["id"]
    images.rbd("trash", "move", spec)
    images.rbd("trash", "restore", f"{images.pool}/{image_id}")
    assert "mirroring" not in images.rbd("info", spec, "--format=json")


@pytest.mark.parametrize("body", [{"mode": "snapshot", "interval": 300}, {"mode": "journal"}])
def test_the_trash_is_a_risk_and_a_restored_image_is_mirrored_as_before(images, body):
    mode = body["mode"]
    spec = images.create(f"trashed-{mode}")
    images.done(enable(images, spec, **body))
    image_id = images.rbd("info", spec, "--format=json")["id"]
    if mode == "snapshot":  # as the manager does within a minute of the move
        images.rbd(*SCHEDULE, "rm", "-p", images.pool, f"--image=trashed-{mode}")
    reply = images.delete("rbd_image", spec)
    assert refused(reply) == (409, "accept_risks")
    assert "the other cluster deletes its copy" in reply.json()["detail"]
    images.done(images.command("rbd_image", spec, "remove", accept_risks=["deletes_copy"]))
    images.done(images.command("rbd_trash", f"{images.pool}/{image_id}", "restore", name=mode))
    restored = f"{images.pool}/{mode}"
    assert images.rbd("info", restored, "--format=json")["mirroring"]["mode"] == mode
    assert schedule_of(images, mode) == (["5m"] if mode == "snapshot" else [])
    assert "calamari.mirrored" not in images.rbd("image-meta", "list", restored)


def test_turning_off_the_journal_of_a_mirrored_image_is_a_risk(images):
    images.rbd("namespace", "create", f"{images.pool}/whole")
    images.rbd("mirror", "pool", "enable", f"{images.pool}/whole", "pool")
    spec = images.create("whole/journalled")
    plain = {"features": images.rbd("info", spec, "--format=json")["features"]}
    images.rbd("feature", "enable", spec, "journaling")
    path, api = images.path("rbd_image", spec), images.calamari.admin
    assert refused(api.patch(path, plain)) == (409, "accept_risks")
    assert images.rbd("info", spec, "--format=json")["mirroring"]["state"] == "enabled"
    images.done(api.patch(path, plain | {"accept_risks": ["deletes_copy"]}))
    assert "mirroring" not in images.rbd("info", spec, "--format=json")
