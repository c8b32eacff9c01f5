"""Points are read past whisper where that is faster, and are the same."""

from __future__ import annotations

import random
import time
from pathlib import Path

import pytest
import whisper

from cthulhu.metrics import readings

STEP, SIZE = 60, 20


@pytest.mark.parametrize("archives", [1, 3, 5])
def test_recent_points_are_those_that_whisper_finds(tmp_path: Path, archives: int) -> None:
    path = str(tmp_path / "a.wsp")
    whisper.create(path, [(STEP * 10**n, SIZE) for n in range(archives)])
    chance = random.Random(archives)
    now = int(time.time())
    for lap in (2, 1, 0):  # the ring has been written over, with gaps where older points stay
        for back in range(SIZE - 1):
            if chance.random() < 0.6:
                stamp = now - STEP * (lap * SIZE + back)
                whisper.update_many(path, [(stamp, chance.random())], now=stamp)
    for span in range(0, STEP * SIZE, 37):
        found = readings.read_points(tmp_path, "a", span, now)
        (first, _, step), values = whisper.fetch(path, now - span, now, now=now)
        known = [(first + at * step, value) for at, value in enumerate(values)]
        assert found == [point for point in known if point[1] is not None]


def test_a_span_as_long_as_an_archive_is_read_from_it_after_the_clock_has_moved_on(
    tmp_path: Path,
) -> None:
    path = str(tmp_path / "a.wsp")
    whisper.create(path, [(STEP, SIZE), (STEP * 10, SIZE)])
    asked_at = int(time.time()) - 1
    stamp = asked_at // STEP * STEP
    whisper.update(path, 7, stamp)
    assert readings.read_points(tmp_path, "a", STEP * SIZE, asked_at) == [(stamp, 7)]
