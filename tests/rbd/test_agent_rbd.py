"""The agent's RBD functions: what travels, which caps they need, and what they refuse."""

from __future__ import annotations

import errno
import json
import sys
import zlib

import pytest
import rados
import rbd

from calamari_agent.protocol.rbd import (
    CHANGE,
    MAKE,
    RENAME,
    ROLLBACK,
    ROLLING_BACK,
    STATE,
    TEMPORARY,
)
from calamari_agent.rbd import caps
from tests.fixtures.images import MIB
from tests.fixtures.pasting import paste

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


class Agent:
    def __init__(self, images, module):
        self.images, self.module, self.token = images, module, None
        pools = images.ceph.command("osd lspools")
        self.pool_id = next(it["poolnum"] for it in pools if it["poolname"] == images.pool)

    def list(self, full=True):
        pools = [[self.pool_id, self.images.pool]]
        reply = self.module.rbd_images(self.images.ceph.fsid, "ceph", pools, self.token, full)
        self.token, rows = reply["token"], json.loads(zlib.decompress(reply["changed"]))
        return {**reply, "changed": {row["name"]: row for row in rows}}

    def reference(self, name):
        place = {"pool": self.images.pool, "pool_id": self.pool_id, "namespace": ""}
        found = self.run(STATE, **place, name=name)["results"][0]
        return {**place, "name": name, "id": found and found["id"], "in_trash": False}

    def run(self, command, **arguments):
        return self.module.rados_commands(self.images.ceph.fsid, "ceph", [[command, arguments]])

    def trash(self, image, **more):
        args = ["trash", "move", f"{image['pool']}/{image['name']}"]
        return self.run(CHANGE, args=args, image=image, **more)


@pytest.fixture
def agent(images, load_agent):
    return Agent(images, load_agent())


def test_only_changed_rows_travel_and_a_lost_reply_costs_one_whole_list(images, agent):
    with images.ioctx() as ioctx:
        for number in range(5):
            rbd.RBD().create(ioctx, f"n{number}", MIB)
        assert len(agent.list()["changed"]) == 5
        assert agent.list()["changed"] == {}
        lost = agent.token
        rbd.RBD().rename(ioctx, "n0", "renamed")
        rbd.RBD().remove(ioctx, "n1")
    reply = agent.list(full=False)
    assert (list(reply["changed"]), len(reply["removed"])) == (["renamed"], 1)
    agent.token = lost
    reply = agent.list(full=False)
    assert (reply["since"], len(reply["changed"])) == (None, 4)


def test_a_snapshot_that_a_kill_left_without_its_object_map_is_finished(images, agent):
    spec, data = images.create("half-snapshot"), b"a" * MIB
    images.write("half-snapshot", data)
    images.rbd("snap", "create", f"{spec}@s")
    image = agent.reference("half-snapshot")
    (snapshot,) = images.rbd("snap", "ls", spec, "--format=json")
    with images.ioctx() as ioctx:
        ioctx.remove_object(f"rbd_object_map.{image['id']}.{snapshot['id']:016x}")

    args, effect = ["snap", "create", f"{spec}@s"], {"snapshots": [{"name": "s"}]}
    agent.run(CHANGE, args=args, image=image, effect=effect, present=True)

    images.rbd("clone", f"{spec}@s", f"{spec}-clone", "--rbd-default-clone-format=2")
    assert images.read("half-snapshot-clone", MIB) == data
    assert images.rbd("info", f"{spec}@s", "--format=json")["flags"] == []


def test_a_header_with_more_keys_than_one_reply_holds_is_read_whole(images, agent):
    images.create("wordy")
    header = f"rbd_header.{agent.reference('wordy')['id']}"
    with images.ioctx() as ioctx, rados.WriteOpCtx() as write:
        keys = tuple(f"metadata_{number:04}" for number in range(2500))
        ioctx.set_omap(write, keys, (b"v",) * len(keys))
        ioctx.operate_write_op(write, header)
    row = agent.list()["changed"]["wordy"]
    assert (row["size"], len(row["metadata"])) == (16 * MIB, 256)


def test_the_command_that_a_problem_names_lets_a_key_list_but_not_read_data(
    images, load_agent, tmp_path
):
    images.create("private")
    images.write("private", b"data")
    keyring, who = tmp_path / "keyring", f"client.{images.pool}"
    keyring.write_text(images.ceph.ceph("auth", "get-or-create", who, "mon", "allow rw"))
    agent = Agent(images, load_agent(client_name=who, keyring=str(keyring)))
    try:
        (place,) = agent.list()["namespaces"]
        assert place["problem"]["code"] == "no_list_caps"
        paste(images.ceph, place["problem"]["fix"])
        reply = agent.list()
        assert reply["changed"]["private"]["used"] == 4 * MIB
        with rados.Rados(conffile=images.conf, name=who, conf={"keyring": str(keyring)}) as client:
            data = f"rbd_data.{reply['changed']['private']['id']}.{0:016}"
            with client.open_ioctx(images.pool) as ioctx, pytest.raises(rados.PermissionError):
                ioctx.read(data)
        assert caps.TO_CHANGE in agent.trash(agent.reference("private"))["error_status"]
        problem = reply["namespaces"][0]["problem"]
        assert problem["code"] == "no_change_caps"
        paste(images.ceph, problem["fix"])
        assert not agent.trash(agent.reference("private"), unused=True)["error"]
        assert agent.list()["namespaces"][0]["problem"] is None
    finally:
        images.ceph.ceph("auth", "rm", who)


