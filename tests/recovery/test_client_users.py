"""Which cephx users need a counterpart in the standby cluster."""

from __future__ import annotations

import pytest

from cthulhu.recovery import client_users
from cthulhu.storage.cephx.users import User, Users
from cthulhu.storage.rbd.specs import Spec

PLACES = [Spec("vms", "tenant")]


def lacking(active, standby, places):
    return client_users.lacking(client_users.clients_of(active, places), standby, places)


def users(name="client.a", **caps):
    return Users([User(name, caps, None, None)] if caps else [], ["client.own"], False)


@pytest.mark.parametrize(
    ("osd_cap", "is_needed"),
    [
        ("profile rbd", True),
        ("allow *", True),
        ("profile rbd pool=images, profile rbd-read-only pool=vms", True),
        ("allow rwx pool vms namespace=ten*", True),
        ("allow rwx tag rbd *=*", True),
        ("profile rbd pool=vms2", False),
        ("profile rbd pool=vms namespace=other", False),
        ("allow rw tag cephfs data=home", False),
        ("allow class-read object_prefix rbd_children, allow rwx pool=images", False),
        ("", False),
    ],
)
def test_a_user_is_needed_if_its_caps_reach_the_images(osd_cap, is_needed):
    assert bool(lacking(users(osd=osd_cap), users(), PLACES)) == is_needed


@pytest.mark.parametrize("name", ["client.admin", "client.own", "client.rbd-mirror.a", "osd.0"])
def test_the_users_of_ceph_and_of_calamari_are_not(name):
    assert lacking(users(name, osd="allow *"), users(), PLACES) == {}


def test_a_user_that_exists_keeps_its_other_caps():
    active = users(mon="profile rbd", osd="profile rbd pool=vms")
    assert lacking(active, users(osd="profile rbd"), PLACES) == {}
    assert lacking(active, users(mds="allow r"), PLACES) == {
        "client.a": "ceph auth caps client.a mds 'allow r' mon 'profile rbd' "
        "osd 'profile rbd pool=vms'"
    }
