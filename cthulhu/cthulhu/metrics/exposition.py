"""Prometheus' text format, version 0.0.4."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from typing import Final, Literal

import msgspec

from calamari_api.scopes import Scope

CONTENT_TYPE: Final = "text/plain; version=0.0.4; charset=utf-8"
_NAME = re.compile(r"[a-zA-Z_:][a-zA-Z0-9_:]*\Z")
_LABEL = re.compile(r"[a-zA-Z_][a-zA-Z0-9_]*\Z")

Type = Literal["gauge", "counter", "histogram", "untyped"]


class Family(msgspec.Struct):
    """The samples of one name in one cluster, as cthulhu passes them to the web process."""

    name: str
    kind: Type
    help: str
    lines: str
    scope: Scope
    """What a role must be allowed to read."""


class Exposition:
    """Metric families in insertion order, each with its samples together."""

    def __init__(self) -> None:
        self._families: dict[str, list[str]] = {}

    def family(self, name: str, kind: Type, help: str) -> None:
        assert _NAME.match(name), name
        text = help.replace("\\", r"\\").replace("\n", r"\n")
        self._families[name] = [f"# HELP {name} {text}\n# TYPE {name} {kind}\n"]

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
        assert all(_LABEL.match(name) for name in labels or ())
        self._families[family].append(f"{family}{suffix}{labels_text(labels)} {number(value)}\n")

    def extend(self, family: Family) -> None:
        """Add its samples, creating the family if needed."""
        if family.name not in self._families:
            self.family(family.name, family.kind, family.help)
        if family.lines:
            self._families[family.name].append(family.lines)

    def gauge(
        self, name: str, help: str, value: float | None, labels: Mapping[str, object] | None = None
    ) -> None:
        """Add a sample, creating its family if needed."""
        if name not in self._families:
            self.family(name, "gauge", help)
        self.add(name, value, labels)

    def text(self) -> str:
        """Families without a sample are left out."""
        return "".join(part for parts in self._families.values() if parts[1:] for part in parts)


def labels_text(labels: Mapping[str, object] | None) -> str:
    """With its braces."""
    shown = ",".join([f'{name}="{_escaped(text)}"' for name, text in (labels or {}).items()])
    return f"{{{shown}}}" if shown else ""


def number(value: float) -> str:
    """`NaN`, `+Inf`, `-Inf`, or a form that Go's ParseFloat accepts."""
    if type(value) is int:
        return str(value)
    if math.isnan(value):
        return "NaN"
    if math.isinf(value):
        return "+Inf" if value > 0 else "-Inf"
    return (
        str(int(value)) if float(value).is_integer() and abs(value) < 1e15 else repr(float(value))
    )


def _escaped(text: object) -> str:
    return str(text).replace("\\", r"\\").replace('"', r"\"").replace("\n", r"\n")
