"""The intervals of periodic work are the shipped ones, unless a test scales them."""

from __future__ import annotations

import pytest

from cthulhu.base.timers import VARIABLE, scaled


@pytest.mark.parametrize(("text", "seconds"), [("", 60), ("1", 60), ("0.1", 6)])
def test_an_interval_is_multiplied_by_the_factor(monkeypatch, text, seconds):
    monkeypatch.setenv(VARIABLE, text)
    assert scaled(60) == seconds


@pytest.mark.parametrize("text", ["0", "10", "nan", "0,1"])
def test_a_factor_that_makes_no_sense_is_named(monkeypatch, text):
    monkeypatch.setenv(VARIABLE, text)
    with pytest.raises(ValueError, match=f"{VARIABLE} must be"):
        scaled(60)
