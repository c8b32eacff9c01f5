"""A field whose name ends in `size` gets a unit only if it is in bytes."""

from __future__ import annotations

import pytest

CLUSTERS = 200, [{"id": "00000000-0000-4000-8000-000000000000", "name": "ceph"}]


@pytest.mark.parametrize("count", [0, 3, 2048])
def test_a_preview_counts_the_pgs_below_min_size(scripted, typed, count):
    pool = {"pgs_below_min_size": count, "moved_bytes": 0}
    scripted.listen(CLUSTERS, (200, {"pgs_below_min_size": count, "pools": [pool]}))
    assert typed("calamari crush preview --changes []").out.splitlines() == [
        f"pgs_below_min_size: {count}",
        "pools:",
        f"  pgs_below_min_size: {count}, moved_bytes: 0B",
    ]


@pytest.mark.parametrize(
    ("command", "row", "printed"),
    [
        ("service list --columns size", {"size": 0, "running": 0}, "0"),
        ("service list --columns size", {"size": 600, "running": 600}, "600"),
        ("crush rule list --columns min_size", {"min_size": 0}, "0"),
        ("crush rule list --columns max_size", {"max_size": 0}, "0"),
        ("osd df --columns size", {"size": 0}, "0B"),
    ],
)
def test_a_list_counts_daemons_and_replicas(scripted, typed, command, row, printed):
    scripted.listen(CLUSTERS, (200, [row]))
    assert typed(f"calamari {command}").out.splitlines()[1:] == [printed]
