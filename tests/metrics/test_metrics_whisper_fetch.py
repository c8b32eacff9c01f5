"""Our reader of whisper files answers what whisper's own does."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

import pytest
import whisper
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from cthulhu.metrics.whisper_fetch import Corrupt, fetch

pytestmark = pytest.mark.thorough

NOW = 1_800_000_000
ARCHIVES = [(10, 60), (60, 120), (900, 24)]
RETENTION = 900 * 24


@settings(
    max_examples=150, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture]
)
@given(
    ages=st.sets(st.integers(0, RETENTION + 100), max_size=80),
    run=st.tuples(st.integers(0, 700), st.integers(0, 700)),
    start=st.integers(-100, RETENTION + 1000),
    length=st.integers(0, RETENTION),
    method=st.sampled_from(list(whisper.aggregationMethods)),
    later=st.integers(0, 2000),
)
def test_it_reads_what_whisper_reads(
    tmp_path: Path,
    ages: set[int],
    run: tuple[int, int],
    start: int,
    length: int,
    method: str,
    later: int,
) -> None:
    path = str(tmp_path / "series.wsp")
    Path(path).unlink(missing_ok=True)
    whisper.create(path, ARCHIVES, aggregationMethod=method)
    whole = set(range(min(run), max(run)))
    points = [(NOW - age, age / 7) for age in ages | whole]
    whisper.update_many(path, points, now=NOW)
    now, begin = NOW + later, NOW - start
    theirs = whisper.fetch(path, begin, begin + length, now=now)
    ours = fetch(path, begin, begin + length, now)
    if theirs is None:
        assert ours is None
        return
    assert ours is not None
    assert ((ours.start, ours.end, ours.step), ours.values) == theirs
    assert (ours.aggregation, ours.raw_step) == (method, 10)


@pytest.mark.parametrize("content", [b"", b"x" * 10, b"\xff" * 400, b"\0" * 16])
def test_what_is_no_whisper_file_is_reported(tmp_path: Path, content: bytes) -> None:
    path = tmp_path / "bad.wsp"
    path.write_bytes(content)
    with suppress(Corrupt):
        assert fetch(str(path), NOW - 60, NOW, NOW) is None


def test_a_file_that_was_cut_off_is_reported(tmp_path: Path) -> None:
    path = tmp_path / "cut.wsp"
    whisper.create(str(path), ARCHIVES)
    whisper.update_many(str(path), [(NOW - 10 * n, 1.0) for n in range(50)], now=NOW)
    path.write_bytes(path.read_bytes()[:300])
    with pytest.raises(Corrupt):
        fetch(str(path), NOW - 590, NOW, NOW)
