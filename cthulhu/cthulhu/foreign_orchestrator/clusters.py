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
        """The rows of all of them, or of those among `fsids`. One that hangs delays no other."""

        def rows(fsid: str) -> list[T]:
            with suppress(CalamariError):
                return read(cluster) if (cluster := self.of(fsid)) else []
            return []

        chosen = [it.fsid for it in self.engine.monitors.all()] if fsids is None else fsids
        readers = [gevent.spawn(rows, fsid) for fsid in chosen]
        gevent.joinall(readers, WAIT)
        return [row for reader in readers if reader.ready() for row in reader.get()]

    def _cluster(self, fsid: str, backend: str) -> ForeignCluster:
        return ForeignCluster(self.engine.cluster_of(fsid), backend, self.engine, self._store)
