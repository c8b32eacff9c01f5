"""The classes and functions that the manual tells people to import, as lines of `imports.txt`:

    cthulhu.orchestrator.specs.PlacementSpec.from_string(text)

It is run by the interpreter of the release that is looked at, so it imports nothing of the tests.
"""

from __future__ import annotations

import importlib
import inspect
import pkgutil
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

OURS = ("cthulhu", "calamari_")
WHOLE_MODULES = (
    "calamari_client",
    "cthulhu.orchestrator.interface",
    "cthulhu.orchestrator.interface.older",
    "cthulhu.orchestrator.specs",
)
IN_PROSE = (
    "calamari_agent.managing.daemon_type.CephDaemonType",
    "calamari_agent.managing.daemon_type.DaemonType",
    "calamari_agent.managing.site.Site",
    "calamari_client.connection.Reply",
    "calamari_demo.rack.RackHost",
    "calamari_web.graphite.evaluate.find",
    "calamari_web.graphite.evaluate.series",
    "cthulhu.rpc.client.RpcClient",
)
"""Documented, but not by an absolute `from … import` in an example."""
_IMPORT = re.compile(r"^from ([\w.]+) import ([\w, ]+)$", re.MULTILINE)


def documented(tree: Path) -> Iterator[str]:
    """A line for each name, and for each public member of a class that it does not inherit from
    another one of them."""
    found = {name: pkgutil.resolve_name(name) for name in sorted(set(_names(tree)))}
    for name, value in found.items():
        yield line_of(name)
        if inspect.isclass(value):
            yield from (line_of(f"{name}.{each}") for each in _members(value, [*found.values()]))


def line_of(name: str) -> str:
    """The name, with its parameters if it can be called. AttributeError, ImportError: it is gone."""
    value = pkgutil.resolve_name(name)
    if not (inspect.isfunction(value) or inspect.ismethod(value) or _is_ours(value)):
        return name
    try:
        parameters = inspect.signature(value).parameters.values()
    except ValueError:  # an exception without a constructor of its own
        return name
    bare = [
        each.replace(
            annotation=each.empty, default=each.empty if each.default is each.empty else ...
        )
        for each in parameters
    ]
    return f"{name}{inspect.Signature(bare)}".replace("=Ellipsis", "=...")


def _names(tree: Path) -> Iterator[str]:
    yield from IN_PROSE
    for name in WHOLE_MODULES:
        module = importlib.import_module(name)
        own = [key for key, value in vars(module).items() if _module_of(value) == name]
        yield from (f"{name}.{key}" for key in getattr(module, "__all__", own) if key[0] != "_")
    for page in tree.glob("docs/**/*.md"):
        for module, names in _IMPORT.findall(page.read_text()):
            imported = (f"{module}.{it.partition(' as ')[0]}" for it in names.split(", "))
            yield from (it for it in imported if it.startswith(OURS) and _exists(it))


def _exists(name: str) -> bool:
    """A tutorial also imports what its reader is to write."""
    try:
        pkgutil.resolve_name(name)
    except (ImportError, AttributeError):
        return False
    return True


def _members(kind: type, documented: list[Any]) -> Iterator[str]:
    for name in dir(kind):
        home = next((base for base in kind.__mro__ if name in vars(base)), object)
        if name[0] != "_" and _is_ours(home) and (home is kind or home not in documented):
            yield name


def _is_ours(value: Any) -> bool:
    return _module_of(value).startswith(OURS)


def _module_of(value: Any) -> str:
    return getattr(value, "__module__", "") if callable(value) else ""
