"""`format=json-array`, as the original Calamari's clients read it."""

from __future__ import annotations

import json
import math
from collections.abc import Sequence
from typing import Any

from calamari_web.graphite.encode import as_json, as_json_array


class Series(list[Any]):
    """What the encoder looks at of graphite's TimeSeries."""

    def __init__(self, name: str, start: int, step: int, values: Sequence[float | None]) -> None:
        super().__init__(values)
        self.name, self.start, self.step = name, start, step
        self.end = start + step * len(values)
        self.tags = {"name": name}
        self.valuesPerPoint, self.consolidationFunc, self.xFilesFactor = 1, "average", 0


def test_rows_have_a_time_and_the_value_of_each_series() -> None:
    found = [Series("a", 60, 60, [1.0, None, 3.5]), Series("b", 60, 60, [0.0, 2.0, 4.0])]
    assert json.loads(as_json_array(found)) == {
        "targets": ["a", "b"],
        "datapoints": [[60, 1.0, 0.0], [120, None, 2.0], [180, 3.5, 4.0]],
    }


def test_series_of_other_steps_show_null_between_their_points() -> None:
    found = [Series("fine", 60, 60, [1.0, 2.0, 3.0]), Series("coarse", 120, 120, [9.0, 8.0])]
    assert json.loads(as_json_array(found))["datapoints"] == [
        [60, 1.0, None],
        [120, 2.0, 9.0],
        [180, 3.0, None],
        [240, None, 8.0],
    ]


def test_fewer_points_are_averages() -> None:
    found = [Series("a", 0, 60, [float(n) for n in range(120)])]
    shown = json.loads(as_json_array(found, most=60))
    assert len(shown["datapoints"]) == 60
    assert shown["datapoints"][0] == [120, 1.5]


def test_nothing_found_is_an_empty_table() -> None:
    empty: dict[str, list[Any]] = {"targets": [], "datapoints": []}
    assert json.loads(as_json_array([])) == empty
    assert json.loads(as_json([])) == []


def test_values_that_json_has_not_are_null_or_too_large() -> None:
    found = [Series("NaN, Infinity,", 0, 60, [math.nan, math.inf, -math.inf, 1.0, None])]
    for text in (as_json(found), as_json_array(found)):
        assert b"1e9999" in text
        shown = json.loads(text, parse_constant=lambda word: 1 / 0)
        assert "NaN, Infinity," in str(shown)
    assert [value for value, _ in shown_points(as_json(found))] == [
        None,
        math.inf,
        -math.inf,
        1.0,
        None,
    ]


def shown_points(text: bytes) -> list[list[Any]]:
    points: list[list[Any]] = json.loads(text)[0]["datapoints"]
    return points
