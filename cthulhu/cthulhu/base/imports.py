"""Imports a module without its optional dependencies, to save the memory that they take."""

from __future__ import annotations

import sys
from collections.abc import Iterable
from importlib import import_module


def import_without(module: str, unused: Iterable[str]) -> None:
    """Import `module` as if the packages `unused` were not installed. Later imports find them."""
    hidden = set(unused) - sys.modules.keys()
    sys.modules.update(dict.fromkeys(hidden))  # type: ignore[arg-type] # None makes the import fail
    try:
        import_module(module)
    finally:
        for name in hidden:
            del sys.modules[name]
