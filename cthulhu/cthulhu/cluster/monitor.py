"""ClusterMonitor: one cluster, kept up to date by the agents on its mon hosts."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Container, Iterable
from datetime import datetime
from typing import Any

import gevent
from gevent.event import Event
from gevent.lock import Semaphore

from calamari_agent.protocol.connections import is_servers_minion

from ..base.clock import from_epoch
from ..base.yielding import Pause, Yielder, no_yield
from ..config import Config
from ..errors import ClusterUnavailable
from ..events.eventer import Eventer
from ..events.stream import Stream
from ..persistence import clusters as table
from ..persistence.store import Store
from ..remote.jobs import JobFailed, Jobs, NoAnswer
from .agent_silence import why_agents_are_silent
from .client_io import ClientIo
from .cluster_log import ClusterLog
from .connected import Connected, ReadOnly, beside_agents
from .contacts import Contacts
from .derived_state import DerivedState
from .fetching import Fetcher
from .health_log import HealthLog
from .manager_contact import Doubt
from .map_events import emit_changes, emit_contact
from .map_faults import MapFaults
from .map_writer import MapWriter
from .queries import QueryClient
from .s3_gateways import S3Gateways
from .servers import OsdPlaces, ServerMonitor
from .space_watch import SpaceWatch
from .statistics import Statistics
from .summaries import summary_of
from .sync_objects import ORDERED, BadSyncObject, SyncObject, SyncObjects, SyncType, Version
from .view import ClusterView

log = logging.getLogger(__name__)

LEADER_FIRST = 1.0
"""Seconds to wait for the leader's host to push a version that another host announced."""


