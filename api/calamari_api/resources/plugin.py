"""Plugins: checks of hosts that an operator has added (`[cthulhu] plugin_path`)."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import Time
from calamari_api.scopes import Scope


class PluginRow(msgspec.Struct):
    """A plugin that checks hosts."""

    id: str
    """Name of the plugin"""
    period: float | None
    """Seconds between two checks"""
    hosts: int
    """Number of hosts that have answered"""
    last_run: Time | None
    error: str | None
    """Why it does not work"""


RESOURCE = Resource(
    name="plugin",
    scope=Scope.HOST,
    help="Plugins that check hosts; `server/<fqdn>/plugin` has their results for one host.",
    row=PluginRow,
    is_global=True,
    id_pattern=r"[a-z][a-z0-9_]{0,63}",
)
