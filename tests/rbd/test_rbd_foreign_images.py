"""What `rbd` has made and Calamari cannot handle is shown, and refused with the reason."""

from __future__ import annotations

import errno
import os
import shlex
import time
from datetime import datetime

import pytest
import rados

from calamari_agent.protocol import rbd
from tests.fixtures.changes import create_pool
from tests.fixtures.images import MIB, refused
from tests.requests.test_preview_commands import told

from .test_agent_rbd import Agent

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.rotating("ceph18")]


def restricted(images, spec, code, resource="rbd_image"):
    """The row, once it has this restriction."""

    def found():
        row = images.rows(resource).get(spec)
        return row if row and code in [it["code"] for it in row["restrictions"]] else None

    return images.calamari.wait_for(found, 70)


def reason(reply):
    assert reply.status_code == 409, reply
    return reply.json()["detail"]


def clone(images, parent, name):
    images.rbd("snap", "create", f"{parent}@{name}")
    images.rbd("clone", f"{parent}@{name}", f"{images.pool}/{name}", "--rbd-default-clone-format=2")
    return f"{images.pool}/{name}"


def trash_id(images, spec):
    return f"{images.pool}/{images.rbd('info', spec, '--format=json')['id']}"


def test_a_clone_with_its_own_key_is_not_flattened_shrunk_or_copied(images, tmp_path, load_agent):
    if "encryption-passphrase-file" not in images.rbd("help", "flatten"):
        pytest.skip("This release cannot format a clone")
    (key := tmp_path / "passphrase").write_text("only for this test")
    parent = images.create("golden", size="32M")
    images.write("golden", os.urandom(MIB))
    spec = clone(images, parent, "sealed")
    images.rbd("encryption", "format", spec, "luks1", str(key))
    heir = clone(images, spec, "heir")
    for each in (spec, heir):
        restricted(images, each, "encrypted_clone")
        for reply in (
            images.command("rbd_image", each, "flatten"),
            images.patch("rbd_image", each, size=17 * MIB, allow_shrink=True),
            images.post("rbd_image", pool=images.pool, name="copy", copy_of=each),
        ):
            assert "passphrases" in reason(reply)
    images.done(images.patch("rbd_image", spec, size=40 * MIB))

    agent = Agent(images, load_agent())
    for command, operation, more in (
        (rbd.FLATTEN, "flatten", {"effect": {"parent": {}}, "object_map": False}),
        (rbd.CHANGE, "shrink", {"args": ["resize", heir, "--size=17M", "--allow-shrink"]}),
    ):
        done = agent.run(command, image=agent.reference("heir"), operation=operation, **more)
        assert "passphrases" in done["error_status"]
    info = images.rbd("info", heir, "--format=json")
    assert (info["size"], info["parent"]["image"]) == (32 * MIB, "sealed")

    # What is prevented: without the passphrase `rbd` agrees too, but the data differs
    images.rbd("flatten", heir)
    assert images.read("heir", 4) == b"RBDL"
    images.rbd("flatten", spec, f"--encryption-passphrase-file={key}")
    assert images.read("heir", MIB, 4 * MIB) != images.read("sealed", MIB, 4 * MIB)

    same_key = clone(images, spec, "same-key")
    images.done(images.patch("rbd_image", spec, metadata={"flat": "yes"}))
    images.done(images.command("rbd_image", same_key, "flatten"))
    assert images.read("same-key", 8 * MIB) == images.read("sealed", 8 * MIB)


def test_a_member_of_a_group_shows_it_and_is_not_deleted(images, load_agent):
    group, spec = f"{images.pool}/database", images.create("member")
    images.rbd("group", "create", group)
    images.rbd("group", "image", "add", group, spec)
    images.rbd("group", "snap", "create", f"{group}@both")
    shown = restricted(images, spec, "group")["group"]
    assert (shown["pool"], shown["name"]) == (images.pool, "database")
    assert "group database" in reason(images.command("rbd_image", spec, "remove"))
    listed = images.calamari.server.ctl("rbd", "list", "--cluster", images.calamari.fsid)
    assert "in group database" in listed.stdout
    agent = Agent(images, load_agent())
    assert agent.trash(agent.reference("member"), operation="remove")["error_code"] == errno.EMLINK
    images.rbd("group", "snap", "remove", f"{group}@both")
    images.rbd("group", "image", "remove", group, spec)
    images.done(images.delete("rbd_image", spec))


