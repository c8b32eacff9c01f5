"""ClusterView: the current state of one cluster, for resources and RequestFactories."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple, TypeVar, cast

from calamari_api.verdict import Verdict

from ..errors import ClusterUnavailable
from .connected import Connected
from .health_log import HealthLog
from .manager_contact import ManagerContact
from .maps import Config, Health, MonMap, MonStatus, PgSummary
from .osd_map import OsdMap
from .placement_groups import PlacementGroups
from .queries import QUERY_TIMEOUT, Command, QueryClient
from .query_cache import QueryCache
from .servers import ServerMonitor
from .sync_objects import SyncObject, SyncObjects, SyncType, Version

T = TypeVar("T")


class Endpoint(NamedTuple):
    """Where clients reach a daemon."""

    service: str
    host: str
    address: str
    port: int | None
    state: str


class ClusterView:
    """Typed access to the held maps. Each property raises NotReady while its map is missing."""

    def __init__(
        self,
        fsid: str,
        name: str,
        sync_objects: SyncObjects,
        servers: ServerMonitor,
        asker: QueryClient | None = None,
        health_log: HealthLog | None = None,
    ) -> None:
        self.fsid = fsid
        self.conf_name = name
        """Ceph's cluster name: the stem of its ceph.conf and log files."""
        self.name = name
        """The display name: that of its cluster spec, or else `own_name`."""
        self.connection: Connected | None = None
        """Set if the server's own minion reaches it with a key."""
        self.sync_objects = sync_objects
        self.unusable_replies = sync_objects.unusable_replies
        self.manager_contact = ManagerContact(sync_objects)
        self.servers = servers
        self._asker = asker
        self.placement_groups = PlacementGroups(self)
        self.placement_group_stats = PlacementGroups(self, with_stats=True)
        self.health_log = health_log
        """None for a view without a cluster."""
        self.changes = 0
        """Incremented whenever a request has changed something, which expires cached queries."""
        self.announce: Callable[[Sequence[str]], None] = lambda _: None
        """Tells the stream's readers that the rows of these resources have changed."""
        self.why_stale: Callable[[SyncType], str | None] = lambda _: None
        """Why this map may be out of date; None while it is current."""
        self.endpoints: Callable[[str], list[Endpoint]] = lambda _: []
        """Of the daemons of this type that Calamari has deployed."""
        self.check_stop: Callable[[Sequence[int]], Verdict] = lambda _: Verdict.unknown(
            "The cluster cannot be queried"
        )
        """Asks the admission check whether these OSDs may stop."""
        self.is_closed = False
        """The cluster has been forgotten, so work in the background must end."""
        self._caches: dict[str, QueryCache[Any, Any]] = {}
        self._states: dict[type, Any] = {}

    @property
    def own_name(self) -> str:
        return self.connection.name if self.connection else self.conf_name

    def cache(
        self, name: str, depends_on: Callable[[], object] = lambda: None
    ) -> QueryCache[Any, Any]:
        """This cluster's cache of that name. It expires when a request changes the cluster, and
        when the result of `depends_on` changes."""
        if name not in self._caches:
            self._caches[name] = QueryCache(lambda: (self.changes, depends_on()))
        return self._caches[name]

    def state(self, kind: type[T]) -> T:
        """This cluster's instance of the class in which a feature keeps what must not expire."""
        if kind not in self._states:
            self._states[kind] = kind()
        return cast(T, self._states[kind])

    def close(self) -> None:
        self.is_closed = True
        for cache in self._caches.values():
            cache.close()

    @property
    def asker(self) -> QueryClient:
        """For live queries. Raises ClusterUnavailable for a view without a cluster."""
        if self._asker is None:
            raise ClusterUnavailable(f"The cluster {self.name} cannot be queried")
        return self._asker

    def ask(self, commands: Sequence[Command], timeout: float = QUERY_TIMEOUT) -> list[Any]:
        """Run read-only mon commands: see `QueryClient.ask`."""
        return self.asker.ask(commands, timeout)

    def call(self, function: str, *arguments: Any, **keywords: Any) -> Any:
        """Run a Salt function on a minion: see `QueryClient.call`."""
        return self.asker.call(function, *arguments, **keywords)

    def object(self, sync_type: SyncType) -> SyncObject:
        return self.sync_objects.get(sync_type)

    def version(self, sync_type: SyncType) -> Version | None:
        return self.sync_objects.version(sync_type)

    @property
    def osd_map(self) -> OsdMap:
        return cast(OsdMap, self.object(SyncType.OSD_MAP).data)

    @property
    def mon_map(self) -> MonMap:
        return cast(MonMap, self.object(SyncType.MON_MAP).data)

    @property
    def release(self) -> int | None:
        """The release of Ceph that all monitors have reached; None while it is not known."""
        return self.mon_map.min_mon_release if self.sync_objects.peek(SyncType.MON_MAP) else None

    @property
    def mon_status(self) -> MonStatus:
        return cast(MonStatus, self.object(SyncType.MON_STATUS).data)

    @property
    def pg_summary(self) -> PgSummary:
        return cast(PgSummary, self.object(SyncType.PG_SUMMARY).data)

    @property
    def health(self) -> Health:
        return cast(Health, self.object(SyncType.HEALTH).data)

    @property
    def config(self) -> Config:
        return cast(Config, self.object(SyncType.CONFIG).data)
