"""One collection in each interval, at a moment that is the host's own."""

from __future__ import annotations

from hypothesis import given
from hypothesis import strategies as st

from calamari_diamond.windows import SPREAD, Windows


@given(now=st.floats(0, 4e9), length=st.integers(1, 300), host=st.text(max_size=20))
def test_the_next_window_is_ahead_and_no_more_than_one_interval(
    now: float, length: int, host: str
) -> None:
    stamp, begin = Windows(length, host).next(now)
    assert now - 1e-3 <= begin <= now + length + 1e-3
    assert stamp % length == 0
    assert 0 <= begin - stamp <= SPREAD * length


@given(now=st.floats(0, 4e9), host=st.text(max_size=20))
def test_one_window_follows_the_other(now: float, host: str) -> None:
    windows = Windows(60, host)
    stamp, begin = windows.next(now)
    after, _ = windows.next(begin + 0.01)
    assert after == stamp + 60


def test_hosts_have_moments_of_their_own() -> None:
    assert len({Windows(60, f"node{n}").offset for n in range(100)}) > 80