def test_a_member_that_rbd_has_moved_to_the_trash_keeps_its_snapshots(images):
    if int(images.rbd("--version").split()[2].split(".")[0]) > 18:
        pytest.xfail("This release lets no member into the trash")
    group, spec = f"{images.pool}/logs", images.create("trashed-member")
    trashed = trash_id(images, spec)
    images.rbd("snap", "create", f"{spec}@mine")
    images.rbd("group", "create", group)
    images.rbd("group", "image", "add", group, spec)
    images.rbd("trash", "move", spec)
    purge = images.command("rbd_trash", trashed, "purge", snapshots=True, force=True)
    assert "group logs: restore it" in reason(purge)
    images.done(images.command("rbd_trash", trashed, "restore"))
    assert "mine" in images.rbd("snap", "ls", spec)


def test_an_image_that_needs_a_deleted_pool_has_an_error_and_can_only_be_deleted(images):
    other = f"{images.pool}-doomed"
    create_pool(images.calamari, other, applications=["rbd"])
    try:
        split = images.create("split", f"--data-pool={other}")
        images.rbd("create", f"{other}/parent", "--size=4M")
        orphan = clone(images, f"{other}/parent", "orphan")
        second = clone(images, images.create("base", f"--data-pool={other}"), "second")
        trashed = {spec: trash_id(images, spec) for spec in (split, orphan)}
    finally:
        images.ceph.ceph("osd", "pool", "rm", other, other, "--yes-i-really-really-mean-it")
    for spec, why in ((split, "Its data pool"), (orphan, "parent's pool"), (second, "from base")):
        assert why in restricted(images, spec, "pool_deleted")["error"]
        assert why in reason(images.post("rbd_image", pool=images.pool, name="c", copy_of=spec))
    for spec, identifier in trashed.items():
        assert refused(images.patch("rbd_image", spec, size=64 * MIB))[0] == 409
        images.done(images.delete("rbd_image", spec))
        images.done(images.delete("rbd_trash", identifier))


def test_a_copy_keeps_the_data_pool_unless_it_is_told_otherwise(images):
    source = images.create("elsewhere", "--data-pool=rbd")
    for name, more, expected in (("kept", {}, "rbd"), ("moved", {"data_pool": None}, None)):
        images.done(images.post("rbd_image", pool=images.pool, name=name, copy_of=source, **more))
        info = images.rbd("info", f"{images.pool}/{name}", "--format=json")
        assert info.get("data_pool") == expected


def test_another_tools_purge_leaves_a_deleted_image_and_ours_needs_no_force(images):
    images.rbd("namespace", "create", place := f"{images.pool}/cinder")
    images.done(images.delete("rbd_image", images.create("cinder/mistake")))
    images.done(images.command("rbd_image", images.create("cinder/now"), "remove", keep_days=0))
    time.sleep(1)  # `rbd` compares whole seconds
    images.rbd("trash", "purge", place)
    (left,) = images.rbd("trash", "ls", place, "--format=json")
    assert left["name"] == "mistake"
    assert images.get("rbd_trash", f"{place}/{left['id']}")["kept_until"] is None
    images.done(images.delete("rbd_trash", f"{place}/{left['id']}"))


def test_a_day_has_24_hours_on_a_host_in_tokyo(images, monkeypatch):
    spec = images.create("tokyo")
    trashed = trash_id(images, spec)
    path = images.path("rbd_image", spec, "/command/remove")
    (command,) = told(images.calamari, "POST", path, {"keep_days": 1})
    with monkeypatch.context() as patch:
        patch.setenv("TZ", "JST-9")
        images.rbd(*shlex.split(command)[1:])
    until = datetime.fromisoformat(images.shown(trashed, "rbd_trash", 30)["kept_until"])
    assert until.timestamp() == pytest.approx(time.time() + 86400, abs=120)


def test_an_image_that_the_kernel_could_write_without_a_trace_is_not_called_unused(images):
    """An old header stands for the kernel's client, which cannot run here."""
    for name, features in (("mapped", "layering"), ("idle", "layering,exclusive-lock")):
        spec = images.create(name, f"--image-feature={features}")
        header = f"rbd_header.{images.rbd('info', spec, '--format=json')['id']}"
        with images.ioctx() as ioctx, rados.WriteOpCtx() as write:
            ioctx.set_omap(write, ("metadata_note",), (b"old",))
            ioctx.operate_write_op(write, header, int(time.time()) - 100 * 86400)
    query = f"?unused_days=90&pool={images.pool}"
    unused = images.calamari.wait_for(lambda: images.get("rbd_image", rest=query), 70)
    assert [row["name"] for row in unused] == ["idle"]
