"""History: records each cluster's OSD map and configuration, and opens them as they were."""

from __future__ import annotations

import logging
import time
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from math import inf

import gevent
import msgspec

from calamari_api.resources.difference import DifferenceRow

from ..base.clock import from_epoch, iso, now
from ..base.hooks import Hooks
from ..base.yielding import Yielder, yielding
from ..cluster.audit_log import author, commands_in
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncObject, SyncObjects, SyncType
from ..cluster.view import ClusterView
from ..errors import CalamariError, Invalid
from ..persistence import history as table
from ..persistence.store import Store
from ..rados.configuration.database import stored_options
from ..rados.configuration.options import is_secret, option_id, text_of
from . import changes, differences, states
from .recorder import MapRecorder, Recorder
from .states import CONFIG, OPTIONS, OSD_MAP, State

log = logging.getLogger(__name__)

KEPT = timedelta(days=30)
MOST_BYTES = 256 * 2**20
"""For each cluster and kind of state. Beyond it, the oldest records go early."""
RETRY = 60.0
MOST_WAITING = 100
"""OSD maps. If the database is slower than that, the oldest are skipped."""
SECRET = "***"


class NoHistory(Invalid):
    code, title = "no_history", "The history does not reach back that far"


@dataclass
class _Followed:
    maps: MapRecorder
    options: Recorder
    waiting: deque[SyncObject] = field(default_factory=lambda: deque(maxlen=MOST_WAITING))
    versions: dict[str, object] = field(default_factory=dict)
    workers: dict[str, gevent.Greenlet[..., None]] = field(default_factory=dict)
    failed_at: float = -inf


class History:
    def __init__(self, store: Store, cluster: Callable[[str], ClusterMonitor]) -> None:
        self._store, self._cluster = store, cluster
        self._followed: dict[str, _Followed] = {}
        self._opened: tuple[int, SyncObject] | None = None
        """The last map that was read, with its record: a page makes several calls for one time."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_cluster_change.append(self._on_change)
        hooks.on_prune.append(self._prune)
        hooks.on_forget_cluster.append(self._forget)

    def view_at(self, view: ClusterView, when: datetime) -> ClusterView:
        """It has only the OSD map, and cannot be queried. Raises NoHistory."""
        records = self._records(view.fsid, OSD_MAP, when, "at")
        opened = self._opened
        if opened is None or opened[0] != records[-1].id:
            osd_map = states.to_osd_map(_replayed(records), Yielder())
            held = SyncObject(
                SyncType.OSD_MAP, osd_map.epoch, b"", records[-1].when.timestamp(), osd_map
            )
            opened = self._opened = records[-1].id, held
        maps = SyncObjects()
        maps.accept(opened[1])
        return ClusterView(view.fsid, view.conf_name, maps, view.servers)

    def options_at(self, fsid: str, when: datetime) -> dict[str, str]:
        """By the id of the `config_option`. Raises NoHistory."""
        stored = _replayed(self._records(fsid, CONFIG, when, "at")).get(OPTIONS, {})
        return {key: msgspec.json.decode(it, type=str) for key, it in stored.items()}

    def differences(self, fsid: str, since: datetime, until: datetime) -> list[DifferenceRow]:
        """Raises NoHistory."""
        found: list[DifferenceRow] = []
        for kind in (OSD_MAP, CONFIG):
            # The configuration is first read a moment after the first map
            first = self._store.run(table.earliest, fsid, kind) if kind == CONFIG else since
            if first is not None:
                old = _replayed(self._records(fsid, kind, max(since, first), "since"))
                new = _replayed(self._records(fsid, kind, max(until, first), "until"))
                found += yielding(differences.between(old, new))
        recorded = changes.since(self._store, fsid, since) if found else ()
        times = {row.id: when for when, row in recorded if when <= until}
        commands = [*commands_in(self._cluster(fsid).log.latest(1000, "audit", "info"))]
        for row in yielding(found):
            if when := times.get(row.id):
                row.when = iso(when)
                row.who = author(commands, when.timestamp(), differences.commands_for(row))
        return found

    def _records(self, fsid: str, kind: str, when: datetime, name: str) -> list[table.Record]:
        if records := self._store.run(table.up_to, fsid, kind, when):
            return records
        first = self._store.run(table.earliest, fsid, kind)
        shown = first and first + timedelta(seconds=1)  # so that it is valid without its fraction
        begins = f"begins at {shown:%Y-%m-%d %H:%M:%S} UTC" if shown else "has not begun yet"
        raise NoHistory(f"The history of this cluster {begins}", field=name)

    def _on_change(self, fsid: str) -> None:
        cluster = self._cluster(fsid)
        if fsid not in self._followed:
            options = Recorder(self._store, fsid, CONFIG)
            self._followed[fsid] = _Followed(MapRecorder(self._store, fsid), options)
        it, held = self._followed[fsid], cluster.sync_objects.peek(SyncType.OSD_MAP)
        if cluster.stale:
            return
        if held and it.versions.get(OSD_MAP) != held.version:
            it.versions[OSD_MAP] = held.version
            it.waiting.append(held)
            if not it.workers.get(OSD_MAP):
                it.workers[OSD_MAP] = gevent.spawn(_record_maps, it)
        is_new = it.versions.get(CONFIG) != cluster.view.version(SyncType.CONFIG)
        if is_new and not it.workers.get(CONFIG) and time.monotonic() - it.failed_at > RETRY:
            it.workers[CONFIG] = gevent.spawn(_record_options, it, cluster.view)

    def _prune(self) -> None:
        for fsid, kind in self._store.run(table.recorded):
            end = self._store.run(table.next_id, fsid, kind)  # the cluster may return meanwhile
            if self._store.run(table.has_expired, fsid, kind, now() - KEPT):
                first = end
            else:
                first = self._store.run(table.first_needed, fsid, kind, now() - KEPT, MOST_BYTES)
            self._store.run_batches(table.forget_before, fsid, kind, first)

    def _forget(self, fsid: str) -> None:
        if followed := self._followed.pop(fsid, None):
            gevent.killall([*followed.workers.values()])
        self._opened = None
        for kind in (OSD_MAP, CONFIG):
            if self._store.run(table.earliest, fsid, kind):
                # An empty delta tells that the last state held until now, so it expires from now on
                self._store.run(table.add, fsid, kind, now(), False, states.packed({}))


def _record_maps(followed: _Followed) -> None:
    while followed.waiting:
        held = followed.waiting.popleft()
        followed.maps.record_map(held.data, from_epoch(held.when))


def _record_options(followed: _Followed, view: ClusterView) -> None:
    """The map `config` does not have the database, but its version covers it."""
    while followed.versions.get(CONFIG) != (version := view.version(SyncType.CONFIG)):
        try:
            options = dict(_options(view))
        except CalamariError as error:
            log.info("Reading the configuration of %s: %s", view.name, error)
            followed.failed_at = time.monotonic()
            return
        followed.versions[CONFIG] = version
        followed.options.record({OPTIONS: options}, now())


def _options(view: ClusterView) -> Iterator[tuple[str, str]]:
    for it in stored_options(view):
        value = text_of(it.value)
        hidden = SECRET if value and is_secret(it.name, value) else value
        yield option_id(it.section, it.mask or "", it.name), hidden


def _replayed(records: list[table.Record]) -> State:
    state: State = {}
    pause = Yielder()
    for record in records:
        states.apply(state, states.unpacked(record.data))
        pause()
    return state
