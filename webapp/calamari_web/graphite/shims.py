"""Makes graphite-web 1.1.10 and django-tagging 0.5.0 run on a current Django and Python.

They apply only to engines, never to the web process. The remaining incompatibilities are in parts
that we do not use: graphite's URL modules, profiles and Django settings.
"""

from __future__ import annotations

import inspect
import logging
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

import django.utils.encoding

from cthulhu.metrics import old_python


class _ArgSpec(NamedTuple):
    args: list[str]
    varargs: str | None
    keywords: str | None
    defaults: tuple[Any, ...] | None


def _getargspec(function: Callable[..., Any]) -> _ArgSpec:
    full = inspect.getfullargspec(function)
    return _ArgSpec(full.args, full.varargs, full.varkw, full.defaults)


def _formatargspec(
    args: Sequence[str],
    varargs: str | None = None,
    varkw: str | None = None,
    defaults: Sequence[Any] | None = None,
) -> str:
    plain = len(args) - len(defaults or ())
    words = list(args[:plain])
    words += [f"{name}={value!r}" for name, value in zip(args[plain:], defaults or (), strict=True)]
    words += [f"*{varargs}"] if varargs else []
    words += [f"**{varkw}"] if varkw else []
    return f"({', '.join(words)})"


def install() -> None:
    """Patches needed before graphite is imported."""
    old_python.install()
    # tagging.models imports smart_text, which Django 4.0 dropped; smart_str is the same function.
    django.utils.encoding.smart_text = (  # type: ignore[attr-defined]
        django.utils.encoding.smart_str
    )
    # graphite.functions describes functions by two that Python 3.11 dropped.
    inspect.getargspec = _getargspec  # type: ignore[attr-defined]
    inspect.formatargspec = _formatargspec  # type: ignore[attr-defined]


def after_import() -> None:
    """Patches applied after graphite is imported."""
    from graphite import functions

    # `events` reads a table that does not exist here.
    functions.SeriesFunctions().pop("events", None)
    # Its loggers have top-level names; keep them out of our log.
    for name in ("info", "cache", "rendering", "exception"):
        logging.getLogger(name).propagate = False
