"""PluginMonitor: runs the plugins' checks on all hosts, and keeps the latest answers."""

from __future__ import annotations

import logging
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any, Protocol

import gevent
import msgspec
from gevent.pool import Pool

from calamari_api.resources.server import PluginResultRow

from ...base.clock import iso, now
from ...base.hooks import Hooks
from ...cluster.queries import call_minion
from ...errors import CalamariError
from ...remote.jobs import Jobs
from .discovery import PROCESSOR, find, function_of, load

log = logging.getLogger(__name__)

SHORTEST_PERIOD = 5.0
TIMEOUT_FRACTION = 0.75
"""The fraction of the period that a host has to answer."""
CONCURRENCY = 20


class StatusProcessor(Protocol):
    """What a plugin's `status_processor.py` defines under this name, as a class without arguments.

    `run` takes the results of `status_check` by FQDN and returns the processed results by FQDN.
    It is called in a thread.
    """

    period: float

    def run(self, check_data: dict[str, Any]) -> dict[str, Any]: ...


@dataclass
class _Answer:
    value: Any = None
    result: Any = None
    when: datetime | None = None
    error: str | None = None


@dataclass
class Plugin:
    """One plugin. `error` says why it does not run; None when it does."""

    name: str
    directory: Path
    processor: StatusProcessor | None = None
    error: str | None = None
    last_run: datetime | None = None
    answers: dict[str, _Answer] = field(default_factory=dict)


class PluginMonitor:
    """One greenlet per plugin. `hosts` returns the minion ids to check, by FQDN."""

    def __init__(
        self, plugin_path: tuple[Path, ...], jobs: Jobs, hosts: Callable[[], dict[str, str]]
    ) -> None:
        self._jobs = jobs
        self._hosts = hosts
        self.plugins = [_load(name, place) for name, place in find(plugin_path).items()]

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(self.start)

    def start(self) -> None:
        for plugin in self.plugins:
            if plugin.processor is not None:
                gevent.spawn(self._loop, plugin, plugin.processor)

    def of_host(self, fqdn: str) -> list[PluginResultRow]:
        """Each plugin's latest result for a host, if it has checked it."""
        rows = []
        for plugin in self.plugins:
            answer = plugin.answers.get(fqdn)
            if answer is not None:
                when = iso(answer.when)
                rows.append(
                    PluginResultRow(plugin.name, answer.value, answer.result, when, answer.error)
                )
        return rows

    def _loop(self, plugin: Plugin, processor: StatusProcessor) -> None:
        period = max(SHORTEST_PERIOD, float(processor.period))
        while True:
            begun = gevent.get_hub().loop.now()
            try:
                self._run(plugin, processor, period)
            except Exception as error:  # third-party code may raise anything
                log.exception("The plugin %s failed", plugin.name)
                plugin.error = f"{type(error).__name__}: {error}"
            took = gevent.get_hub().loop.now() - begun
            gevent.sleep(max(1.0, period - took))

    def _run(self, plugin: Plugin, processor: StatusProcessor, period: float) -> None:
        hosts = self._hosts()
        pool = Pool(CONCURRENCY)
        for fqdn, minion_id in hosts.items():
            pool.spawn(self._check, plugin, fqdn, minion_id, TIMEOUT_FRACTION * period)
        pool.join()
        for fqdn in plugin.answers.keys() - hosts.keys():
            del plugin.answers[fqdn]
        answered = {
            fqdn: answer.value for fqdn, answer in plugin.answers.items() if answer.error is None
        }
        results = gevent.get_hub().threadpool.apply(processor.run, (answered,))
        if not isinstance(results, dict):
            raise TypeError(f"run returned {type(results).__name__}, not a dict of FQDNs")
        for fqdn in answered:
            plugin.answers[fqdn].result = msgspec.to_builtins(results.get(fqdn), str_keys=True)
        plugin.error, plugin.last_run = None, now()

    def _check(self, plugin: Plugin, fqdn: str, minion_id: str, timeout: float) -> None:
        answer = plugin.answers.setdefault(fqdn, _Answer())
        try:
            answer.value = call_minion(
                self._jobs, minion_id, function_of(plugin.name), [], None, timeout
            )
            answer.when, answer.error = now(), None
        except CalamariError as error:
            answer.error = error.detail


def _load(name: str, directory: Path) -> Plugin:
    """A plugin that cannot be loaded is shown with the reason, and stops nothing else."""
    plugin = Plugin(name, directory)
    try:
        plugin.processor = load(name, directory / PROCESSOR).StatusProcessor()
        float(plugin.processor.period)
    except Exception as error:  # third-party code may raise anything
        log.exception("The plugin %s cannot be loaded", name)
        plugin.processor, plugin.error = None, f"{type(error).__name__}: {error}"
    return plugin
