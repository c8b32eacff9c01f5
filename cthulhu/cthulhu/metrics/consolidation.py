"""Consolidation of points to a graph's resolution, as graphite-web does it."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from typing import Any

Values = list[float | None]

_FUNCTIONS: dict[str, Callable[[list[float]], float]] = {
    "sum": sum,
    "average": lambda values: sum(values) / len(values),
    "avg": lambda values: sum(values) / len(values),
    "avg_zero": lambda values: sum(values) / len(values),
    "max": max,
    "min": min,
    "first": lambda values: values[0],
    "last": lambda values: values[-1],
}
_AVERAGES = ("average", "avg", "avg_zero")
_FAST_PATH: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(("sum", *_AVERAGES), sum),
    "max": max,
    "min": min,
}
"""The functions that raise TypeError for a None; averages use the sum."""


def thinned(
    start: int, step: int, values: Values, seconds: int, most: int | None
) -> tuple[int, int] | None:
    """The aligned start and the values per point, so that a graph over `seconds` has at most `most`
    points; None if there are few enough. Removes the values before that start from `values`. Raises
    ZeroDivisionError if `most` is zero."""
    if most == 1:
        return start, len(values)
    if most is None or most >= seconds / step:
        return None
    per_point = math.ceil(seconds / step / most)
    bucket = int(per_point * step)
    # Buckets start at multiples of their length, so that a moving graph does not jitter.
    shift = bucket + start % step - start % bucket
    del values[: max(0, int(shift / step) - 1)]
    return start + shift, per_point


def consolidated(values: Values, count: int, name: str, enough: float) -> Values:
    """Consolidate each `count` values into one, bit for bit as `consolidateBy(…, name)`; None where
    less than the fraction `enough` is known. Raises ValueError for an unknown function."""
    if name not in _FUNCTIONS:
        raise ValueError(f"Invalid consolidation function: {name!r}")
    pick = _FAST_PATH.get(name)
    if pick is None or enough > 1:
        buckets = (values[begin : begin + count] for begin in range(0, len(values), count))
        return [_consolidate(bucket, name, count, enough) for bucket in buckets]
    divisor = count if name in _AVERAGES else 1
    result: Values = []
    for bucket in zip(*[iter(values)] * count, strict=False):
        try:
            found = pick(bucket)
        except TypeError:  # there are Nones
            result.append(_consolidate(bucket, name, count, enough))
        else:
            result.append(found / divisor if divisor > 1 else found)
    rest = values[len(values) - len(values) % count :]
    return [*result, _consolidate(rest, name, count, enough)] if rest else result


def _consolidate(
    bucket: Sequence[float | None], name: str, count: int, enough: float
) -> float | None:
    known = [value for value in bucket if value is not None]
    if not known or len(known) / count < enough:
        return None
    if name == "avg_zero":
        known += [0.0] * (len(bucket) - len(known))
    return _FUNCTIONS[name](known)
