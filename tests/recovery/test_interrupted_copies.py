"""A forced promotion of one image restores its last complete copy, whatever was interrupted."""

from __future__ import annotations

import subprocess

import pytest

from calamari_agent.containers.image_header import NON_PRIMARY
from calamari_agent.protocol.rbd_copy_content import KEPT
from tests.fixtures.two_sites import POOL, peer, two_sites

from .history import epoch
from .plans import Plan
from .site_loss import Client, Image, SiteLoss

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]

IMAGES = {
    image.name: image
    for image in [
        Image("second-copy", 1, new_mib=10),
        Image("begun-by-rbd", 1),
        Image("demoted", 2, new_mib=40, ends_demoted=True),
        Image("overwritten", 2, has_user_snapshot=True),
        Image("shrunk", 2, has_object_map=False, new_mib=10, has_user_snapshot=True),
        Image("shrunk-first", 2, new_mib=10, has_user_snapshot=True, is_resized_first=True),
        Image("only-copy-overwritten", 1, has_user_snapshot=True),
    ]
}


@pytest.fixture(scope="module")
def loss(new_path):
    with two_sites(new_path("sites")) as (berlin, munich), Client(munich) as client:
        peer(berlin, munich)
        loss = SiteLoss(0, Plan.create(berlin, munich), [*IMAGES.values()])
        loss.munich = client
        loss.lose(loss.images, objects=2)
        assert all(image.is_interrupted for image in IMAGES.values())
        assert loss.counts["half written"]
        yield loss


def promote(loss, image):
    """Promote it through the API, and return the loss that was announced."""
    admin, path = loss.server.admin, loss.plan.munich.path(f"rbd_image/{image.spec}")
    announced = admin.get(f"{path}/mirror_loss").json()
    reply = admin.post(f"{path}/command/promote", {"accept_risks": ["writes_lost"]})
    assert reply.status_code == 202, reply
    request = loss.server.wait_for_request(reply.json()["request_id"], 150)
    assert not request["error"], request
    return announced


def test_an_image_in_its_second_copy_gets_the_first(loss):
    image = IMAGES["second-copy"]
    announced = promote(loss, image)
    assert announced["copy_time"]
    loss.judge(image, epoch(announced["copy_time"]), {})


def test_a_promotion_is_finished_that_was_killed_before_its_last_step(loss):
    """The test sets the feature again, because no kill is precise enough."""
    image = IMAGES["second-copy"]
    last_snapshot = loss.munich.mirror_snapshots(image.name)[-1]
    loss.munich("call_class", image.name, ["set_features", NON_PRIMARY, NON_PRIMARY])
    assert loss.munich("content_if_writable", image.name) is None
    row = loss.plan.run("failover", images=[image.spec], accept_risks=["writes_lost"])
    assert row["state"] == "complete"
    loss.munich("write", image.name, "it works")
    assert loss.plan.start("failover", images=[image.spec])["id"] == row["id"]
    # The snapshot of a killed promotion may be incomplete, so the peer needs another
    assert loss.munich.mirror_snapshots(image.name)[-1] != last_snapshot


def test_a_promotion_by_rbd_that_was_killed_is_repeated_with_its_rollback(loss):
    image = IMAGES["begun-by-rbd"]
    count = len(loss.munich.mirror_snapshots(image.name))
    words = ["mirror", "image", "promote", "--force", image.spec]
    with subprocess.Popen(["rbd", "-c", str(loss.plan.munich.ceph.conf), *words]) as rbd:
        loss.server.wait_for(
            lambda: len(loss.munich.mirror_snapshots(image.name)) > count, 30, 0.01
        )
        rbd.kill()
    # This stands for a kill between the rollbacks of the object map and of the objects
    loss.munich("write_unmapped_object", image.name)
    loss.judge(image, epoch(promote(loss, image)["copy_time"]), {})


def test_half_of_a_demotion_is_rolled_back(loss):
    image = IMAGES["demoted"]
    loss.judge(image, epoch(promote(loss, image)["copy_time"]), {})


def test_both_states_are_kept_if_the_last_copy_may_be_overwritten(loss):
    image = IMAGES["overwritten"]
    announced = promote(loss, image)
    assert "keeps the other as a snapshot" in announced["message"]
    listed = [it["name"] for it in loss.munich("snapshots", image.name)]
    (kept,) = (name for name in listed if name.startswith(KEPT))
    loss.judge(image, epoch(announced["copy_time"]), {"status": kept})
    assert "backup" not in listed
    assert f"{image.spec}@{kept} has newer writes" in loss.plan.post("check").json()["next_step"]
    loss.plan.munich.rbd("copy", f"{image.spec}@{kept}", f"{POOL}/duplicate")
    loss.plan.munich.rbd("snap", "rollback", f"{image.spec}@{kept}")
    loss.plan.munich.rbd("snap", "rm", f"{image.spec}@{kept}")
    assert loss.munich("content", image.name) == loss.munich("content", "duplicate")


@pytest.mark.parametrize("name", ["shrunk", "shrunk-first"])
def test_an_image_that_was_being_shrunk_can_be_copied_whole_with_its_snapshots(loss, name):
    """`rbd deep copy` has the code with which rbd-mirror copies the image for a failback."""
    image = IMAGES[name]
    promote(loss, image)
    promoted = loss.munich("content_if_writable", name)
    assert promoted in image.states.values()
    loss.plan.munich.rbd("deep", "copy", "--no-progress", image.spec, f"{image.spec}-copy")
    assert loss.munich("content", f"{name}-copy") == promoted
    loss.plan.munich.rbd("snap", "purge", "--no-progress", image.spec)
    assert loss.munich("content", name) == promoted


def test_an_image_whose_only_copy_may_be_overwritten_is_not_promoted(loss):
    path = loss.plan.munich.path(f"rbd_image/{POOL}/only-copy-overwritten/command/promote")
    reply = loss.server.admin.post(path, {"force": True})
    assert reply.status_code == 409
    assert "has no complete copy" in reply.json()["detail"]
