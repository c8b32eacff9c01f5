"""Incidents: opens and ends them. A cluster has at most one that is open.

none ──a new sign──► open ──no sign for QUIET, or `close`──► ended
                      └─ a new sign joins it; after APART, it ends it and opens the next
"""

from __future__ import annotations

import logging
import time
from collections import Counter
from collections.abc import Collection, Container, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any, TypeVar

import gevent
import msgspec

from calamari_agent.protocol.orchestrator import CEPHADM
from calamari_api.resources.incident import IncidentRow

from ..base.clock import now
from ..base.hooks import Hooks
from ..base.yielding import yielding
from ..cluster.clusters import Clusters
from ..cluster.deployment_tool import foreign_backend
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..config import Config
from ..errors import CalamariError, Conflict, NotFound
from ..events.eventer import Eventer
from ..orchestrator.hosts import HostInventory
from ..persistence import incidents as table
from ..persistence.store import Store
from ..work.planned import record_work
from ..work.register import Register
from . import signs
from .background_work import BackgroundWork
from .case import LEAD
from .collector import checks_of
from .investigation import Dependencies, Investigation
from .latency import LatencyWatch, Sample
from .layout import Layout
from .mds_ranks import RankWatch
from .record import Incident, unpacked
from .signs import Sign

log = logging.getLogger(__name__)

T = TypeVar("T")

QUIET = 300.0
APART = 1800.0
"""Seconds: an OSD that has been down for days must not hide the next incident."""
MAX_ENDED_INCIDENTS = 200
"""Ended incidents of one cluster."""
MOST_SIGNS = 12


@dataclass
class _State:
    latency: LatencyWatch = field(default_factory=LatencyWatch)
    work: BackgroundWork = field(default_factory=BackgroundWork)
    amounts: dict[str, int] | None = None
    """The highest of each present sign. None: the cluster has not been looked at yet."""
    checks: dict[str, list[str]] = field(default_factory=dict)
    """The health checks at the last look."""


