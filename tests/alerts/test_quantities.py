"""An alert's values are written for people."""

from __future__ import annotations

import pytest

from cthulhu.monitoring.alerts.messages import quantity


@pytest.mark.parametrize(
    ("value", "unit", "text"),
    [
        (1010 << 20, "bytes/s", "1010 MiB/s"),
        (0.9996, "seconds", "1000 ms"),
        (1500, "seconds", "1500 s"),
        (0.8312, "ratio", "83.1 %"),
        (18.785317, "minutes", "18.8 minutes"),
    ],
)
def test_a_value_is_rounded_without_an_exponent(value, unit, text):
    assert quantity(value, unit) == text
