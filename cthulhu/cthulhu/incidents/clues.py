"""Clues are stored as a code with values. `clues.toml` has their sentences, by kind of evidence."""

from __future__ import annotations

import tomllib
from pathlib import Path
from string import Formatter
from typing import Any

from calamari_api.resources.incident import Clue

from .latency import text_of
from .wording import names_of

CONTEXT = "context"
"""The source of what is worth knowing but proves nothing, such as the time of a change."""
_TABLE = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
SENTENCES: dict[str, str] = {code: it for each in _TABLE.values() for code, it in each.items()}
_SOURCES = {code: source for source, each in _TABLE.items() for code in each}


def clue(code: str, **values: Any) -> Clue:
    def stored(value: Any) -> Any:
        if isinstance(value, set | tuple):
            return sorted(value)
        return round(value, 4) if isinstance(value, float) else value

    return Clue(code, _SOURCES[code], {name: stored(it) for name, it in values.items()})


def _amount(size: float) -> str:
    for unit in ("KiB", "MiB", "GiB"):
        size /= 1024
        if size < 1024:
            return f"{size:.1f} {unit}"
    return f"{size / 1024:.1f} TiB"


class _Formatter(Formatter):
    def format_field(self, value: Any, format_spec: str) -> str:
        if format_spec == "time":
            return text_of(value)
        if format_spec == "osds":
            return names_of(value)
        if format_spec == "size":
            return f"{value / 2**20:.1f} MiB"
        if format_spec == "amount":
            return _amount(value)
        if format_spec == "setting":
            return "its default" if value is None else str(value)
        return "nothing" if value is None else format(value, format_spec)


def sentence(it: Clue) -> str:
    return _Formatter().vformat(SENTENCES[it.code], (), it.values) + "."
