"""An OSD map that only backfills have changed is derived without a dump, and equals the monitor's."""

from __future__ import annotations

import json
import time

import pytest

from calamari_agent import ceph_conf, maps, mon_client
from calamari_agent.settings import Settings

from .cases import ERASURE, Map, Pool

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]
ADDED = "tree", "crush", "crush_map_text", "osd_metadata"


def comparable(dump: dict) -> dict:
    pools = [
        {name: pool[name] for name in pool if name != "read_balance"} for pool in dump["pools"]
    ]
    return {name: dump[name] for name in dump if name not in ADDED} | {"pools": pools}


def test_each_epoch_equals_its_dump_and_only_other_changes_need_one(
    small_cluster, tmp_path, monkeypatch
):
    cluster, dumped, derived = small_cluster, set(), set()
    cluster.arrange(
        Map([Pool("first", pgs=32), Pool("second", steps=ERASURE, rule_type="erasure")])
    )
    cluster.fill(0.3)
    cluster.outgrow_logs()
    monkeypatch.setattr(maps, "BIG_DUMP", 0)
    whole = maps.osd_map
    monkeypatch.setattr(maps, "osd_map", lambda *it: dumped.add((new := whole(*it)).version) or new)
    settings = Settings((str(cluster.ceph.conf),), client_name="client.admin", state_dir=tmp_path)
    changes = [
        ("osd out", {"ids": ["7"]}),
        ("osd pool set", {"pool": "first", "var": "min_size", "val": "1"}),
        ("osd set", {"key": "noscrub"}),
        ("osd down", {"ids": ["2"]}),
        ("osd in", {"ids": ["7"]}),
    ]
    with mon_client.connect(settings, ceph_conf.resolve(settings, "ceph")) as client:
        follower = maps.OsdMapFollower(client)
        for prefix, arguments in changes:
            cluster.command(prefix, **arguments)
            deadline = time.monotonic() + 5
            while time.monotonic() < deadline:
                fetched = follower.fetch()
                theirs = cluster.command("osd dump", epoch=fetched.version)
                assert comparable(json.loads(fetched.raw)) == comparable(theirs)
                if theirs["pg_temp"] and fetched.version not in dumped:
                    derived.add(fetched.version)
                time.sleep(0.1)
    assert len(derived) >= 3
    assert len(dumped) <= len(changes) + 4
