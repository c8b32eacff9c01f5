"""Periodically archives the series of what was removed, and prunes those of images."""

from __future__ import annotations

import logging
from collections.abc import Callable
from datetime import UTC, datetime

import gevent
from gevent.threadpool import ThreadPool

from ...base.hooks import Hooks
from ...cluster.monitor import ClusterMonitor
from ...cluster.servers import ServerMonitor
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...config import Config
from ...events.event import Severity
from ...events.eventer import Eventer
from ...metrics.names import component
from . import image_series
from .archiver import DAEMONS, DAY, OWN_OF_CLUSTERS, Archived, Archiver, Present, daemon_component

log = logging.getLogger(__name__)

LONGEST_PERIOD = 3600.0
SHORTEST_PERIOD = 5.0
LABELS = {
    "osd": "OSD",
    "mon": "monitor",
    "mgr": "manager",
    "mds": "MDS",
    "rgw": "RGW",
}


class Housekeeper:
    """A greenlet; the files are walked and moved in a thread."""

    def __init__(
        self,
        config: Config,
        eventer: Eventer,
        servers: ServerMonitor,
        clusters: Callable[[], list[ClusterMonitor]],
    ) -> None:
        self._eventer = eventer
        self._servers = servers
        self._clusters = clusters
        self._whisper = config.whisper_path
        self._interval = config.metrics_interval
        self._days = config.archive_after_days
        self._archiver = Archiver(
            config.whisper_path, config.archive_path, self._days, config.delete_after_days
        )
        tenth = self._days * DAY / 10 or LONGEST_PERIOD
        self._period = max(SHORTEST_PERIOD, min(LONGEST_PERIOD, tenth))
        self._pool = ThreadPool(1)

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(lambda: gevent.spawn(self._loop))

    def _loop(self) -> None:
        while True:
            gevent.sleep(self._period)
            try:
                for archived in self._pool.apply(self._sweep, (self.present(),)):
                    self._emit(archived)
            except Exception:  # the loop must survive
                log.exception("Archiving the series of removed objects failed")

    def _sweep(self, present: Present) -> list[Archived]:
        """Runs in the thread; gevent would print the traceback of an exception."""
        try:
            image_series.prune(self._whisper, self._interval)
        except OSError as error:
            log.error("The series of RBD images cannot be pruned: %s", error)
        try:
            return self._archiver.sweep(present)
        except OSError as error:
            log.error("The series of removed objects cannot be archived: %s", error)
            return []

    def present(self) -> Present:
        """Only what is certain: from clusters in contact whose OSD map is current."""
        osds, pools, daemons = {}, {}, {}
        for cluster in self._clusters():
            _, stale = cluster.freshness([SyncType.OSD_MAP])
            if stale or cluster.view.version(SyncType.OSD_MAP) is None:
                continue
            osd_map = cluster.view.osd_map
            osds[cluster.fsid] = frozenset(osd.id for osd in osd_map.osds)
            pools[cluster.fsid] = frozenset(pool.id for pool in osd_map.pools)
            daemons[cluster.fsid] = self._daemons(cluster.view)
        # Few hosts are known right after start-up: wait until a cluster is in contact.
        servers = self._servers.servers() if osds else []
        hosts = frozenset(component(server.fqdn) for server in servers)
        fsids = frozenset(cluster.fsid for cluster in self._clusters())
        return Present(osds, pools, hosts or None, daemons, fsids)

    def _daemons(self, view: ClusterView) -> dict[str, frozenset[str]]:
        """By type: those on any host, running or not, and those in the maps."""
        found: dict[str, set[str]] = {kind: set() for kind in DAEMONS}
        for server in self._servers.servers(view.fsid):
            for key in server.services:
                if key.fsid == view.fsid and key.type in found:
                    found[key.type].add(key.id)
        if view.version(SyncType.MON_MAP) is not None:
            found["mon"].update(mon.name for mon in view.mon_map.mons)
        return {kind: frozenset(map(daemon_component, ids)) for kind, ids in found.items()}

    def _emit(self, archived: Archived) -> None:
        owner = archived.owner
        if owner.path.parent == OWN_OF_CLUSTERS:
            return  # the cluster's other series have the event
        what = f"{LABELS.get(owner.kind, owner.kind)} {owner.name}"
        is_daemon = owner.kind not in ("pool", "host", "cluster")
        since = datetime.fromtimestamp(archived.since, UTC)
        self._eventer.emit(
            Severity.INFO,
            f"Archived the metrics of {what}, gone since {since:%Y-%m-%d %H:%M} UTC",
            fsid=owner.fsid,
            service_type=owner.kind if is_daemon else None,
            service_id=owner.name if is_daemon else None,
        )
        log.info("The series of %s are now in %s", what, archived.where)
