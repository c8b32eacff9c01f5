"""Salt jobs and their returns."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Return:
    value: Any
    success: bool = True

    @classmethod
    def of(cls, value: Any) -> Return:
        """Salt treats a dictionary whose `result` or `success` is false as a failure."""
        flags = value if isinstance(value, dict) else {}
        return cls(value, all(flags.get(key, True) for key in ("result", "success")))


Handler = Callable[[str, list[Any], dict[str, Any], str], Awaitable[Return | None]]
"""Runs a function (name, arguments, keyword arguments, job id). None: the job never returns."""
