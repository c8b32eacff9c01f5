"""Whoever draws graphs of a series, or watches it, finds it under the name that it had."""

from __future__ import annotations

from pathlib import Path

import pytest

from .published import of_a_cluster, of_a_host, of_the_service
from .released import each_release_with, lines_of, require_nothing_lost
from .series_names import general

pytestmark = pytest.mark.thorough

POOL = "ceph.cluster.F.pool.N."


@each_release_with("series.txt")
def test_every_series_is_still_published(
    release: Path, short_path: Path, transactional_db: None
) -> None:
    then = lines_of(release / "series.txt")
    counters = {name.removeprefix(POOL) for name in then if name.startswith(f"{POOL}num_")}
    now = {*of_a_host(short_path), *of_a_cluster(counters), *of_the_service(short_path)}
    require_nothing_lost(sorted(set(then) - set(general(now))), release)
