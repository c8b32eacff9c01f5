"""The daemon types that Calamari can deploy: one module each, which defines `TYPE`."""

from __future__ import annotations

import importlib
import pkgutil

from ..daemon_type import DaemonType


def find() -> dict[str, DaemonType]:
    """All of them, by name."""
    names = sorted(found.name for found in pkgutil.iter_modules(__path__))
    types = [importlib.import_module(f"{__name__}.{name}").TYPE for name in names]
    return {found.name: found for found in types}


TYPES = find()
