"""All checks: the built-in ones, and those in the `checks.py` of plugins."""

from __future__ import annotations

import logging
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from types import ModuleType

from calamari_api.scopes import Scope

from ..monitoring.plugins import discovery
from .check import INFO, Check, Unknown
from .checks import (
    access,
    autoscaler,
    certificates,
    disks,
    hardware,
    mirroring,
    monitors,
    options,
    placement,
    pools,
    releases,
    scrubs,
    settings,
    space,
)

log = logging.getLogger(__name__)

FILE = "checks.py"


def all_checks(plugin_path: Iterable[Path] = ()) -> list[Check]:
    modules = (
        pools,
        autoscaler,
        placement,
        space,
        monitors,
        settings,
        options,
        releases,
        scrubs,
        disks,
        hardware,
        access,
        certificates,
        mirroring,
    )
    found = [it for module in modules for it in _declared_in(module)]
    for name, directory in discovery.find(plugin_path, FILE).items():
        found += _of_plugin(name, directory)
    return found


def _declared_in(module: ModuleType) -> list[Check]:
    return [it for it in vars(module).values() if isinstance(it, Check)]


def _of_plugin(name: str, directory: Path) -> list[Check]:
    """One that cannot be loaded appears as a check that has not run, with the reason."""
    try:
        declared = _declared_in(discovery.load(name, directory / FILE))
        return [replace(it, name=f"{name}.{it.name}") for it in declared if it.needs is not None]
    except Exception as error:  # third-party code may raise anything
        log.exception("The checks of the plugin %s cannot be loaded", name)
        reason = f"{FILE} cannot be loaded: {type(error).__name__}: {error}"

    def unloaded() -> Iterator[Unknown]:
        yield Unknown(reason)

    return [Check(name, INFO, f"The checks of the plugin {name}", "", "", Scope.HEALTH, unloaded)]
