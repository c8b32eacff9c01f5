"""The limit on how deeply a caller's JSON or YAML may be nested.

A parser accepts documents that code which walks them later cannot take: Python's recursion ends
before the parser's does.
"""

from __future__ import annotations

from typing import Any

MAX_DEPTH = 50
"""Collections inside of each other. libyaml recurses over them, and many thousands end the process."""
TOO_DEEP = f"It has more than {MAX_DEPTH} levels of nesting"


def is_too_deep(value: Any) -> bool:
    """Return whether a parsed document exceeds MAX_DEPTH. It does not recurse."""
    level = [value]
    for _ in range(MAX_DEPTH):
        level = [
            inner
            for each in level
            if isinstance(each, dict | list)
            for inner in (each.values() if isinstance(each, dict) else each)
            if isinstance(inner, dict | list)
        ]
        if not level:
            return False
    return True
