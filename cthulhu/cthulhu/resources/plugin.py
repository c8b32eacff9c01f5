"""Plugins: checks of hosts that an operator has added (`[cthulhu] plugin_path`)."""

from __future__ import annotations

import msgspec

from cthulhu.base.clock import iso
from cthulhu.formats import Time
from cthulhu.manager import Manager
from cthulhu.monitoring.plugins.monitor import Plugin
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource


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


class PluginResource(ListedResource):
    name = "plugin"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[PluginRow]:
        return [_row(plugin) for plugin in manager.plugins.plugins]


def _row(plugin: Plugin) -> PluginRow:
    return PluginRow(
        id=plugin.name,
        period=float(plugin.processor.period) if plugin.processor else None,
        hosts=sum(1 for answer in plugin.answers.values() if answer.when is not None),
        last_run=iso(plugin.last_run),
        error=plugin.error,
    )


RESOURCE = PluginResource()
