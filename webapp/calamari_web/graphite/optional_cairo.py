"""Lets graphite-web run without the library cairo, which it always imports but needs only to draw."""

from __future__ import annotations

import importlib
import logging
import sys
from types import ModuleType

from .problems import Refused

log = logging.getLogger(__name__)

_BINDING = "cairocffi"
_PLACEHOLDER = ModuleType(_BINDING)


def install() -> None:
    """Load cairo, or put an empty module in its place. Call this before graphite is imported."""
    try:
        importlib.import_module(_BINDING)
    except (ImportError, OSError) as error:
        log.warning("Graphite cannot draw pictures without cairo: %r", error)
        sys.modules[_BINDING] = _PLACEHOLDER


def require() -> None:
    """Raise Refused if cairo could not be loaded."""
    if sys.modules.get(_BINDING) is _PLACEHOLDER:
        raise Refused(
            503,
            "metrics_unavailable",
            "Pictures need the library cairo (libcairo.so.2), which this server cannot load. "
            "Install your distribution's package of it, usually libcairo2 or cairo, and restart "
            "Calamari. format=json and format=csv work without it",
        )
