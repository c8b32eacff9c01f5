"""A movement releases no PG that would depend on hosts that may go down."""

from __future__ import annotations

import pytest

from cthulhu.movement.messages import Changes, Release, Task
from cthulhu.movement.model.jobs import carry_out, layout_of
from cthulhu.movement.model.upmaps import applied

from .asking import case_of

pytestmark = pytest.mark.thorough


def test_only_the_pgs_wait_that_would_have_two_replicas_on_absent_hosts(tmp_path):
    reading = case_of(tmp_path, [[1] * 6]).reading()
    layout = layout_of(reading)

    def release(absent):
        job = Release(
            balances=False,
            budget=None,
            late=Changes({0: 0}),
            per_osd=999,
            most=None,
            plan="",
            absent=absent,
        )
        found = carry_out(Task(job, reading, b""))
        entries = layout.by_pgid(found.entries)
        targets = {
            row: {*applied(layout.raw[row].tolist(), entries[row][0], ())} for row in entries
        }
        return targets, found.pgs_held_back

    everything, _ = release([])
    harmless = {row: osds for row, osds in everything.items() if not osds >= {1, 2}}
    assert 0 < len(harmless) < len(everything)
    assert release([1, 2]) == (harmless, len(everything) - len(harmless))
