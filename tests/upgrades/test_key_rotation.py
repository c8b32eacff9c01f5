"""New keys for daemons. The monitors, the units and Ceph's programs are stand-ins here;
tests/upgrades/test_upgrade_of_keys.py has the real ones."""

from __future__ import annotations

import base64
import errno
import itertools
import json
import os
import struct
from pathlib import Path

import pytest

from calamari_agent import admin_socket
from calamari_agent.managing import files, key_rotation, keys, lifecycle, packaged, tools
from calamari_agent.managing.site import Daemon, Site, remember
from calamari_agent.managing.standalone.start_osd import MAGIC
from calamari_agent.managing.units import STOPPED, UnitState
from calamari_agent.protocol.conf_files import key_type, parse
from calamari_agent.protocol.problems import AgentError, CommandError
from tests.fixtures.managed_host import FSID

AES, AES256K = 1, 2


class Killed(BaseException):
    pass


def new_key(kind: int) -> str:
    return base64.b64encode(struct.pack("<H", kind) + os.urandom(26)).decode()


def label(**values: str) -> bytes:
    def text(value: str) -> bytes:
        return struct.pack("<I", len(value)) + value.encode()

    pairs = b"".join(text(name) + text(value) for name, value in values.items())
    return MAGIC + FSID.encode() + bytes(39) + text("main") + struct.pack("<I", len(values)) + pairs


class World:
    """One daemon of Calamari and its monitors. The change after `patience` others is a kill."""

    def __init__(self, host, monkeypatch, name="osd.3", method="lvm"):
        self.host, self.name = host, name
        self.key = self.in_memory = new_key(AES)
        self.pending, self.runs, self.patience = None, True, -1
        self.allowed, self.cipher, self.quorum = ["aes", "aes256k"], "aes", ["a", "b"]
        self.versions, self.programs = {}, []
        (host.places.etc / "ceph.conf").write_text(f"[global]\nfsid = {FSID}\n")
        daemon = Daemon(FSID, *name.split("."), options={"method": method})
        remember(host, daemon)
        self.site = Site(host, daemon)
        self.keyring = self.site.kind.keyring(self.site)
        self.keyring.parent.mkdir(parents=True, exist_ok=True)
        self.entity = "mon." if daemon.type == "mon" else name
        self.keyring.write_text(keys.keyring(self.entity, self.key))
        self.disk = self.keyring.with_name("block")
        self.put_label(**({"osd_key": self.key} if method == "lvm" else {}))
        monkeypatch.setattr(Site, "client", self)
        monkeypatch.setattr(Site, "state", lambda _: UnitState("running") if self.runs else STOPPED)
        monkeypatch.setattr(files, "ceph", lambda: files.OURS)
        monkeypatch.setattr(key_rotation, "_send", lambda _, prefix, __: self.bytes(prefix))
        monkeypatch.setattr(lifecycle, "begin", self.begin)
        monkeypatch.setattr(tools, "run", self.run)

    def put_label(self, whoami="3", **more):
        self.disk.write_bytes(label(ceph_fsid=FSID, whoami=whoami, **more))

    def change(self):
        self.patience -= 1
        if self.patience == -1:
            raise Killed

    def on_disk(self):
        return parse(self.keyring.read_text())[self.entity]["key"]

    def begin(self, _host, _fsid, _name, _how):
        self.change()
        self.in_memory = self.on_disk()
        assert self.in_memory == self.key, "a daemon that starts with a pending key can abort"
        self.change()

    def run(self, *args, secret):
        self.change()
        self.programs.append(args)
        self.put_label(osd_key=secret)

    def json(self, prefix, **_):
        if prefix == "auth get" and self.key is None:
            raise CommandError(errno.ENOENT, "failed to find it")
        return {
            "auth get": [{"key": self.key}],
            "mon dump": {
                "auth_allowed_ciphers": [{"name": name} for name in self.allowed],
                "auth_service_cipher": {"name": self.cipher},
            },
            "quorum_status": {
                "monmap": {"mons": [{"name": "a"}, {"name": "b"}]},
                "quorum_names": self.quorum,
            },
            "versions": self.versions,
        }[prefix]

    def bytes(self, prefix, name="", value="", **_):
        self.change()
        if prefix == "auth get-or-create-pending":
            self.pending = self.pending or new_key(AES256K)
        elif prefix == "auth commit-pending":
            self.key, self.pending = self.pending, None
        elif prefix == "auth clear-pending":
            self.pending = None
        elif prefix == "auth rotate":
            self.key = new_key(AES256K)
        elif name == "auth_allowed_ciphers":
            self.allowed = value.split(",")
        else:
            self.cipher = value
        return json.dumps([{"pending_key": self.pending}]).encode()

    def rotate(self):
        key_rotation.rotate_key(self.host, FSID, self.name, stopped=not self.runs)

    def refusal(self):
        before = self.key, self.pending, self.on_disk()
        with pytest.raises(AgentError) as error:
            self.rotate()
        assert (self.key, self.pending, self.on_disk()) == before
        return error.value.problem["code"]


