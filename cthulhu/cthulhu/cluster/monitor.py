"""ClusterMonitor: one cluster, kept up to date by the agents on its monitors' hosts."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable
from datetime import datetime
from typing import Any

import gevent
from gevent.event import Event
from gevent.lock import Semaphore

from ..clock import from_epoch
from ..config import Config
from ..events.eventer import Eventer
from ..events.stream import Stream
from ..persistence import clusters as table
from ..persistence.store import Store
from ..remote.jobs import JobFailed, Jobs, NoAnswer
from ..yielding import Pause, Yielder, no_yield
from .cluster_log import ClusterLog
from .contacts import Contacts
from .fetching import Fetcher
from .health_log import HealthLog
from .map_events import emit_changes, emit_contact
from .queries import QueryClient
from .servers import OsdPlaces, ServerMonitor
from .statistics import Figures
from .summaries import summary_of
from .sync_objects import ORDERED, BadSyncObject, SyncObject, SyncObjects, SyncType, Version
from .view import ClusterView

log = logging.getLogger(__name__)

LEADER_FIRST = 1.0
"""Seconds in which the leader's host sends by itself what another host says is new."""
PERSIST_EVERY = 10.0
"""Seconds between two stored versions of one map: a busy cluster makes several a second."""


class ClusterMonitor:
    """Holds the SyncObjects of one cluster and fetches what the heartbeats say is newer.

    Any host with a monitor in quorum may report; a newer version is taken from whoever has it.
    Commands go to the host of the quorum's leader while it is in contact, else to any other.
    """

    def __init__(
        self,
        fsid: str,
        name: str,
        config: Config,
        store: Store,
        stream: Stream,
        eventer: Eventer,
        servers: ServerMonitor,
        jobs: Jobs,
        resources_of: Callable[[SyncType], list[str]],
        on_change: Callable[[str], None] = lambda _: None,
    ) -> None:
        self.fsid = fsid
        self._config = config
        self._store = store
        self._stream = stream
        self._eventer = eventer
        self._servers = servers
        self._jobs = jobs
        self._resources_of = resources_of
        self.sync_objects = SyncObjects()
        self.last_error: str | None = None
        asker = QueryClient(fsid, name, jobs, self._minion_to_ask, lambda: self.last_error)
        self.health_log = HealthLog(fsid, store)
        self.log = ClusterLog(fsid, stream)
        self._figures = Figures(fsid, stream)
        self.view = ClusterView(fsid, name, self.sync_objects, servers, asker, self.health_log)
        self._on_change = on_change
        """Called when a map or the contact has changed. Must not block."""
        self.changes = 0
        """Grows whenever a request has changed something: what was asked before is then old."""
        self._contacts = Contacts(config)
        self._confirmed = 0.0
        """Epoch seconds of the last word from any monitor's host; 0: never."""
        self._told: dict[str, float] = {}
        """Maps whose version is a digest, and when the last of each was true at the earliest."""
        self._behind: dict[SyncType, float] = {}
        """Maps of which a monitor has a newer version than we hold, and when ours was last known
        to be the newest."""
        self._fetcher = Fetcher(fsid, name, jobs, self._take_fetched)
        self._wanted: dict[SyncType, tuple[Version, str | None]] = {}
        """What was wanted during a fetch, which may be of an older version: the last of it."""
        self._taking: dict[SyncType, Semaphore] = {kind: Semaphore() for kind in SyncType}
        """Held while a map of this type is taken in steps: no other may overtake it."""
        self._following = Semaphore()
        """Held while a change is taken: the next one may build on it."""
        self._next: dict[SyncType, tuple[str, dict[str, Any], float]] = {}
        """What came with an event meanwhile: minion, map and when."""
        self._changed = Event()
        self._late = False
        self._was_stale = False
        self._persisted: dict[SyncType, float] = {}
        self._to_persist: set[SyncType] = set()

    # Freshness

    @property
    def name(self) -> str:
        return self.view.name

    @property
    def update_time(self) -> datetime:
        return from_epoch(self._confirmed)

    @property
    def age(self) -> float | None:
        """Seconds since a monitor's host last confirmed what we hold; None: never."""
        return max(0.0, time.time() - self._confirmed) if self._confirmed else None

    @property
    def stale(self) -> bool:
        """Nobody has confirmed what we hold for several of the announced periods."""
        return self._contacts.is_stale(self.age)

    def freshness(self, maps: Iterable[SyncType]) -> tuple[float | None, bool]:
        """Age in seconds and staleness of what is made of these maps. A map that is known to be
        superseded is as old as the last word that it was not."""
        confirmed = min(
            self._confirmed, *(self._behind.get(sync_type, self._confirmed) for sync_type in maps)
        )
        age = max(0.0, time.time() - confirmed) if confirmed else None
        return age, self._contacts.is_stale(age)

    def command_minion(self, is_free: Callable[[str], bool] = lambda _: True) -> str | None:
        """The minion through which commands go now; None when no monitor's host is in contact."""
        return self._contacts.command_minion(is_free)

    def _minion_to_ask(self) -> str | None:
        """The same; just after our start the first word of a host is worth a moment."""
        while (minion_id := self.command_minion()) is None and self._contacts.is_first_word_due():
            self.wait_for_change(0.2)
        return minion_id

    def require_contact(self) -> None:
        """Raises ClusterUnavailable when what we hold may be too old for a change to be judged by it.

        After a short restart it is not: the maps and the time of the last word are in the database.
        """
        if not self._contacts.was_just_heard(self.age):
            self.view.asker.minion()

    def clock_of(self, minion_id: str) -> float:
        """See `Contacts.clock_of`."""
        return self._contacts.clock_of(minion_id)

    # What the agents say

    def on_heartbeat(self, minion_id: str, payload: dict[str, Any]) -> None:
        """A `ceph/cluster/<fsid>` event (docs/wire.md, section 3)."""
        now = time.time()
        contact = self._contacts.hear(minion_id, payload, now)
        before, self._confirmed = self._confirmed, now
        self.last_error = None
        sent_at = payload.get("sent_at")
        told = float(sent_at) - contact.ahead if isinstance(sent_at, int | float) else now
        for sync_type, wire in (payload.get("objects") or {}).items():
            if not self._is_overtaken(sync_type, told):
                self._take_at_once(minion_id, sync_type, wire, now)
        changes = payload.get("changes") or {}
        leader_tells = not contact.leader and self._contacts.has_leader()
        for sync_type, version in (payload.get("versions") or {}).items():
            if version is not None and sync_type in SyncType.__members__.values():
                kind = SyncType(sync_type)
                if self.sync_objects.is_news(kind, version):
                    self._behind.setdefault(kind, before)
                    if sync_type in changes:
                        gevent.spawn(self._take_change, minion_id, kind, changes[sync_type])
                    elif leader_tells:
                        gevent.spawn_later(LEADER_FIRST, self._miss, kind, version, minion_id, told)
                    else:
                        self.want(kind, version, minion_id)
                else:
                    self._behind.pop(kind, None)
        self._figures.hear(payload.get("status"))
        self._tell_contact()

    def on_manager(
        self, name: str, objects: dict[str, Any], osd_epoch: int | None, told: float
    ) -> None:
        """Maps from the managers' module, true at `told`. It confirms none of the others."""
        for sync_type, wire in objects.items():
            if not self._is_overtaken(sync_type, told):
                self._take_at_once(name, sync_type, wire, time.time())
        if osd_epoch is not None and self.sync_objects.is_news(SyncType.OSD_MAP, osd_epoch):
            gevent.spawn_later(LEADER_FIRST, self.want, SyncType.OSD_MAP, osd_epoch)

    def _miss(self, sync_type: SyncType, version: Version, minion_id: str, told: float) -> None:
        """The leader's host should have sent it by now."""
        if sync_type in ORDERED or told >= self._told.get(sync_type, 0.0):
            self.want(sync_type, version, minion_id)

    def _take_change(self, minion_id: str, sync_type: SyncType, change: dict[str, Any]) -> None:
        """What makes the new version of the one that we should hold; else the whole is fetched."""
        with self._following:
            if change.get("since") == self.sync_objects.version(sync_type):
                self._take_in_steps(minion_id, sync_type, change, time.time())
        self.want(sync_type, change["version"], minion_id)

    def _is_overtaken(self, sync_type: str, told: float) -> bool:
        """Whether we know a digest's map from later than `told` (epoch seconds of our clock): that
        one was overtaken on its way. Who drops a newer one by mistake hears of its version soon."""
        if sync_type in ORDERED:
            return False
        overtaken = told < self._told.get(sync_type, 0.0)
        self._told[sync_type] = max(told, self._told.get(sync_type, 0.0))
        return overtaken

    def want(self, sync_type: SyncType, version: Version, minion_id: str | None = None) -> None:
        """See to it that we soon hold this version: one fetch of a type at a time."""
        if not self.sync_objects.is_news(sync_type, version):
            return
        if self._fetcher.is_under_way(sync_type):
            self._wanted[sync_type] = version, minion_id
            return
        source = minion_id or self.command_minion()
        if source is None or self._fetcher.rests(source, sync_type):
            return  # it is wanted again with the next heartbeat
        order = self._fetcher.order(sync_type, source)
        order.rawlink(lambda _: self._fetched(sync_type, source, order.exception))

    def _fetched(self, sync_type: SyncType, source: str, error: BaseException | None) -> None:
        if error is not None:
            self.last_error = f"Fetching the {sync_type} from {source}: {error}"
            log.warning("%s: %s", self.name, self.last_error)
        if sync_type in self._wanted:
            self.want(sync_type, *self._wanted.pop(sync_type))

    def restore(self, stored: table.StoredCluster) -> None:
        """Take over what the database remembers; it is stale until somebody confirms it."""
        self._confirmed = stored.update_time.timestamp()
        self.health_log.restore()
        for row in stored.maps:
            try:
                self._restore_map(row)
            except (BadSyncObject, ValueError) as error:
                log.warning("Stored %s of %s is unusable: %s", row.sync_type, self.name, error)

    def _restore_map(self, row: table.StoredMap) -> None:
        sync_type = SyncType(row.sync_type)
        candidate = SyncObject.from_raw(sync_type, row.version, row.raw, row.when.timestamp())
        self.sync_objects.accept(candidate)

    def forget(self) -> None:
        """A map that is on its way would bring the cluster's services and rows back."""
        self._fetcher.close()

    def tick(self) -> None:
        """Each ten seconds: has the cluster fallen silent, or come back?"""
        late = self._contacts.is_late(self.age)
        if late != self._late:
            self._late = late
            emit_contact(self._eventer, self.name, self.fsid, late)
        self._tell_contact(always=True)
        self.remember()

    def remember(self) -> None:
        """Have all that a restart needs in the database."""
        if self._confirmed:
            self._store.later(table.touch, self.fsid, self.view.conf_name, self.update_time)
        self.store_maps()

    def store_maps(self) -> None:
        """Store what was left to the next tick. What is said to be complete must be in the maps
        also after a crash, so this comes before it is said."""
        for sync_type in list(self._to_persist):
            self._keep(self.sync_objects.get(sync_type))

    def wait_for_change(self, timeout: float) -> None:
        """Sleep until a map or a contact of this cluster changes, at most `timeout` seconds."""
        self._changed.wait(timeout)

    def _notify(self) -> None:
        self._changed.set()
        self._changed.clear()
        self._on_change(self.fsid)

    def _tell_contact(self, always: bool = False) -> None:
        stale = self.stale
        if always or stale != self._was_stale:
            self._was_stale = stale
            self._notify()
            data = {"age": self.age, "stale": stale, "error": self.last_error}
            self._stream.publish("contact", self.fsid, data)

    def refresh(self, sync_type: SyncType) -> Version:
        """Fetch a map now, and return the version that a monitor had after this was called.

        Raises NoAnswer, JobFailed, GatewayUnavailable or GatewayError when that cannot be had.
        """
        source = self.command_minion(lambda minion_id: not self._fetcher.is_late(minion_id))
        if source is None:
            raise NoAnswer("no monitor's host is in contact and free to answer")
        self._fetcher.order(sync_type, source).get()
        return self.sync_objects.get(sync_type).version

    def _take_fetched(
        self, minion_id: str, sync_type: SyncType, wire: dict[str, Any], asked: float
    ) -> Version:
        """The version that we hold now. Raises JobFailed."""
        if self.sync_objects.peek(sync_type) is not None and self._is_overtaken(sync_type, asked):
            return self.sync_objects.get(sync_type).version
        if not self._take_in_steps(minion_id, sync_type, wire, time.time()):
            raise JobFailed(self.last_error or f"{minion_id} sent a {sync_type} of no use")
        return self.sync_objects.get(sync_type).version

    def _take_at_once(
        self, minion_id: str, sync_type: str, wire: dict[str, Any], when: float
    ) -> None:
        """A map that came with an event: a small one. Never blocks: behind one of its type that is
        being taken it waits, and only the last that came."""
        kind = SyncType(sync_type) if sync_type in SyncType.__members__.values() else None
        if kind is not None and self._taking[kind].locked():
            self._next[kind] = (minion_id, wire, when)
        else:
            self._take(minion_id, sync_type, wire, when)

    def _take_in_steps(
        self, minion_id: str, sync_type: SyncType, wire: dict[str, Any], when: float
    ) -> bool:
        """A map that was fetched: it may be of 10,000 OSDs, and all of it 100 ms of work."""
        with self._taking[sync_type]:
            taken = self._take(minion_id, sync_type, wire, when, Yielder())
            while sync_type in self._next:
                other, newer, then = self._next.pop(sync_type)
                self._take(other, sync_type, newer, then, Yielder())
        return taken

    def _take(
        self,
        minion_id: str,
        sync_type: str,
        wire: dict[str, Any],
        when: float,
        pause: Pause = no_yield,
    ) -> bool:
        """Keep a map if it is news. False when it cannot be read.

        Between two pauses readers see either the former map or this one, with all that follows
        from it.
        """
        try:
            kind = SyncType(sync_type)
            if not self.sync_objects.is_news(kind, wire["version"]):
                return True
            old = self.sync_objects.peek(kind)
            new = SyncObject.from_wire(sync_type, wire, when, pause, old)
        except (BadSyncObject, KeyError, ValueError, TypeError) as error:
            self.last_error = f"{minion_id} sent a map that cannot be read: {error}"
            log.warning("%s: %s", self.name, self.last_error)
            return False
        pause()
        summary = summary_of(old, new)
        pause()
        places = None
        if kind is SyncType.OSD_MAP:
            places = self._servers.compare(self.fsid, new.data, pause)
            pause()
        if self.sync_objects.accept(new):
            self._behind.pop(kind, None)
            self._changed_to(old, new, summary, places, pause)
        return True

    def _changed_to(
        self,
        old: SyncObject | None,
        new: SyncObject,
        summary: dict[str, Any],
        places: OsdPlaces | None,
        pause: Pause,
    ) -> None:
        if new.type is SyncType.OSD_MAP:
            self._servers.on_osd_map(self.fsid, new.data, places, pause)
        elif new.type is SyncType.MON_MAP:
            self._servers.on_mon_map(self.fsid, new.data)
        elif new.type is SyncType.MDS_MAP:
            self._servers.on_mds_map(self.fsid, new.data)
        elif new.type is SyncType.HEALTH:
            self.health_log.on_health(new.data)
        self._notify()
        self._stream.publish(
            "map",
            self.fsid,
            {
                "map": str(new.type),
                "version": new.version,
                "resources": self._resources_of(new.type),
                "summary": summary,
            },
        )
        pause()
        if emit_changes(self._eventer, self.view, old, new, pause):
            # After a crash the map before it would make the same events again: it is stored at
            # once, but behind them, so that none gets lost.
            self._to_persist.add(new.type)
            gevent.spawn(self.store_maps)
        else:
            self._persist(new)

    def _persist(self, new: SyncObject) -> None:
        """Store it, or leave it to the next tick when one of its type was stored just now."""
        now = time.monotonic()
        if now - self._persisted.get(new.type, -PERSIST_EVERY) < PERSIST_EVERY:
            self._to_persist.add(new.type)
        else:
            self._keep(new)

    def _keep(self, new: SyncObject) -> None:
        self._persisted[new.type] = time.monotonic()
        self._to_persist.discard(new.type)
        self._store.later(
            table.keep,
            self.fsid,
            str(new.type),
            str(new.version),
            new.raw,
            self._config.cluster_map_retention,
        )
