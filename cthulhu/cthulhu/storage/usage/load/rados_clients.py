"""The load of RADOS clients, as the OSDs count it."""

from __future__ import annotations

import errno
import logging
from typing import Any

import gevent
import msgspec

from calamari_agent.protocol.usage import PERF_QUERY_MODULE
from calamari_api.resources.load import LoadFix

from ....cluster.agent_commands import ask_host
from ....cluster.command_output import typed
from ....cluster.view import ClusterView
from ....errors import CalamariError, CommandRefused
from ...cephx import sessions
from .meter import LoadMeter
from .rows import MEASURING, Reading, consumer

log = logging.getLogger(__name__)

TIMEOUT = 60.0
CLEAN_UP_EVERY = 60.0
CLEAN_UP_TRIES = 24 * 60
_FINAL = (errno.EACCES, errno.EPERM, errno.EINVAL)
"""Too few caps, or an older agent: it has added no query, and would refuse to remove one."""
_PAUSES = {"missing": 60.0, "disabled": 15.0}
_WITHOUT_FIGURES = {
    "missing": Reading(
        "not_available",
        f"This installation of Ceph lacks the manager module {PERF_QUERY_MODULE}. Debian's packages of Ceph 16 omit it",
    ),
    "disabled": Reading(
        "needs_setting",
        f"This needs the manager module {PERF_QUERY_MODULE}",
        fix=LoadFix("mgr_module", PERF_QUERY_MODULE),
    ),
}


class _Measured(msgspec.Struct):
    module: str
    clients: dict[str, tuple[float, float, float, float]]


class RadosClients(LoadMeter):
    def __init__(self, view: ClusterView) -> None:
        super().__init__(view)
        self._unfinished: set[str] = set()
        """The minions whose last measurement may have left its query in the manager."""

    def measure(self) -> Reading:
        if self.view.manager_contact.lost:
            return Reading("no_answer", "No manager is active")
        try:
            found = typed(self._run(self.view.asker.minion(), "rados_clients"), _Measured)
        except CommandRefused as error:
            if error.errno == errno.EBUSY:  # A measurement from before our restart still runs.
                return MEASURING
            raise
        self.pause = _PAUSES.get(found.module, LoadMeter.pause)
        if found.module in _WITHOUT_FIGURES:
            return _WITHOUT_FIGURES[found.module]
        known = {it.name: it for it in sessions.recent(self.view).known} if found.clients else {}
        consumers = [
            consumer(
                "rados_client",
                name,
                rates,
                user=known[name].entity if name in known else None,
                host=known[name].host or known[name].address if name in known else None,
            )
            for name, rates in found.clients.items()
        ]
        return Reading("measured", "The ten clients with the most bytes", consumers)

    def close(self) -> None:
        for _ in range(CLEAN_UP_TRIES):
            for minion in sorted(self._unfinished):
                try:
                    self._run(minion, "rados_clean_up")
                except CalamariError as error:
                    log.info("Removing the query of %s on %s: %s", PERF_QUERY_MODULE, minion, error)
            if not self._unfinished:
                return
            gevent.sleep(CLEAN_UP_EVERY)

    def _run(self, minion: str, word: str) -> Any:
        self._unfinished.add(minion)
        try:
            result = ask_host(self.view, minion, f"calamari usage {word}", TIMEOUT, resume=False)
        except CommandRefused as error:
            if error.errno in _FINAL:
                self._unfinished.discard(minion)
            raise
        self._unfinished.discard(minion)
        return result
