"""Buckets are checked as soon as Calamari can read them, and do not count as checked before.

The agent is a fake, so that the order of events is fixed. `s3/test_s3_public_buckets.py`
has a real gateway.
"""

from __future__ import annotations

import errno
from types import SimpleNamespace

import pytest

from cthulhu.checkup.checks.access import public_bucket
from cthulhu.checkup.checkup import Checkup
from cthulhu.checkup.facts import IntendedFlags, PublicBuckets
from cthulhu.checkup.sources import SOURCES
from cthulhu.cluster.sync_objects import SyncObjects
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import CommandRefused
from cthulhu.storage.s3 import gateways

(BUCKETS,) = (it for it in SOURCES if it.kind is PublicBuckets)
GATEWAY_POOL = SimpleNamespace(id=1, name=".rgw.root")


class Agent:
    has_user, has_cap = False, True

    def ask(self, commands, *_, **__):
        if not self.has_cap:
            raise CommandRefused(errno.EPERM, "The key lacks a cap")
        self.has_user |= commands[0][0] != "calamari s3 in-use"
        return [self.has_user]


@pytest.fixture
def view(monkeypatch):
    monkeypatch.setattr(ClusterView, "osd_map", SimpleNamespace(pools=[]))
    return ClusterView("fsid", "ceph", SyncObjects(), None, Agent())


@pytest.mark.parametrize(("has_cap", "reason"), [(True, "no RGW user"), (False, "lacks a cap")])
def test_a_result_from_before_the_gateway_does_not_count_as_passed(view, has_cap, reason):
    def checked():
        checkup.read(view, BUCKETS)
        checkup.run(view, [public_bucket], IntendedFlags(frozenset()))
        return checkup.outcomes[public_bucket].row

    checkup, view.asker.has_cap = Checkup(), has_cap
    assert checked().state == "passed"
    view.osd_map.pools.append(GATEWAY_POOL)
    row = checked()
    assert (row.state, checkup.read_at(public_bucket)) == ("not_checked", None)
    assert reason in row.note


def test_only_the_first_list_of_buckets_makes_the_checkup_read_them_again(view):
    view.osd_map.pools.append(GATEWAY_POOL)
    assert not gateways.is_in_use(view)
    before = BUCKETS.sign(view)
    gateways.ask(view, "bucket ls")
    assert gateways.is_in_use(view)
    after = BUCKETS.sign(view)
    gateways.ask(view, "bucket ls")
    assert before != after == BUCKETS.sign(view)