class ClusterMonitor:
    """Holds the SyncObjects of one cluster and fetches newer versions that heartbeats announce.

    Any host with a mon in quorum may report. Commands go to the host of the quorum leader while it
    is in contact, else to any other. With a connection, the server's own minion reports too.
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
        self._store = store
        self._stream = stream
        self._eventer = eventer
        self._servers = servers
        self._jobs = jobs
        self._resources_of = resources_of
        self.sync_objects = SyncObjects()
        self.map_writer = MapWriter(fsid, self.sync_objects, store, config)
        self.last_error: str | None = None
        requirements = self._require_connection, self._require_manager
        asker = QueryClient(fsid, name, jobs, self._query_minion, lambda: self.error, *requirements)
        self.health_log = HealthLog(fsid, store)
        self.log = ClusterLog(fsid, stream)
        self.statistics = Statistics(fsid, stream)
        self.view = ClusterView(fsid, name, self.sync_objects, servers, asker, self.health_log)
        self.view.announce = lambda names: stream.publish("cluster", fsid, {"resources": [*names]})
        self.client_io = ClientIo(self.view)
        self._on_change = on_change
        """Called when a map or the contact has changed. Must not block."""
        self._contacts = Contacts(config)
        self._confirmed = 0.0
        """Epoch seconds of the last heartbeat from any mon host; 0: never."""
        self._current_at: dict[str, float] = {}
        """For maps versioned by digest: the earliest time at which the held one was current."""
        self._behind: dict[SyncType, float] = {}
        """For maps that are known to be outdated: when ours was last known to be current."""
        self._faults = MapFaults(name, self.sync_objects)
        self._fetcher = Fetcher(fsid, name, jobs, self._apply_fetched, self._faults)
        self._announced: dict[SyncType, tuple[Version, str | None]] = {}
        """The last version announced during a fetch, which may return an older one."""
        self._applying: dict[SyncType, Semaphore] = {kind: Semaphore() for kind in SyncType}
        """Held while a map of this type is processed incrementally, so that none overtakes it."""
        self._delta_lock = Semaphore()
        """Held while a delta is applied: the next one may build on it."""
        self._pending: set[tuple[str, Version]] = set()
        """Versions that arrived as a delta or with one, and are not applied yet: not to be fetched whole."""
        self._next: dict[SyncType, tuple[str, dict[str, Any], float]] = {}
        """The last map that arrived with an event during processing: minion, map and time."""
        self._changed = Event()
        self._late = False
        self._was_stale = False
        self.view.why_stale = self.why_stale
        space_watch = self.view.state(SpaceWatch)
        space_watch.whisper_path = config.whisper_path
        space_watch.pgmap = lambda: self.statistics.pgmap
        self.view.unusable_replies.on_change = lambda _: self._publish_contact(always=True)
        self._derived = DerivedState.of(self.view, self.client_io, self.read_only)

    # Freshness

    @property
    def name(self) -> str:
        return self.view.name

    @property
    def update_time(self) -> datetime:
        return from_epoch(self._confirmed)

    @property
    def age(self) -> float | None:
        """Seconds since the last heartbeat of a mon host; None: never."""
        return max(0.0, time.time() - self._confirmed) if self._confirmed else None

    @property
    def stale(self) -> bool:
        return self._contacts.is_stale(self.age)

    def is_stale_after(self, seconds: float) -> bool:
        """Return whether so long a time without a heartbeat is a loss of contact."""
        return self._contacts.is_stale(seconds)

    def freshness(self, maps: Iterable[SyncType]) -> tuple[float | None, bool]:
        """Age in seconds and staleness of data derived from these maps. An outdated map is as old
        as its last confirmation."""
        maps = tuple(maps)
        if SyncType.PG_SUMMARY in maps and self.view.manager_contact.doubt:
            return self.view.manager_contact.age, True
        confirmed = min([self._confirmed, *(self._behind.get(it, self._confirmed) for it in maps)])
        age = max(0.0, time.time() - confirmed) if confirmed else None
        return age, self._contacts.is_stale(age) or bool(self.view.unusable_replies.why(*maps))

    def why_stale(self, *maps: SyncType) -> str | None:
        """None while the cluster is in contact and these maps are current."""
        if self.stale:
            return "There is no contact with the cluster" + (
                f": {why}" if (why := self.error) else ""
            )
        if SyncType.PG_SUMMARY in maps and (doubt := self.view.manager_contact.doubt):
            return doubt.sentence
        if self.freshness(maps)[1]:
            why = self.view.unusable_replies.why(*maps) or self.last_error
            return why or "The cluster's newest state has not arrived"
        return None

    @property
    def outdated(self) -> Container[SyncType]:
        """The maps of which a newer version has been announced."""
        return self._behind

    def command_minion(self, is_free: Callable[[str], bool] = lambda _: True) -> str | None:
        """The minion to send commands to; None if no mon host is in contact."""
        return self._contacts.command_minion(is_free, self.view.connection)

    def _query_minion(self) -> str | None:
        """The same, but waits for the first heartbeat after cthulhu's start."""
        while (
            minion_id := self.command_minion()
        ) is None and self._contacts.awaits_first_heartbeat():
            self.wait_for_change(0.2)
        return minion_id

    def require_contact(self, *maps: SyncType) -> None:
        """Raises ClusterUnavailable if the maps may be too old to validate a change against, or if
        the OSD map or one of `maps` is unusable.

        A short restart does not count: the maps and the time of the last heartbeat are stored.
        """
        self._require_connection()
        if not self._contacts.is_recent(self.age):
            self.view.asker.minion()
        if why := self.view.unusable_replies.why(SyncType.OSD_MAP, *maps):
            raise ClusterUnavailable(why)

    def _require_connection(self) -> None:
        connection = self.view.connection
        if connection and connection.cause and self.command_minion() is None:
            raise ClusterUnavailable(
                f"The connection to cluster {self.name} is lost: {connection.explanation}",
                errors={"cause": [connection.cause.code]},
            )

    def _require_manager(self) -> None:
        if self.view.manager_contact.is_absent and not self.stale:
            raise ClusterUnavailable(
                f"No manager of cluster {self.name} is active, and only a manager can answer this",
                errors={"cause": [Doubt.NO_MANAGER]},
            )

    @property
    def error(self) -> str | None:
        """Why the maps are not being updated."""
        connection = self.view.connection
        fault = connection.fault if connection and not self._contacts.hosts() else None
        if fault is None and self.stale and not self._contacts.awaits_first_heartbeat():
            fault = why_agents_are_silent(self._servers, self.fsid)
        return fault or self.view.unusable_replies.why(*SyncType) or self.last_error

    @property
    def read_only(self) -> ReadOnly | None:
        """Set if commands would use a connection whose key allows no change."""
        connection = self.view.connection
        return connection.read_only if connection and not self._contacts.hosts() else None

    def require_writable(self) -> None:
        """Raises MissingCap."""
        if read_only := self.read_only:
            raise read_only.refusal()

    def connect(self, connection: Connected | None) -> None:
        """The cluster has got, changed or lost its connection."""
        if connection == self.view.connection:
            return
        has_own_name = self.view.name == self.view.own_name
        if self.view.connection and (connection is None or connection.cause):
            self._contacts.forget(self.view.connection.minion_id)
        self.view.connection = connection
        if has_own_name:
            self.view.name = self.view.own_name
        self._publish_derived()
        self._publish_contact()

    def clock_of(self, minion_id: str) -> float:
        return self._contacts.clock_of(minion_id)

    # Heartbeats and maps

    def on_heartbeat(self, minion_id: str, payload: dict[str, Any]) -> None:
        """A `ceph/cluster/<fsid>` event (docs/dev/agent.md)."""
        if is_servers_minion(minion_id):
            connection = self.view.connection
            if not connection or connection.minion_id != minion_id or connection.is_refused:
                return
            self._servers.on_metadata(self.fsid, payload.get("daemons"))
            payload = beside_agents(payload, [host.leader for host in self._contacts.hosts()])
        now = time.time()
        contact = self._contacts.observe(minion_id, payload, now)
        before, self._confirmed = self._confirmed, now
        self.last_error = None
        sent_at = payload.get("sent_at")
        current_at = float(sent_at) - contact.ahead if isinstance(sent_at, int | float) else now
        leader_pushes = not contact.leader and self._contacts.has_leader()
        doubt = self.view.manager_contact.doubt
        if not leader_pushes:  # the hosts notice a lost manager at different times
            self.view.manager_contact.observe(payload, now)
            self.view.state(S3Gateways).observe(payload)
        objects, changes = payload.get("objects") or {}, payload.get("changes") or {}
        if (delta := changes.get(SyncType.OSD_MAP)) and self._faults.needs(
            SyncType.OSD_MAP, delta["version"]
        ):
            pending = {(name, it["version"]) for name, it in (objects | changes).items()}
            self._pending |= pending
            gevent.spawn(self._apply_delta, minion_id, delta, objects, current_at, pending)
        else:
            self._apply_objects(minion_id, objects, current_at)
        self._faults.on_report(payload)
        for sync_type, version in (payload.get("versions") or {}).items():
            if version is not None and sync_type in SyncType.__members__.values():
                kind = SyncType(sync_type)
                if leader_pushes and kind is SyncType.PG_SUMMARY and kind not in self._behind:
                    continue  # during a recovery no two hosts agree, and each fetch is a dump
                if self._faults.needs(kind, version):
                    self._behind.setdefault(kind, before)
                    if leader_pushes:
                        gevent.spawn_later(
                            LEADER_FIRST, self._fetch_missed, kind, version, minion_id, current_at
                        )
                    else:
                        self.ensure_version(kind, version, minion_id)
                else:
                    self._behind.pop(kind, None)
        self.statistics.observe(payload.get("status"))
        if doubt != self.view.manager_contact.doubt:
            self._publish_derived()
        self._publish_contact()

    def on_manager(
        self, name: str, objects: dict[str, Any], osd_epoch: int | None, current_at: float
    ) -> None:
        """Maps from the mgr module, current at `current_at`. They confirm no other map."""
        self._apply_objects(name, objects, current_at)
        if osd_epoch is not None and self.sync_objects.is_newer(SyncType.OSD_MAP, osd_epoch):
            gevent.spawn_later(LEADER_FIRST, self.ensure_version, SyncType.OSD_MAP, osd_epoch)

    def _fetch_missed(
        self, sync_type: SyncType, version: Version, minion_id: str, current_at: float
    ) -> None:
        """The leader's host should have pushed this version by now."""
        if sync_type in ORDERED or current_at >= self._current_at.get(sync_type, 0.0):
            self.ensure_version(sync_type, version, minion_id)

    def _apply_objects(self, source: str, objects: dict[str, Any], current_at: float) -> None:
        for sync_type, wire in objects.items():
            if not self._is_overtaken(sync_type, current_at):
                self._apply_pushed(source, sync_type, wire, time.time())

    def _apply_delta(
        self,
        minion_id: str,
        delta: dict[str, Any],
        objects: dict[str, Any],
        current_at: float,
        pending: set[tuple[str, Version]],
    ) -> None:
        """Apply a delta of the OSD map, or fetch the whole map if it has another base.

        The maps that came with it follow. Otherwise all open pages would read them first, which
        delays the OSD map and shows only half of a failure.
        """
        try:
            with self._delta_lock:
                if delta.get("since") == self.sync_objects.version(SyncType.OSD_MAP):
                    self._apply_incrementally(minion_id, SyncType.OSD_MAP, delta, time.time())
        finally:
            self._pending -= pending
            self._apply_objects(minion_id, objects, current_at)
        self.ensure_version(SyncType.OSD_MAP, delta["version"], minion_id)

    def _is_overtaken(self, sync_type: str, current_at: float) -> bool:
        """Whether we hold a digest-versioned map from after `current_at` (our clock). If a newer
        map is dropped by mistake, the next heartbeat announces it again."""
        if sync_type in ORDERED:
            return False
        overtaken = current_at < self._current_at.get(sync_type, 0.0)
        self._current_at[sync_type] = max(current_at, self._current_at.get(sync_type, 0.0))
        return overtaken

    def ensure_version(
        self, sync_type: SyncType, version: Version, minion_id: str | None = None
    ) -> None:
        """Fetch this version unless we hold it, with one fetch of a type at a time."""
        if (sync_type, version) in self._pending:
            return
        if not self._faults.needs(sync_type, version):
            return
        if self._fetcher.is_in_flight(sync_type):
            self._announced[sync_type] = version, minion_id
            return
        source = minion_id or self.command_minion()
        if source is None or self._fetcher.is_backing_off(source, sync_type):
            return  # the next heartbeat retries
        order = self._fetcher.order(sync_type, source)
        order.rawlink(lambda _: self._fetched(sync_type, version, source, order.exception))

    def _fetched(
        self, sync_type: SyncType, version: Version, source: str, error: BaseException | None
    ) -> None:
        if error is not None:
            self.last_error = f"Fetching the {sync_type} from {source}: {error}"
            log.warning("%s: %s", self.name, self.last_error)
            self._faults.on_failed_fetch(sync_type, version, error)
        if sync_type in self._announced:
            self.ensure_version(sync_type, *self._announced.pop(sync_type))

    def restore(self, stored: table.StoredCluster) -> None:
        """Load the stored state, which is stale until a heartbeat confirms it."""
        self._confirmed = stored.update_time.timestamp()
        self._was_stale = True  # so that the first heartbeat has the clients' I/O judged
        self.health_log.restore()
        for row in stored.maps:
            try:
                kind, when = SyncType(row.sync_type), row.when.timestamp()
                self.sync_objects.accept(SyncObject.from_raw(kind, row.version, row.raw, when))
            except (BadSyncObject, ValueError) as error:
                log.warning("Stored %s of %s is invalid: %s", row.sync_type, self.name, error)
        if summary := self.sync_objects.peek(SyncType.PG_SUMMARY):
            self.view.manager_contact.on_summary(summary.data)

    def forget(self) -> None:
        """A fetch in flight would otherwise bring the cluster's services and rows back."""
        self._fetcher.close()
        self.view.close()

    def tick(self) -> None:
        """Every ten seconds: emit an event when contact is lost or regained."""
        late = self._contacts.is_late(self.age)
        if late != self._late:
            self._late = late
            emit_contact(self._eventer, self.name, self.fsid, late, self.error)
        self._publish_contact(always=True)
        self.save()

    def save(self) -> None:
        """Store everything that a restart needs."""
        if self._confirmed:
            self._store.later(table.touch, self.fsid, self.view.conf_name, self.update_time)
        self.map_writer.store_deferred()

    def wait_for_change(self, timeout: float) -> None:
        """Sleep until a map or a contact of this cluster changes, at most `timeout` seconds."""
        self._changed.wait(timeout)

    def _notify(self) -> None:
        self._changed.set()
        self._changed.clear()
        self._on_change(self.fsid)

    def _publish_contact(self, always: bool = False) -> None:
        stale = self.stale
        if always or stale != self._was_stale:
            self._was_stale = stale
            self._notify()
            data = {"age": self.age, "stale": stale, "error": self.error}
            self._stream.publish("contact", self.fsid, data)
            self._publish_derived()

    def _publish_derived(self) -> None:
        """Judge the clients' I/O again, and announce what has changed without being in a map."""
        self.client_io.update(self.stale)
        before = self._derived
        self._derived = DerivedState.of(self.view, self.client_io, self.read_only)
        if before != self._derived:
            self.view.announce(self._derived.changed_resources(before, self._resources_of))

    def refresh(self, sync_type: SyncType) -> Version:
        """Fetch a map and return a version that was current after the call began.

        Raises NoAnswer, JobFailed, GatewayUnavailable or GatewayError.
        """
        source = self.command_minion(lambda minion_id: not self._fetcher.is_late(minion_id))
        if source is None:
            raise NoAnswer("no mon host is in contact and idle")
        self._fetcher.order(sync_type, source).get()
        return self.sync_objects.get(sync_type).version

    def _apply_fetched(
        self, minion_id: str, sync_type: SyncType, wire: dict[str, Any], asked: float
    ) -> Version:
        """The version that we hold now. Raises JobFailed."""
        if self.sync_objects.peek(sync_type) is not None and self._is_overtaken(sync_type, asked):
            return self.sync_objects.get(sync_type).version
        if not self._apply_incrementally(minion_id, sync_type, wire, time.time()):
            why = self.view.unusable_replies.why(sync_type) or self.last_error
            raise JobFailed(why or f"{minion_id} sent an invalid {sync_type}")
        return self.sync_objects.get(sync_type).version

    def _apply_pushed(
        self, minion_id: str, sync_type: str, wire: dict[str, Any], when: float
    ) -> None:
        """Process a small map that came with an event. Never blocks: while another of its type is
        being processed, only the last to arrive is queued."""
        kind = SyncType(sync_type) if sync_type in SyncType.__members__.values() else None
        if kind is not None and self._applying[kind].locked():
            self._next[kind] = (minion_id, wire, when)
        else:
            self._apply(minion_id, sync_type, wire, when)

    def _apply_incrementally(
        self, minion_id: str, sync_type: SyncType, wire: dict[str, Any], when: float
    ) -> bool:
        """Process a fetched map, which takes 100 ms with 10,000 OSDs."""
        with self._applying[sync_type]:
            taken = self._apply(minion_id, sync_type, wire, when, Yielder())
            while sync_type in self._next:
                other, newer, then = self._next.pop(sync_type)
                self._apply(other, sync_type, newer, then, Yielder())
        return taken

    def _apply(
        self,
        minion_id: str,
        sync_type: str,
        wire: dict[str, Any],
        when: float,
        pause: Pause = no_yield,
    ) -> bool:
        """Keep a map if it is newer; False if it is invalid.

        At each pause, readers see either the old or the new map, with all that derives from it.
        """
        try:
            kind = SyncType(sync_type)
            if not self.sync_objects.is_newer(kind, wire["version"]):
                if self._faults.on_usable(kind):
                    self._behind.pop(kind, None)
                return True
            old = self.sync_objects.peek(kind)
            new = SyncObject.from_wire(sync_type, wire, when, pause, old)
        except BadSyncObject as error:
            self._faults.on_refusal(kind, wire["version"], error.reply)
            return False
        except (KeyError, ValueError, TypeError) as error:
            self.last_error = f"{minion_id} sent an invalid map: {error}"
            log.warning("%s: %s", self.name, self.last_error)
            return False
        pause()
        summary = summary_of(old, new)
        pause()
        places = None
        if kind is SyncType.OSD_MAP and not new.repeats_former:
            places = self._servers.compare(self.fsid, new.data, pause)
            pause()
        if self.sync_objects.accept(new):
            self._behind.pop(kind, None)
            with self.map_writer.processing():
                self._on_new_map(old, new, summary, places, pause)
        return True

    def _on_new_map(
        self,
        old: SyncObject | None,
        new: SyncObject,
        summary: dict[str, Any],
        places: OsdPlaces | None,
        pause: Pause,
    ) -> None:
        if new.type is SyncType.OSD_MAP and not new.repeats_former:
            self._servers.on_osd_map(self.fsid, new.data, places, pause)
        elif new.type is SyncType.MON_MAP:
            self._servers.on_mon_map(self.fsid, new.data)
        elif new.type is SyncType.MDS_MAP:
            self._servers.on_mds_map(self.fsid, new.data)
        elif new.type is SyncType.HEALTH:
            self.health_log.on_health(new.data)
        elif new.type is SyncType.PG_SUMMARY:
            self.view.manager_contact.on_summary(new.data)
        self._faults.on_usable(new.type)
        self._notify()
        self._stream.publish(
            "map",
            self.fsid,
            {
                "map": str(new.type),
                "version": new.version,
                "resources": [] if new.repeats_former else self._resources_of(new.type),
                "summary": summary,
            },
        )
        self._publish_derived()
        pause()
        has_events = emit_changes(self._eventer, self.view, old, new, pause)
        self.map_writer.add(new, has_events)
