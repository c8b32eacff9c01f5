"""Plugin discovery, for cthulhu, which runs them, and salt-gateway, which allows their
functions."""

from __future__ import annotations

import importlib.util
import re
from collections.abc import Iterable
from pathlib import Path
from types import ModuleType

PROCESSOR = "status_processor.py"
_NAME = re.compile(r"[a-z][a-z0-9_]{0,63}")


def find(plugin_path: Iterable[Path], file_name: str = PROCESSOR) -> dict[str, Path]:
    """Plugin name to its directory: each subdirectory with this file.

    Its name is that of the Salt module that has its `status_check`. If two plugins have the same
    name, the first is used.
    """
    found: dict[str, Path] = {}
    for directory in plugin_path:
        for file in sorted(directory.glob(f"*/{file_name}")):
            if _NAME.fullmatch(file.parent.name):
                found.setdefault(file.parent.name, file.parent)
    return found


def load(name: str, file: Path) -> ModuleType:
    """Raises whatever the plugin's code does."""
    spec = importlib.util.spec_from_file_location(f"calamari_plugins.{name}", file)
    if spec is None or spec.loader is None:
        raise ImportError(f"{file} cannot be imported")
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def function_of(name: str) -> str:
    """The one Salt function that a plugin runs."""
    return f"{name}.status_check"
