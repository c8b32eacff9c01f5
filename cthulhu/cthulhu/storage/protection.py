"""Protection: the clusters in which the risk `owned` refuses the calls of scripts too."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ..base.hooks import Hooks
from ..cluster.monitor import ClusterMonitor
from ..cluster.view import ClusterView
from ..persistence import protection as table
from ..persistence.store import Store


class Protection:
    """The setting outlasts a cluster that is forgotten, because its agents may report it again."""

    def __init__(self, store: Store, clusters: Callable[[], Iterable[ClusterMonitor]]) -> None:
        self._store = store
        self._clusters = clusters
        self._fsids: set[str] = set()

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self._restore)
        hooks.on_cluster_added.append(lambda _: self._tell_views())

    def change(self, view: ClusterView, is_on: bool) -> None:
        self._store.run(table.save, view.fsid, is_on)
        self._restore()

    def _restore(self) -> None:
        self._fsids = self._store.run(table.load)
        self._tell_views()

    def _tell_views(self) -> None:
        for cluster in self._clusters():
            cluster.view.protects_owned = cluster.fsid in self._fsids