class Incidents:
    def __init__(
        self,
        config: Config,
        store: Store,
        eventer: Eventer,
        clusters: Clusters,
        hosts: HostInventory,
        work: Register,
    ) -> None:
        self._work = work
        self._config, self._store, self._clusters, self._hosts = config, store, clusters, hosts
        self._dependencies = Dependencies(config, store, eventer, self._stoppable)
        self._open: dict[str, Investigation] = {}
        self.ended_count = Counter[str]()
        """By fsid: how many ends were stored since the start."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(self._resume)
        hooks.on_tick.append(self._tick)
        hooks.on_prune.append(self._prune)
        hooks.on_forget_cluster.append(self._forget)
        if self._config.incidents:
            hooks.on_cluster_change.append(self._look)
            hooks.subscribe("ceph/cluster/*", self._on_report)

    def numbers(self, fsid: str, only_open: bool = False) -> list[int]:
        """Return the numbers of a cluster's incidents, newest first."""
        return self._store.run(table.numbers, fsid, only_open)

    def rows(
        self, fsid: str, hidden: Collection[str] = (), numbers: Sequence[int] | None = None
    ) -> list[IncidentRow]:
        """Return these incidents of a cluster, or all, newest first."""
        stored = yielding(self._store.run(table.of_cluster, fsid, numbers))
        return [msgspec.convert(it, Incident).row(number, hidden) for number, it in stored]

    def latest(
        self, fsids: Collection[str], most_ended: int, hidden: Collection[str]
    ) -> list[tuple[str, IncidentRow]]:
        """With the fsid of each. The open ones come first."""
        return [
            (fsid, msgspec.convert(data, Incident).row(number, hidden))
            for number, fsid, data in yielding(self._store.run(table.latest, [*fsids], most_ended))
        ]

    def open_row(self, fsid: str, hidden: Collection[str]) -> IncidentRow | None:
        """Never blocks."""
        current = self._open.get(fsid)
        return current.incident.row(current.number, hidden) if current and current.number else None

    def slowness(self, fsid: str) -> Iterator[tuple[int | None, str]]:
        """Yield each OSD, or None for the cluster, whose latency has jumped during the open incident.

        It never blocks.
        """
        cluster = self._clusters.find(fsid)
        if cluster is None or cluster.stale or fsid not in self._open:
            return
        latency = cluster.view.state(_State).latency
        if text := dict(latency.signs(time.time())).get("slow operations"):
            yield None, text
        for osd, measured in latency.of_osds(time.time()).items():
            if measured.is_slow:
                yield osd, f"The commit latency of osd.{osd} has jumped"

    def get(self, fsid: str, number: int) -> Incident:
        """Raises NotFound."""
        for _, data in self._store.run(table.of_cluster, fsid, [number]):
            return msgspec.convert(data, Incident)
        raise NotFound.of("incident", number)

    def evidence(self, number: int, name: str, kind: type[T]) -> list[T]:
        return [unpacked(it, kind) for it in self._store.run(table.evidence, number, name)]

    def close(self, fsid: str, number: int, user: str) -> None:
        """Raises NotFound, Conflict."""
        self.get(fsid, number)
        if fsid not in self._open or self._open[fsid].number != number:
            raise Conflict(f"Incident {number} has already ended")
        self._end(fsid, self._open.pop(fsid), time.time(), user)

    def _end(self, fsid: str, current: Investigation, when: float, user: str | None = None) -> None:
        current.end(when, user)
        self.ended_count[fsid] += 1

    def _resume(self) -> None:
        for number, fsid, data in self._store.run(table.still_open):
            incident, cluster = msgspec.convert(data, Incident), self._clusters.find(fsid)
            if cluster:
                self._begin(cluster, incident, number)
            if cluster and not self._config.incidents:
                self._open.pop(fsid).end(incident.collected_at or incident.opened_at)

    def _begin(
        self, cluster: ClusterMonitor, incident: Incident, number: int | None = None
    ) -> None:
        if former := self._open.get(cluster.fsid):
            gevent.spawn(self._end, cluster.fsid, former, time.time())
        state = cluster.view.state(_State)
        self._open[cluster.fsid] = Investigation(
            self._dependencies, cluster, state.latency, state.work, incident, number
        )

    def _on_report(self, fsid: str, minion_id: str, payload: dict[str, Any]) -> None:
        cluster = self._clusters.find(fsid)
        if cluster and "latency" in payload and cluster.sync_objects.peek(SyncType.OSD_MAP):
            try:
                sample = msgspec.convert(payload["latency"], Sample)
            except msgspec.ValidationError as error:
                log.warning("Invalid latencies from minion %s: %s", minion_id, error)
            else:
                gevent.spawn(self._observe, cluster, sample)

    def _observe(self, cluster: ClusterMonitor, sample: Sample) -> None:
        cluster.view.state(_State).latency.observe(time.time(), sample, cluster.view.osd_map)
        self._look(cluster.fsid)

    def _look(self, fsid: str) -> None:
        """Never blocks. Without contact nothing is known, so nothing opens and nothing ends."""
        cluster, moment, current = self._clusters.find(fsid), time.time(), self._open.get(fsid)
        needed = SyncType.OSD_MAP, SyncType.HEALTH
        if cluster and current and cluster.sync_objects.peek(SyncType.OSD_MAP):
            self._record_work(cluster, current.incident, moment)
        if not cluster or cluster.stale or not all(map(cluster.sync_objects.peek, needed)):
            if current:
                current.on_silence(moment)
            return
        if cluster.view.unusable_replies.why(*needed):
            if current:
                current.on_unusable_map(moment)
            return
        state = cluster.view.state(_State)
        if cluster.sync_objects.peek(SyncType.PG_SUMMARY):
            state.work.observe(moment, cluster.view.pg_summary)
        if held := cluster.sync_objects.peek(SyncType.MDS_MAP):
            cluster.view.state(RankWatch).observe(held.data, moment)
        present = [*signs.of_health(cluster), *(Sign(*it) for it in state.latency.signs(moment))]
        if state.amounts is None:
            state.amounts = {it.key: it.amount for it in present if _is_old(cluster, it)}
            state.checks = {k: it for k, it in checks_of(cluster).items() if k in state.amounts}
        known = state.amounts
        new = [it for it in present if it.amount > known.get(it.key, 0)]
        state.amounts = {it.key: max(it.amount, known.get(it.key, 0)) for it in present}
        if new and (not current or moment - current.new_sign_at > APART):
            incident = Incident(moment, first_checks=state.checks)
            for it in new:
                incident.add_sign(it)
            # The outage that opens it may be older than its sign
            self._record_work(cluster, incident, moment - LEAD)
            self._begin(cluster, incident)
        elif new and current:
            for it in new[: max(0, MOST_SIGNS - len(current.incident.signs))]:
                current.incident.add_sign(it)
            current.on_new_sign()
        state.checks = checks_of(cluster)
        if current := self._open.get(fsid):
            has_signs = any(it.lasts and it.key in current.incident.signs for it in present)
            current.on_look(moment, has_signs)
            if new or has_signs:
                current.sign_at = moment
            elif moment - current.sign_at > QUIET:
                gevent.spawn(self._end, fsid, self._open.pop(fsid), current.sign_at)

    def _record_work(self, cluster: ClusterMonitor, incident: Incident, moment: float) -> None:
        present = self._work.of(cluster.fsid)
        record_work(incident.work, present, cluster.view.osd_map, moment)

    def _tick(self) -> None:
        for cluster in self._clusters.all() if self._config.incidents else ():
            self._look(cluster.fsid)

    def _prune(self) -> None:
        oldest = now() - timedelta(days=self._config.incident_retention_days)
        self._store.run_batches(table.forget_before, oldest)
        for cluster in self._clusters.all():
            self._store.run_batches(table.forget_beyond, cluster.fsid, MAX_ENDED_INCIDENTS)

    def _forget(self, fsid: str) -> None:
        if current := self._open.pop(fsid, None):
            current.end(time.time(), "Calamari")  # closed, because the trouble may go on
        self.ended_count.pop(fsid, None)

    def _stoppable(self, cluster: ClusterMonitor, layout: Layout) -> Container[str]:
        if managed := self._hosts.all(cluster.fsid):
            return {it.name for it in managed}
        with suppress(CalamariError):
            if foreign_backend(cluster.view) == CEPHADM:
                return layout.osds_of
        return ()


def _is_old(cluster: ClusterMonitor, sign: Sign) -> bool:
    """At the first look, after a restart or in a cluster that is new to Calamari."""
    since = cluster.health_log.since(sign.key)
    return not sign.lasts or (since is not None and (now() - since).total_seconds() > 60)
