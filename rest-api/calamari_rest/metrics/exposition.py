"""Prometheus' text format, version 0.0.4."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from typing import Final, Literal

CONTENT_TYPE: Final = "text/plain; version=0.0.4; charset=utf-8"
_NAME = re.compile(r"[a-zA-Z_:][a-zA-Z0-9_:]*\Z")
_LABEL = re.compile(r"[a-zA-Z_][a-zA-Z0-9_]*\Z")

Type = Literal["gauge", "counter", "histogram"]


class Exposition:
    """Metric families in insertion order, each with its samples together."""

    def __init__(self) -> None:
        self._families: dict[str, list[str]] = {}

    def family(self, name: str, kind: Type, help: str) -> None:
        assert _NAME.match(name), name
        text = help.replace("\\", r"\\").replace("\n", r"\n")
        self._families[name] = [f"# HELP {name} {text}", f"# TYPE {name} {kind}"]

    def add(
        self,
        family: str,
        value: float | None,
        labels: Mapping[str, object] | None = None,
        suffix: str = "",
    ) -> None:
        """A sample; none for a value that is not known. `suffix`: `_bucket`, `_sum` or `_count`."""
        if value is None:
            return
        shown = ",".join(f'{name}="{_escaped(text)}"' for name, text in (labels or {}).items())
        assert all(_LABEL.match(name) for name in labels or ())
        braces = f"{{{shown}}}" if shown else ""
        self._families[family].append(f"{family}{suffix}{braces} {number(value)}")

    def gauge(
        self, name: str, help: str, value: float | None, labels: Mapping[str, object] | None = None
    ) -> None:
        """Add a sample, creating its family if needed."""
        if name not in self._families:
            self.family(name, "gauge", help)
        self.add(name, value, labels)

    def text(self) -> str:
        """Families without a sample are left out."""
        lines = [line for family in self._families.values() if len(family) > 2 for line in family]
        return "".join(f"{line}\n" for line in lines)


def number(value: float) -> str:
    """`NaN`, `+Inf`, `-Inf`, or a form that Go's ParseFloat accepts."""
    if math.isnan(value):
        return "NaN"
    if math.isinf(value):
        return "+Inf" if value > 0 else "-Inf"
    return (
        str(int(value)) if float(value).is_integer() and abs(value) < 1e15 else repr(float(value))
    )


def _escaped(text: object) -> str:
    return str(text).replace("\\", r"\\").replace('"', r"\"").replace("\n", r"\n")
