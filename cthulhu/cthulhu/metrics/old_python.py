"""Shims for what carbon and graphite-web 1.1.10 import and Python 3.12 has removed."""

from __future__ import annotations

import configparser
import importlib.util
import runpy
import sys
from types import ModuleType, SimpleNamespace
from typing import Any


def install() -> None:
    """Call before importing either."""
    vars(configparser).setdefault("SafeConfigParser", configparser.ConfigParser)
    if "imp" not in sys.modules and importlib.util.find_spec("imp") is None:
        imp = sys.modules["imp"] = ModuleType("imp")
        vars(imp).update(PY_SOURCE=1, load_module=_load_module)


def _load_module(name: str, _file: Any, path: str, _description: Any) -> Any:
    return SimpleNamespace(**runpy.run_path(path, run_name=name))
