"""Parts of series names (docs/metrics.md)."""

from __future__ import annotations

import re

_OTHERS = re.compile(r"[^A-Za-z0-9_-]")


def component(text: object) -> str:
    """`node1.calamari.demo` → `node1_calamari_demo`: what is between two dots of a name."""
    return _OTHERS.sub("_", str(text))