def test_wherever_it_is_killed_the_osd_stores_valid_keys_and_a_repeat_ends_it(host, monkeypatch):
    locked_out = []
    for patience in itertools.count():
        world = World(host, monkeypatch)
        world.patience = patience
        try:
            world.rotate()
        except Killed:
            valid = {world.key, world.pending} - {None}
            assert world.on_disk() in valid
            if world.in_memory not in valid:
                locked_out.append(patience)
            assert any(key.encode() in world.disk.read_bytes() for key in valid)
            assert key_rotation.key_type_of(world.site) == "aes"
            world.rotate()
        else:
            break
        assert (key_type(world.key), key_rotation.key_type_of(world.site)) == (AES256K, "aes256k")
        assert world.key == world.in_memory == world.on_disk()
        assert world.key.encode() in world.disk.read_bytes()
    assert patience == 5
    assert locked_out == [3]  # only between the commit and the restart
    assert world.key not in world.programs[0]


def test_a_daemon_is_not_restarted_if_the_commit_fails(host, monkeypatch):
    def send(_site, prefix, _entity):
        if prefix == "auth commit-pending":
            raise CommandError(errno.ETIMEDOUT, "timed out")
        return world.bytes(prefix)

    world = World(host, monkeypatch, "mds.a")
    monkeypatch.setattr(key_rotation, "_send", send)
    with pytest.raises(CommandError):
        world.rotate()
    assert (world.in_memory, key_rotation.key_type_of(world.site)) == (world.key, "aes")


def test_a_label_without_a_key_gets_none(host, monkeypatch):
    world = World(host, monkeypatch, method="raw")
    world.rotate()
    assert (key_type(world.in_memory), world.programs) == (AES256K, [])


def test_a_label_that_does_not_take_the_key_leaves_the_old_one_valid(host, monkeypatch):
    world = World(host, monkeypatch)
    monkeypatch.setattr(tools, "run", lambda *_, **__: "")
    with pytest.raises(AgentError, match="has not taken the new key"):
        world.rotate()
    assert (key_type(world.key), world.on_disk()) == (AES, world.key)


def test_a_stopped_osd_is_not_started(host, monkeypatch):
    world = World(host, monkeypatch)
    world.runs = False
    world.rotate()
    assert (key_type(world.key), key_type(world.in_memory)) == (AES256K, AES)
    assert world.key.encode() in world.disk.read_bytes()


@pytest.mark.parametrize("fault", [lambda it: it.disk.unlink(), lambda it: it.put_label("4")])
def test_a_stopped_osd_without_its_own_disk_keeps_its_key(host, monkeypatch, fault):
    world = World(host, monkeypatch)
    world.runs = False
    fault(world)
    assert (world.refusal(), world.programs) == ("disk_unreadable", [])
    world.key = None  # it has been destroyed
    world.rotate()


def test_a_daemon_that_was_admitted_as_stopped_and_runs_is_refused(host, monkeypatch):
    World(host, monkeypatch)
    with pytest.raises(AgentError, match="has been started"):
        key_rotation.rotate_key(host, FSID, "osd.3", stopped=True)


def test_a_pending_key_of_the_old_type_is_replaced_and_the_new_type_allowed(host, monkeypatch):
    world = World(host, monkeypatch, "mgr.x")
    world.pending, world.allowed = new_key(AES), ["aes"]
    world.rotate()
    assert (key_type(world.in_memory), world.allowed) == (AES256K, ["aes", "aes256k"])


def test_the_key_of_the_monitors_is_rotated_once_and_only_in_a_full_quorum(host, monkeypatch):
    world = World(host, monkeypatch, "mon.a")
    world.quorum = ["a"]
    assert world.refusal() == "monitors_unreachable"
    world.key = rotated = new_key(AES256K)  # by the step of another monitor
    world.rotate()
    assert world.keyring.read_text() == f'[mon.]\n\tkey = {rotated}\n\tcaps mon = "allow *"\n'


@pytest.mark.parametrize("elsewhere", [True, False])
def test_a_packaged_daemon_is_rotated_only_if_it_uses_the_usual_keyring(
    booted, monkeypatch, elsewhere
):
    world = World(booted, monkeypatch)  # OSDs on LVM have their directory in the same place
    theirs = packaged.PackagedDaemon(booted, booted.units, FSID, "osd", "3")
    used = "/etc/ceph/keyring" if elsewhere else str(world.keyring)
    monkeypatch.setattr(key_rotation, "recall", lambda *_: None)
    monkeypatch.setattr(packaged, "find", lambda *_: theirs)
    monkeypatch.setattr(packaged.PackagedDaemon, "state", Site.state)
    monkeypatch.setattr(admin_socket, "of_daemon", lambda *_: Path())
    monkeypatch.setattr(admin_socket, "ask", lambda *_, **__: {"keyring": used})
    if elsewhere:
        assert world.refusal() == "other_keyring"
    else:
        world.rotate()
    assert key_rotation.key_type_of(theirs) == ("aes" if elsewhere else "aes256k")


def test_the_keys_of_clients_are_refused(host):
    with pytest.raises(AgentError, match="mon, mgr, osd, mds"):
        key_rotation.rotate_key(host, FSID, "rgw.web")


def test_the_service_cipher_waits_for_daemons_that_calamari_does_not_know(host, monkeypatch):
    world = World(host, monkeypatch)
    world.versions = {"mds": {"ceph version 18.2.7 (6b0e988) reef (stable)": 1}}
    with pytest.raises(AgentError, match=r"mds still runs 18\.2\.7"):
        key_rotation.set_service_cipher(host, FSID, "20.2.4")
    assert world.cipher == "aes"
    world.versions = {"mds": {"ceph version 20.2.4-1 (7f793731) tentacle (stable)": 1}}
    key_rotation.set_service_cipher(host, FSID, "20.2.4")
    assert world.cipher == "aes256k"
