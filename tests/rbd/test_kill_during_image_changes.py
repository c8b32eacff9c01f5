"""cthulhu, or the agent's job, is killed at a seeded moment of each operation on an image. The
request still completes, and its effect is there once."""

from __future__ import annotations

import contextlib
import os
import random
import signal
import time
import uuid

import pytest

from calamari_demo import processes
from tests.fixtures.changes import accepted
from tests.fixtures.freezing import job_of
from tests.fixtures.images import MIB
from tests.fixtures.seeds import rounds

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(1800)]

SLOW = "--object-size=4K"
"""So that an operation on all objects takes a while."""
VOLUME_KEY = "made-up-key-of-a-volume"


def kill(calamari, victim, request, delay):
    pid = job_of(calamari, request)
    time.sleep(delay)
    if victim == "cthulhu":
        calamari.kill("cthulhu")
        calamari.start("cthulhu")
    elif pid:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def watchers(images, image_id):
    words = f"--pool={images.pool}", "listwatchers", f"rbd_header.{image_id}"
    return processes.run(["rados", "-c", images.conf, *words]).stdout


def operations(images, name):
    """Each yields the reply to a call, and checks its effect afterwards."""
    pool, spec = images.pool, f"{images.pool}/{name}"

    def wait_until_unused():
        """The watch of a killed `rbd` lasts 30 s, and Calamari rightly refuses an image in use."""
        images.calamari.wait_for(lambda: not watchers(images, image_id), 60)

    def names(*words):
        listed = images.rbd(*words, "--format=json")
        return sorted(each if isinstance(each, str) else each["name"] for each in listed)

    yield images.post("rbd_image", pool=pool, name=name, size=MIB, object_size=4096)
    image_id = images.get("rbd_image", spec)["image_id"]
    images.write(name, b"a" * MIB)
    images.rbd("image-meta", "set", spec, "rbd.csi.ceph.com/dek", VOLUME_KEY)
    yield images.post("rbd_snapshot", image=spec, name="s")
    assert names("snap", "ls", spec) == ["s"]
    yield images.post("rbd_image", pool=pool, name=f"{name}-clone", clone_of=f"{spec}@s")
    yield images.command("rbd_image", f"{spec}-clone", "flatten")
    flat = images.rbd("info", f"{spec}-clone", "--format=json")
    assert ("parent" in flat, "fast-diff" in flat["features"], flat["flags"]) == (False, True, [])
    images.write(name, b"b" * MIB)
    yield images.post("rbd_image", pool=pool, name=f"{name}-copy", copy_of=spec)
    assert images.read(f"{name}-copy", MIB) == b"b" * MIB
    wait_until_unused()
    yield images.command("rbd_snapshot", f"{spec}@s", "rollback")
    assert images.read(name, MIB) == images.read(f"{name}-clone", MIB) == b"a" * MIB
    assert images.get("rbd_image", spec)["unfinished"] is None
    yield images.patch("rbd_snapshot", f"{spec}@s", protected=True, name="t")
    changes = {"size": MIB // 2, "allow_shrink": True, "qos": {"iops_limit": 10**6}}
    wait_until_unused()
    yield images.patch("rbd_image", spec, name=f"{name}-2", features=["layering"], **changes)
    row = images.get("rbd_image", f"{spec}-2")
    assert (row["size"], row["features"], row["qos"]) == (MIB // 2, ["layering"], changes["qos"])
    in_trash = f"{pool}/{image_id}"
    wait_until_unused()
    yield images.delete("rbd_image", f"{spec}-2")
    yield images.command("rbd_trash", in_trash, "restore", name=name)
    images.rbd("snap", "create", f"{spec}@u")
    yield images.delete("rbd_snapshot", f"{spec}@u")
    assert names("snap", "ls", spec) == ["t"]
    wait_until_unused()
    images.rbd("trash", "mv", spec)
    yield images.command("rbd_trash", in_trash, "purge", snapshots=True)
    assert name not in names("trash", "ls", "--all", pool)
    left = [each for each in names("ls", pool) if each.startswith((name, "calamari"))]
    assert left == [f"{name}-clone", f"{name}-copy"]


@pytest.mark.parametrize("seed", rounds(2, without_soak=1))
@pytest.mark.parametrize("victim", ["agent", "cthulhu"])
def test_every_operation_completes_once(calamari, images, secret_search, victim, seed):
    secret_search.add_key(calamari.ceph("auth", "get-key", "client.calamari"), "the agent's key")
    secret_search.add(VOLUME_KEY, "the key of an encrypted volume")
    chance, attempts = random.Random(seed), []
    for reply in operations(images, f"{victim}{seed}-{uuid.uuid4().hex[:4]}"):
        kill(calamari, victim, accepted(reply), chance.uniform(0, 0.5))
        attempts.append(images.done(reply, 180)["attempt"])
    print(victim, attempts)
    assert victim == "agent" or set(attempts) == {1}


def job_under_way(calamari, request):
    """Its pid, once `rbd` has reported progress."""
    pid = job_of(calamari, request)
    calamari.wait_for(lambda: list(calamari.salt.directory.glob(f"*/**/{request}.1.percent")), 30)
    return pid


def complete_after_a_kill(calamari, images, reply):
    os.kill(job_under_way(calamari, accepted(reply)), signal.SIGKILL)
    assert images.done(reply, 300)["attempt"] == 2


def test_a_flatten_that_is_killed_half_way_loses_no_data(calamari, images):
    name, data = f"flat-{uuid.uuid4().hex[:4]}", b"a" * 8 * MIB
    parent = images.create(f"{name}-parent", SLOW, size="8M")
    images.write(f"{name}-parent", data)
    images.rbd("snap", "create", f"{parent}@s")
    spec = f"{images.pool}/{name}"
    images.rbd("clone", f"{parent}@s", spec, "--rbd-default-clone-format=2")
    complete_after_a_kill(calamari, images, images.command("rbd_image", spec, "flatten"))
    assert images.get("rbd_image", spec)["used_bytes"] == len(data)
    assert images.read(name, len(data)) == data


def test_a_rollback_that_is_killed_half_way_leaves_no_later_data_behind(calamari, images):
    name, size = f"back-{uuid.uuid4().hex[:4]}", 16 * MIB
    spec = images.create(name, SLOW)
    images.rbd("snap", "create", f"{spec}@s")
    images.write(name, b"b" * size)
    complete_after_a_kill(calamari, images, images.command("rbd_snapshot", f"{spec}@s", "rollback"))
    # The map would hide what is left, until a client writes a part of the object
    images.rbd("feature", "disable", spec, "object-map")
    assert images.read(name, size).count(b"b") == 0


def test_a_shrink_that_is_killed_half_way_keeps_the_rest_and_the_snapshots(calamari, images):
    name, size = f"small-{uuid.uuid4().hex[:4]}", 8 * MIB
    parent = images.create(f"{name}-parent", SLOW, size="8M")
    images.write(f"{name}-parent", b"a" * size)
    images.rbd("snap", "create", f"{parent}@s")
    spec = f"{images.pool}/{name}"
    images.rbd("clone", f"{parent}@s", spec, "--rbd-default-clone-format=2")
    images.write(name, b"b" * (size // 2), size // 2)
    images.rbd("snap", "create", f"{spec}@s")
    reply = images.patch("rbd_image", spec, size=MIB, allow_shrink=True)
    complete_after_a_kill(calamari, images, reply)
    with images.opened(name, snapshot="s", read_only=True) as snapshot:
        assert snapshot.read(0, size) == b"a" * (size // 2) + b"b" * (size // 2)
    images.rbd("resize", spec, "--size=8M")
    images.rbd("feature", "disable", spec, "object-map")
    assert images.read(name, size) == b"a" * MIB + bytes(size - MIB)


def test_a_rollback_that_is_stopped_half_way_is_marked_until_one_finishes(calamari, images):
    spec = images.create("halved", SLOW, "--image-feature=layering", size="32M")
    images.write("halved", b"a", 32 * MIB - 1)
    images.rbd("snap", "create", f"{spec}@s")
    images.write("halved", b"b", 32 * MIB - 1)
    request = accepted(images.command("rbd_snapshot", f"{spec}@s", "rollback"))
    pid = job_under_way(calamari, request)
    os.kill(pid, signal.SIGSTOP)
    progress = calamari.wait_for(
        lambda: calamari.admin.get(f"request/{request}").json()["progress"], 30
    )
    assert progress["done"] < progress["total"] == 100
    calamari.admin.post(f"request/{request}/cancel")
    os.kill(pid, signal.SIGKILL)
    calamari.wait_for(lambda: images.shown(spec)["unfinished"] == "rollback", 10)
    assert images.post("rbd_image", pool=images.pool, name="x", copy_of=spec).status_code == 409
    images.done(images.command("rbd_snapshot", f"{spec}@s", "rollback", accept_risks=["in_use"]))
    assert images.get("rbd_image", spec)["unfinished"] is None
    assert images.read("halved", 1, 32 * MIB - 1) == b"a"
