"""The agent's cephx commands: no key leaves them, and each change can be repeated."""

from __future__ import annotations

import base64
import errno
import json
import os
import struct
from types import SimpleNamespace

import pytest

from calamari_agent import cephx, job_cache
from calamari_agent.mon_client import MonClient
from calamari_agent.protocol import cephx_hiding
from calamari_agent.protocol.cephx import SERVICES
from calamari_agent.settings import Settings
from calamari_demo.keyring import new_secret

NAME = "client.a"
LONG_KEY = base64.b64encode(
    struct.pack("<HIIH", 2, 1_800_000_000, 5, 32) + bytes(range(32))
).decode()


class Killed(Exception):
    pass


class Monitors(MonClient):
    """They know one user, and print its keys after every command."""

    def __init__(self, release=20):
        self.settings = Settings(client_name="client.own")
        self.credentials = SimpleNamespace(client="client.own")
        self.user = {"entity": NAME, "key": new_secret(), "caps": {"mon": "allow r"}}
        self.release, self.sent, self.keys, self.kill_after = release, [], [self.user["key"]], -1

    def raw(self, request, inbuf=b"", target=None):
        prefix, user = request["prefix"], self.user
        self.sent.append(prefix)
        if prefix == "auth get-or-create-pending":
            user.setdefault("pending_key", new_secret())
        elif prefix == "auth clear-pending":
            user.pop("pending_key", None)
        elif prefix in ("auth commit-pending", "auth import"):
            user["key"] = inbuf.split()[3].decode() if inbuf else user.pop("pending_key")
            self.keys.append(user["key"])
        if len(self.sent) == self.kill_after:
            raise Killed
        reply = {"min_mon_release": self.release} if prefix == "mon dump" else [user]
        return 0, json.dumps(reply).encode(), ""

    def run(self, verb, **arguments):
        code, out, message = cephx.COMMANDS[f"calamari cephx {verb}"](
            self, {"entity": NAME, **arguments}
        )
        assert not cephx_hiding.KEY.search(out + message.encode())
        return -code


@pytest.mark.parametrize("release", [16, 20])
@pytest.mark.parametrize("kill_after", range(1, 6))
def test_a_rotation_that_is_killed_and_repeated_replaces_the_key_once(release, kill_after):
    monitors = Monitors(release)
    monitors.kill_after = kill_after
    arguments = {"key_created": cephx.created(monitors.user["key"]), "immediately": True}
    for _ in range(3):
        try:
            assert monitors.run("rotate", **arguments) == 0
        except Killed:
            continue
    assert len(monitors.keys) == 2
    assert "pending_key" not in monitors.user


def test_a_pending_key_that_a_client_has_used_is_neither_followed_by_another_nor_discarded():
    monitors = Monitors()
    arguments = {"key_created": cephx.created(monitors.user["key"]), "immediately": False}
    monitors.run("rotate", **arguments)
    assert monitors.run("ls") == 0
    monitors.user["key"] = used = monitors.user.pop("pending_key")
    assert monitors.run("rotate", **arguments) == 0
    assert "pending_key" not in monitors.user
    assert monitors.run("discard", pending_created=cephx.created(used)) == errno.EBUSY


def test_caps_and_users_that_changed_meanwhile_are_left_alone():
    monitors = Monitors()
    caps = dict.fromkeys(SERVICES, "")
    wanted, before = caps | {"mon": "allow rw"}, caps | {"mon": "allow x"}
    assert monitors.run("caps", caps=wanted, before=before) == errno.EBUSY
    same = caps | {"mon": "allow r"}
    assert monitors.run("caps", caps=wanted, before=same, key_created="1.0") == errno.EBUSY
    assert monitors.run("rm", key_created="1.000000000") == errno.EBUSY
    assert set(monitors.sent) == {"auth get"}
    assert monitors.run("caps", caps=wanted, before=caps | {"mon": "allow r"}) == 0


@pytest.mark.parametrize("verb", ["add", "caps", "rm", "rotate", "commit", "discard", "export"])
def test_the_host_refuses_protected_users(verb):
    monitors = Monitors()
    for name in ("client.admin", "client.own", "osd.0", "client.calamari-host.n1"):
        assert monitors.run(verb, entity=name) == errno.EPERM
    assert monitors.sent == []


@pytest.mark.parametrize("key", [new_secret(), LONG_KEY], ids=["aes", "aes256k"])
def test_a_key_is_hidden_wherever_the_output_is_split(key):
    text = f"[client.a]\n\tkey = {key}\nA".encode()
    for cut in range(len(text)):
        keys = cephx_hiding.KeyFilter()
        shown = keys.feed(text[:cut]) + keys.feed(text[cut:]) + keys.rest
        assert shown == b"[client.a]\n\tkey = (hidden)\nA"


def test_old_returns_are_removed_from_the_job_cache_of_the_minion(tmp_path):
    settings = Settings(state_dir=tmp_path / "calamari")
    job_cache.prune(settings)
    for name in ("old", "new"):
        (tmp_path / "minion_jobs" / name).mkdir(parents=True)
        (tmp_path / "minion_jobs" / name / "return.p").touch()
    os.utime(tmp_path / "minion_jobs/old", (0, 0))
    job_cache.prune(settings)
    assert os.listdir(tmp_path / "minion_jobs") == ["new"]
