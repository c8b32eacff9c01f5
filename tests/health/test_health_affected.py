"""What health checks are about is read out of Ceph's messages, as real clusters print them."""

from __future__ import annotations

import pytest

from cthulhu.monitoring.health.affected import affected
from cthulhu.monitoring.health.explanations import documentation, explain


def objects(summary: str, *details: str) -> set[tuple[str, str]]:
    return {(found.kind, found.id) for found in affected(summary, details)}


@pytest.mark.parametrize(
    ("summary", "detail", "expected"),
    [
        (
            "1 osds down",
            "osd.1 (root=default,host=node2) is down",
            {("osd", "1"), ("host", "node2")},
        ),
        (
            "1 host (1 osds) down",
            "host node2 (root=default) (1 osds) is down",
            {("host", "node2")},
        ),
        (
            "Degraded data redundancy: 6/18 objects degraded (33.333%), 2 pgs degraded",
            "pg 2.1f is active+undersized+degraded, acting [0,2]",
            {("pg", "2.1f")},
        ),
        (
            "1/3 mons down, quorum a,b",
            "mon.c (rank 2) addr [v2:127.0.0.1:3300/0,v1:127.0.0.1:6789/0] is down (out of quorum)",
            {("mon", "c")},
        ),
        ("noout,norecover flag(s) set", "", {("flag", "noout"), ("flag", "norecover")}),
        ("OSDs have flags set", "osd.3 has flags noup", {("osd", "3"), ("flag", "noup")}),
        (
            "1 pool(s) do not have an application enabled",
            "application not enabled on pool 'images'",
            {("pool", "images")},
        ),
        (
            "1 pool(s) full",
            "pool 'default.rgw.log' is full (running out of quota)",
            {("pool", "default.rgw.log")},
        ),
        ("", "pool osd.3 has many more objects per pg than average", {("pool", "osd.3")}),
        (
            "2 slow ops, oldest one blocked for 33 sec",
            "daemons [osd.0,mon.a] have slow ops.",
            {("osd", "0"), ("mon", "a")},
        ),
        (
            "1 daemons have recently crashed",
            "osd.4 crashed on host ceph-7.lan at 2026-11-21T10:00:00.000000Z",
            {("osd", "4"), ("host", "ceph-7.lan")},
        ),
        (
            "1 filesystem is degraded",
            "fs cephfs is degraded",
            {("fs", "cephfs")},
        ),
        (
            "1 MDSs report slow requests",
            "mds.a(mds.0): 2 slow requests are blocked > 30 secs",
            {("mds", "a")},
        ),
    ],
)
def test_objects_are_found_in_the_messages(
    summary: str, detail: str, expected: set[tuple[str, str]]
) -> None:
    assert objects(summary, detail) == expected


def test_the_most_frequent_checks_are_explained() -> None:
    for code in ("OSD_DOWN", "MON_DOWN", "PG_DEGRADED", "SLOW_OPS", "RECENT_CRASH", "POOL_FULL"):
        words = explain(code)
        assert words is not None
        assert len(words.meaning) > 20
        assert len(words.advice) > 20
    assert explain("NOBODY_KNOWS_THIS") is None
    assert documentation("OSD_DOWN").endswith("/health-checks/#osd-down")
