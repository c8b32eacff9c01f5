"""Clusters: the ClusterMonitor of every cluster that an agent has reported."""

from __future__ import annotations

import logging
import re
import time
from collections.abc import Callable
from typing import Any

from calamari_agent.protocol.connections import is_servers_minion

from ..base.clock import now
from ..base.hooks import Hooks
from ..errors import NotFound
from ..persistence import clusters as table
from ..persistence.store import Store
from .monitor import ClusterMonitor

log = logging.getLogger(__name__)

_FSID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
LONGEST_DELAY = 600.0
"""Seconds for which a report can be queued. Beyond it, a clock that was set back does no harm."""


class Clusters:
    """`create` builds a ClusterMonitor from fsid and name."""

    def __init__(
        self, store: Store, hooks: Hooks, create: Callable[[str, str], ClusterMonitor]
    ) -> None:
        self._store = store
        self._hooks = hooks
        self._create = create
        self._monitors: dict[str, ClusterMonitor] = {}
        self._forgotten: dict[tuple[str, str], tuple[float, float]] = {}
        """By fsid and minion: when the cluster was forgotten, on its clock and monotonic."""

    def restore(self) -> None:
        for stored in self._store.run(table.load):
            self.add(stored.fsid, stored.name).restore(stored)

    def get(self, fsid: str) -> ClusterMonitor:
        """Raises NotFound."""
        if fsid not in self._monitors:
            raise NotFound.of("cluster", fsid)
        return self._monitors[fsid]

    def find(self, fsid: str) -> ClusterMonitor | None:
        return self._monitors.get(fsid)

    def all(self) -> list[ClusterMonitor]:
        return [self._monitors[fsid] for fsid in sorted(self._monitors)]

    def add(self, fsid: str, name: str) -> ClusterMonitor:
        log.info("Managing cluster %s (%s)", name, fsid)
        self._monitors[fsid] = self._create(fsid, name)
        self._hooks.on_cluster_added(fsid)
        return self._monitors[fsid]

    def add_new(self, fsid: str, name: str) -> ClusterMonitor:
        """Add a cluster that is not in the database yet."""
        added = self.add(fsid, name)
        # Stored before any request of this cluster, which a restart could not resume without.
        self._store.later(table.touch, fsid, name, now())
        added.health_log.on_added()
        return added

    def forget(self, fsid: str) -> None:
        """Discard its present state, until an agent reports it again. Its history stays until it
        expires. Raises NotFound."""
        cluster = self.get(fsid)
        for listener in reversed(self._hooks.on_forget_cluster):
            listener(fsid)
        recently = time.monotonic() - LONGEST_DELAY
        self._forgotten = {key: it for key, it in self._forgotten.items() if it[1] > recently}
        for server in cluster.view.servers.servers():
            if minion_id := server.minion_id:
                self._forgotten[fsid, minion_id] = cluster.clock_of(minion_id), time.monotonic()
        self._monitors.pop(fsid).forget()
        cluster.view.servers.forget_cluster(fsid)
        cluster.health_log.on_removed()
        self._store.run(table.forget, fsid)

    def on_heartbeat(self, fsid: str, minion_id: str, payload: dict[str, Any]) -> None:
        if fsid not in self._monitors:
            if not _FSID.fullmatch(fsid):
                log.warning("%s reports a cluster with an invalid fsid: %.60r", minion_id, fsid)
                return
            # The server's minion reports a deleted connection for a moment longer
            if is_servers_minion(minion_id) or self._was_queued(
                fsid, minion_id, payload.get("sent_at")
            ):
                return
            self.add_new(fsid, str(payload.get("name") or "ceph")[:255])
        self._monitors[fsid].on_heartbeat(minion_id, payload)

    def _was_queued(self, fsid: str, minion_id: str, sent_at: object) -> bool:
        """Whether a report was sent before its cluster was forgotten."""
        if (fsid, minion_id) not in self._forgotten or not isinstance(sent_at, int | float):
            return False
        on_host, here = self._forgotten[fsid, minion_id]
        return sent_at <= on_host and time.monotonic() - here < LONGEST_DELAY

    def on_log(self, fsid: str, minion_id: str, payload: dict[str, Any]) -> None:
        if fsid in self._monitors:
            self._monitors[fsid].log.on_lines(minion_id, payload)
