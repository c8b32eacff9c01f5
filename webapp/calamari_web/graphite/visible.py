"""Limits an engine's job to the series below some names.

Every function of graphite-web gets its series from STORE, whether they are local or remote, so no
target is ever interpreted here.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Any

_PATTERN = re.compile(r"[\w.:*?\[\]{},!^+@#%~-]+")
"""Only names and globs. A remote store would evaluate anything else, and that can rename series."""


class Visible:
    """An engine runs one job at a time."""

    def __init__(self) -> None:
        self._roots: frozenset[str] | None = None
        self._above: frozenset[str] = frozenset()

    def limit(self, roots: list[str] | None) -> None:
        """None: all series."""
        self._roots = None if roots is None else frozenset(roots)
        self._above = frozenset(name for root in roots or () for name in _branches(root))

    def series(self, name: str) -> bool:
        return self._roots is None or not self._roots.isdisjoint(_branches(name))

    def node(self, node: Any) -> bool:
        if self._roots is None or self.series(node.path):
            return True
        return not node.is_leaf and (node.path in self._roots or node.path in self._above)

    def pattern(self, pattern: str) -> bool:
        return self._roots is None or _PATTERN.fullmatch(pattern) is not None


VISIBLE = Visible()


def _branches(name: str) -> Iterator[str]:
    """`a.b` and `a` for `a.b.c`."""
    while name := name.rpartition(".")[0]:
        yield name


def install() -> None:
    """In an engine, once graphite has been imported."""
    from graphite.storage import STORE

    fetch, find, get_index = STORE.fetch, STORE.find, STORE.get_index

    def limited_fetch(patterns: Iterable[str], *args: Any) -> list[dict[str, Any]]:
        found = fetch([each for each in patterns if VISIBLE.pattern(each)], *args)
        return [each for each in found if VISIBLE.series(each["name"])]

    def limited_find(pattern: str, *args: Any, **keywords: Any) -> Iterator[Any]:
        found = find(pattern, *args, **keywords) if VISIBLE.pattern(pattern) else ()
        return filter(VISIBLE.node, found)

    STORE.fetch, STORE.find = limited_fetch, limited_find
    STORE.get_index = lambda context: list(filter(VISIBLE.series, get_index(context)))
