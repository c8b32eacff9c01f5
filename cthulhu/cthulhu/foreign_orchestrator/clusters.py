"""Finds the clusters whose daemons cephadm or Rook runs."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import TypeVar

import gevent

from calamari_agent.protocol.orchestrator import CEPHADM

from ..cluster.deployment_tool import foreign_backend
from ..errors import CalamariError, NotFound
from ..orchestrator.engine import Engine
from ..persistence.store import Store
from .cluster import ForeignCluster
from .runner import CephadmKind, CephadmRunner

T = TypeVar("T")

WAIT = 8.0
"""Seconds after which a list of all clusters goes on without those that have not answered."""


class ForeignClusters:
    def __init__(self, store: Store, engine: Engine) -> None:
        self.engine = engine
        self._store = store
        self._silent: set[str] = set()
        """The clusters for which no list waits again until they have answered."""
        kind = CephadmKind(lambda fsid: self._cluster(fsid, CEPHADM))
        engine.requests.register(kind, CephadmRunner)

    def of(self, fsid: str) -> ForeignCluster | None:
        """None for any other cluster, and for one with hosts that were added to Calamari's own
        orchestrator. Raises as `ClusterView.ask` while that is not known."""
        try:
            view = self.engine.cluster_of(fsid).view
        except NotFound:
            return None
        backend = None if self.engine.hosts.all(fsid) else foreign_backend(view)
        return self._cluster(fsid, backend) if backend else None

    def among(self, fsids: Iterable[str]) -> list[ForeignCluster]:
        return self.gather(lambda cluster: [cluster], fsids)

    def gather(
        self, read: Callable[[ForeignCluster], list[T]], fsids: Iterable[str] | None = None
    ) -> list[T]:
        """The rows of all that answer, or of those among `fsids`."""
        return [row for rows in self.ask_each(read, fsids) for row in rows or ()]

    def ask_each(
        self, read: Callable[[ForeignCluster], list[T]], fsids: Iterable[str] | None = None
    ) -> list[list[T] | None]:
        """None for each cluster that does not answer. One that hangs delays no other."""

        def rows(fsid: str) -> list[T] | None:
            with suppress(CalamariError):
                found = read(cluster) if (cluster := self.of(fsid)) else []
                self._silent.discard(fsid)
                return found
            return None

        chosen = [it.fsid for it in self.engine.monitors.all()] if fsids is None else fsids
        readers = {fsid: gevent.spawn(rows, fsid) for fsid in chosen}
        gevent.sleep(0)  # enough for a cluster whose lists are cached
        gevent.joinall([it for fsid, it in readers.items() if fsid not in self._silent], WAIT)
        self._silent |= {fsid for fsid, reader in readers.items() if not reader.ready()}
        return [reader.get() if reader.ready() else None for reader in readers.values()]

    def _cluster(self, fsid: str, backend: str) -> ForeignCluster:
        return ForeignCluster(self.engine.cluster_of(fsid), backend, self.engine, self._store)
