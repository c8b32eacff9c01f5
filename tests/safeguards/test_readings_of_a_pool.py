"""How often, and in which order, a pool's users are read. The finders and the users are stand-ins."""

from __future__ import annotations

import pytest
from gevent.event import Event

from calamari_api.resources.used_by import Dependent
from cthulhu.cluster.dependents import FINDERS, Finder
from cthulhu.errors import Conflict, MissingCap
from cthulhu.rados.pools import changes, deletion
from cthulhu.storage.cephx import users
from tests.fixtures.service.world import FSID
from tests.rbd.test_rbd_schedules_in_cthulhu import it as it


def test_the_sentence_of_a_deletion_counts_what_one_reading_has_found(it, monkeypatch):
    asked = []

    def clones(subject):
        asked.append(subject.id)
        yield Dependent("rbd_image", "other/clone", "clone")

    mounts = Finder(("fs_client",), lambda _: iter([Dependent("fs_client", "a", "mount")]), False)
    monkeypatch.setitem(FINDERS, "pool", [Finder(("rbd_image",), clones), mounts])
    monkeypatch.setattr(deletion, "_usage", lambda *_: (3, 1))
    found = it.service.get("pool/1/deletion", FSID)
    assert (found["confirm"], asked) == ("delete rbd with 3 bytes and 1 client", ["1"])


def test_a_refused_delete_says_why_the_pool_is_not_known_to_be_empty(it, monkeypatch):
    def usage(*_):
        raise MissingCap("The key lacks a cap")

    monkeypatch.setitem(FINDERS, "pool", [Finder(("rbd_image",), lambda _: iter(()))])
    monkeypatch.setattr(changes, "check_deletion", lambda *_: None)
    monkeypatch.setattr(deletion, "_usage", usage)
    with pytest.raises(Conflict, match="not known to be empty: The key lacks a cap"):
        it.call("DELETE", "pool", "1")


def test_a_rename_reads_the_cephx_users_while_the_finders_work(it, monkeypatch):
    is_read, overlaps = Event(), []

    def current(_):
        is_read.set()
        user = users.User("client.vms", {"osd": "profile rbd pool=rbd"}, "1", None)
        return users.Users([user], [], pending_keys=False)

    def nothing(_):
        overlaps.append(is_read.wait(1))
        return iter(())

    monkeypatch.setitem(FINDERS, "pool", [Finder(("rbd_image",), nothing)])
    monkeypatch.setattr(users, "current", current)
    with pytest.raises(Conflict, match=r"client\.vms would lose access to pool rbd"):
        it.call("PATCH", "pool", "1", name="other")
    assert overlaps == [True]
