"""PGs stay cached for a while after a change, and the reply then says that it is behind."""

from __future__ import annotations

import json
import zlib

import pytest

from cthulhu.cluster import placement_groups
from tests.fixtures.service.world import FSID, osd_map


@pytest.mark.parametrize("path", ["pg", "pg/1.0", "pg_states", "pg_states/1"])
def test_rows_from_just_before_a_change_are_marked_as_behind(calls, monkeypatch, path):
    osds = osd_map({"n1": [0]}, pools={1: "rbd"})
    osds["pools"][0]["pg_num"] = 1
    row = ["1.0", "", [], [], -1, -1]

    def change_to(state, epoch):
        row[1] = state
        summary = {"epoch": epoch, "by_osd": {}, "by_pool": {}, "all": {state: 1}}
        calls.cluster_says("n1", osd_map=osds, pg_summary=summary)

    def agent(*_, timeout):
        block = zlib.compress(json.dumps([row]).encode())
        return {"fields": placement_groups.FIELDS, "pools": {"1": [block]}}

    def read():
        reply = calls.read(path, FSID)
        return reply.headers["X-Calamari-Behind"], row[1].encode() in reply.body

    change_to("peering", 1)
    monkeypatch.setattr(calls.manager.cluster(FSID).view, "call", agent)
    monkeypatch.setattr(placement_groups, "COST_FACTOR", 1e9)
    assert read() == ("false", True)
    change_to("incomplete", 2)
    assert read() == ("true", False)
    monkeypatch.setattr(placement_groups, "COST_FACTOR", 0.0)
    assert read() == ("false", True)
