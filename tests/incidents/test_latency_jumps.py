"""Latency has jumped if it is far above what is usual for this cluster, this OSD and its class."""

from __future__ import annotations

import itertools

from cthulhu.incidents.latency import LatencyWatch, Sample

from .cases import osd_map

MAP = osd_map()


class Cluster:
    def __init__(self):
        self.watch, self._clock = LatencyWatch(), itertools.count(0, 5)

    def runs(self, samples, oldest=4, others=2, **commits):
        """The signs afterwards."""
        values = [commits.get(f"osd{it}", others) for it in range(12)]
        for _ in range(samples):
            self.watch.observe(now := next(self._clock), Sample(oldest, values), MAP)
        return dict(self.watch.signs(now))


def test_one_slow_sample_is_no_jump_but_three_are():
    it = Cluster()
    assert not it.runs(30)
    assert not it.runs(1, osd4=900)
    assert not it.runs(4)
    assert "osd.4" in it.runs(3, osd4=900)["slow commits"]


def test_what_was_usual_for_a_removed_osd_is_forgotten():
    it = Cluster()
    it.watch._usual[99] = 30, 2.0
    it.runs(4)
    assert set(it.watch._usual) == set(range(12))


def test_a_slow_disk_does_not_become_usual():
    it = Cluster()
    it.runs(30)
    assert it.runs(1000, osd4=900)
    assert not it.runs(4)


def test_a_disk_that_has_always_been_slower_than_its_class_is_no_jump():
    assert not Cluster().runs(100, osd4=80)


def test_load_that_slows_all_disks_singles_out_none():
    it = Cluster()
    it.runs(30)
    assert not it.runs(10, others=200, osd4=400)


def test_a_slow_osd_stands_out_among_disks_that_commit_in_less_than_a_millisecond():
    it = Cluster()
    it.runs(30, others=0)
    assert it.runs(3, others=0, osd4=900)


def test_old_operations_are_a_jump_only_where_they_are_unusual():
    fast, busy = Cluster(), Cluster()
    fast.runs(30), busy.runs(30, oldest=128)
    assert "256 ms" in fast.runs(4, oldest=256)["slow operations"]
    assert not busy.runs(12, oldest=256)
    assert fast.runs(300, oldest=256), "and they do not become usual"


def test_a_jump_ends_when_no_samples_arrive():
    it = Cluster()
    assert it.runs(6, oldest=4096, osd4=900)
    assert not [*it.watch.signs(500)]
