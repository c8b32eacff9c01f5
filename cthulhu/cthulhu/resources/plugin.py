"""Plugins: checks of hosts that an operator has added (`[cthulhu] plugin_path`)."""

from __future__ import annotations

from calamari_api.resources.plugin import PluginRow
from cthulhu.base.clock import iso
from cthulhu.manager import Manager
from cthulhu.monitoring.plugins.monitor import Plugin
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource


class PluginResource(ListedResource):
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
