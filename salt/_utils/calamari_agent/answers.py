"""Matching the answer to a query, for the agent and for the server."""

from __future__ import annotations

from typing import Any


def contains(answer: Any, part: Any) -> bool:
    """An object contains one whose members it has, and a list one whose elements it has, each by
    the same rule."""
    if isinstance(part, dict) and isinstance(answer, dict):
        return all(key in answer and contains(answer[key], part[key]) for key in part)
    if isinstance(part, list) and isinstance(answer, list):
        return all(any(contains(each, wanted) for each in answer) for wanted in part)
    return bool(answer == part)
