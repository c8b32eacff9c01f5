"""What carbon says is kept to a measure."""

from __future__ import annotations

import io

from cthulhu.metrics.carbon_process import LimitedOutput


def test_a_flood_of_messages_is_cut_and_counted() -> None:
    seconds = 0.0
    target = io.StringIO()
    output = LimitedOutput(target, most=3, clock=lambda: seconds)
    for number in range(10):
        output.write(f"{number}\n")
    assert target.getvalue() == "0\n1\n2\n"
    seconds = 61.0
    output.write("later\n")
    assert target.getvalue().endswith("2\n(7 messages were suppressed)\nlater\n")
    output.flush()