def test_an_image_that_took_the_name_after_the_plan_was_made_is_not_touched(images, agent):
    spec = images.create("swapped")
    planned = agent.reference("swapped")
    images.rbd("rename", spec, f"{spec}-away")
    images.create("swapped")
    assert agent.trash(planned)["error_code"] == errno.ESTALE
    assert {"swapped", "swapped-away"} <= set(images.rbd("ls", images.pool).split())


def test_an_image_that_was_opened_after_the_plan_was_made_is_not_touched(
    images, agent, monkeypatch
):
    images.create("opened")
    monkeypatch.setattr(agent_module("commands"), "WATCH_TIMEOUT", 0)
    with images.opened("opened"):
        assert agent.trash(agent.reference("opened"), unused=True)["error_code"] == errno.EBUSY


class Killed(BaseException):
    pass


def interrupted_after(calls, monkeypatch, action):
    """The process ends after so many calls of `rbd`."""
    programs, left = agent_module("program"), iter(range(calls, 0, -1))
    change = programs.change

    def last(*arguments):
        change(*arguments)
        if next(left) == 1:
            raise Killed

    with monkeypatch.context() as patch:
        patch.setattr(programs, "change", last)
        with pytest.raises(Killed):
            action()


@pytest.mark.parametrize("calls", [2, 3, 4])
def test_a_creation_that_ended_after_any_step_is_finished_once(images, agent, monkeypatch, calls):
    args = ["create", f"--pool={images.pool}", "--size=1M"]
    arguments = {"args": args, "target": agent.reference(f"made{calls}"), "metadata": {}}
    interrupted_after(calls, monkeypatch, lambda: agent.run(MAKE, **arguments, token="t"))
    assert not agent.run(MAKE, **arguments, token="t")["error"]
    assert agent.run(MAKE, **arguments, token="other")["error_code"] == errno.EEXIST
    assert TEMPORARY not in images.rbd("ls", images.pool)


@pytest.mark.parametrize("stray", ["old", "new"])
def test_a_rename_that_was_killed_leaves_no_name_blocked(images, agent, stray):
    old, new = f"{stray}-old", f"{stray}-new"
    images.create(old)
    image = agent.reference(old)
    args = ["rename", f"{images.pool}/{old}", f"{images.pool}/{new}"]
    with images.ioctx() as ioctx:
        content = ioctx.read(f"rbd_id.{old}")
        if stray == "old":
            images.rbd(*args)
        ioctx.write_full(f"rbd_id.{stray}-{stray}", content)
    done = agent.run(RENAME, args=args, image=image, effect={"name": new}, present=True)
    assert done["error_status"] == ""
    assert images.rbd("info", f"{images.pool}/{new}", "--format=json")["id"] == image["id"]
    images.create(old)


def test_a_move_to_the_trash_that_was_killed_is_finished(images, agent):
    spec = images.create("moving")
    image = agent.reference("moving")
    images.rbd("trash", "move", spec)
    key = f"id_{image['id']}"
    with images.ioctx() as ioctx, rados.ReadOpCtx() as read, rados.WriteOpCtx() as write:
        entries, _ = ioctx.get_omap_vals_by_keys(read, (key,))
        ioctx.operate_read_op(read, "rbd_trash")
        ioctx.set_omap(write, (key,), (dict(entries)[key][:-1] + b"\1",))
        ioctx.operate_write_op(write, "rbd_trash")
    assert "trash" not in agent.list()["changed"]["moving"]
    assert agent.trash(image, effect={"trash": {}}, present=True)["error_status"] == ""
    images.rbd("trash", "restore", f"{images.pool}/{image['id']}")


def test_a_finished_rollback_is_not_repeated_over_newer_data(images, agent, monkeypatch):
    spec = images.create("once")
    images.rbd("snap", "create", f"{spec}@s")
    args = ["snap", "rollback", f"{spec}@s"]
    arguments = {"args": args, "image": agent.reference("once"), "snapshot": {"name": "s"}}
    interrupted_after(3, monkeypatch, lambda: agent.run(ROLLBACK, **arguments, token="t"))
    images.write("once", b"newer")
    assert not agent.run(ROLLBACK, **arguments, token="t")["error"]
    assert images.read("once", 5) == b"newer"
    assert ROLLING_BACK not in images.rbd("image-meta", "list", spec)


def agent_module(name):
    """The Salt module imports the agent again, from its own directory."""
    return sys.modules[f"calamari_agent.rbd.{name}"]
