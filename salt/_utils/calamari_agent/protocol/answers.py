"""Checks whether the answer to a query contains the expected values."""

from __future__ import annotations

from typing import Any


def contains(answer: Any, part: Any) -> bool:
    """Whether `answer` has all members or elements of `part`, compared recursively."""
    if isinstance(part, dict) and isinstance(answer, dict):
        return all(key in answer and contains(answer[key], part[key]) for key in part)
    if isinstance(part, list) and isinstance(answer, list):
        return all(any(contains(each, wanted) for each in answer) for wanted in part)
    return bool(answer == part)
