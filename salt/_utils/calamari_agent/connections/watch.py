"""Following one cluster over the network, without a monitor's admin socket."""

from __future__ import annotations

import queue
from dataclasses import dataclass

from .. import ceph_conf
from ..mon_client import MonClient
from ..reporter import Reporter
from ..settings import Settings
from ..watch import ClusterWatch, Message
from .metadata import DaemonList


@dataclass(frozen=True)
class _AnyMonitor:
    """Only monitors in quorum serve a client, and no other watch reports for the connection."""

    fsid: str
    socket: None = None
    leads: bool = True
    forwards_log: bool = True


class ConnectionWatch(ClusterWatch):
    last_retry = 10.0
    """The monitors log each attempt with a key that they refuse."""

    def __init__(self, settings: Settings, fsid: str, outbox: queue.Queue[Message]) -> None:
        super().__init__(settings, _AnyMonitor(fsid), outbox)

    def _monitor(self) -> _AnyMonitor:
        return _AnyMonitor(self.fsid)

    def _keepalive_after(self, now: float) -> float:
        """All connections are due at the same moments, so that one event carries their reports."""
        period = self._settings.pulse_period
        return (now // period + 1) * period

    def _reporter(self, conf: ceph_conf.ClusterConf, client: MonClient) -> Reporter:
        return Reporter(self._settings, conf.stem, client, self._monitor, DaemonList(client).member)
