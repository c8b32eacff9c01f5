"""Plugin discovery, for cthulhu, which runs them, and salt-gateway, which allows their
functions."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import Path

PROCESSOR = "status_processor.py"
_NAME = re.compile(r"[a-z][a-z0-9_]{0,63}")


def find(plugin_path: Iterable[Path]) -> dict[str, Path]:
    """Plugin name to its directory: each subdirectory with a `status_processor.py`.

    Its name is that of the Salt module that has its `status_check`. If two plugins have the same
    name, the first is used.
    """
    found: dict[str, Path] = {}
    for directory in plugin_path:
        for file in sorted(directory.glob(f"*/{PROCESSOR}")):
            if _NAME.fullmatch(file.parent.name):
                found.setdefault(file.parent.name, file.parent)
    return found


def function_of(name: str) -> str:
    """The one Salt function that a plugin runs."""
    return f"{name}.status_check"
