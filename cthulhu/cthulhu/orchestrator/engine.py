"""Engine: owns the Reconciler of each cluster, and connects the parts of the orchestrator."""

from __future__ import annotations

import time
from collections.abc import Iterable
from functools import partial

import gevent

from ..availability.guard import ChangeGuard
from ..base.hooks import Hooks, Listeners
from ..cluster.clusters import Clusters
from ..cluster.osd_map import OsdMap
from ..errors import CalamariError
from ..events.stream import Stream
from ..persistence import requests as journal
from ..persistence.orchestrator import OsdRemoval
from ..persistence.store import Store
from ..rados.holds.keeper import Holds
from ..requests.collection import RequestCollection
from ..requests.user_request import State, UserRequest
from ..work.stalls import Stall
from .admission_gate import AdmissionGate
from .desired import DesiredState
from .disruptions import MEMORY_SECONDS, interrupted_by
from .endpoints import endpoints_of
from .host_runner import KIND, HostRunner
from .hosts import HostInventory
from .listed_work import ListedWork
from .package_versions import Sources
from .reconciler import Reconciler
from .snapshot import ClusterSnapshot
from .snapshot_builder import SnapshotBuilder
from .steps import maintenance
from .steps.step import Wait
from .unmanaged_hosts import with_unmanaged

RESOURCES = ["cluster_spec", "daemon", "disk", "host", "orchestrator", "osd_removal", "service"]
NOTIFY_INTERVAL = 1.0
"""Seconds between two change notifications for RESOURCES."""
BOOTSTRAP = "bootstrap"
"""Step key of a bootstrap request. If it fails, the cluster's desired state is dropped."""


class Engine:
    maintenance_mode: maintenance.Mode
    """`MaintenanceKeeper` sets it."""

    def __init__(
        self,
        store: Store,
        hosts: HostInventory,
        requests: RequestCollection,
        monitors: Clusters,
        stream: Stream,
        holds: Holds,
        guard: ChangeGuard,
        sources: Sources,
    ) -> None:
        self.hosts = hosts
        self.requests = requests
        self.monitors = monitors
        self.sources = sources
        self.cluster_of = monitors.get
        self.holds = holds
        self.guard = guard
        self.work = holds.work
        self.desired = DesiredState(store, hosts, holds)
        self.cluster, self.services = self.desired.cluster, self.desired.services
        self.annotate = self.desired.annotate
        self.snapshots = SnapshotBuilder(self.desired, requests, monitors)
        self._gate = AdmissionGate(self.reconciler, self.full_snapshot)
        self.admission = self._gate.admission
        self.before_pass = Listeners[[str]]()
        self.after_pass = Listeners[[str]]()
        self.before_change = Listeners[[ClusterSnapshot]]()
        """With the hosts and services as a caller wants them. It raises to refuse the call."""
        self.before_keeping_osd = Listeners[[OsdRemoval]]()
        """Likewise, with the removal that a caller wants to stop."""
        self.on_drop = Listeners[[str]]()
        """Before a cluster's desired state is dropped for good. May block."""
        self._store = store
        self._started = time.monotonic()
        self._reconcilers: dict[str, Reconciler] = {}
        self._stream = stream
        self._notifying: set[str] = set()
        self._notified = 0
        self.desired.on_save.append(lambda fsid: self.reconciler(fsid).retry_now())
        self.desired.on_item_change.append(self.notify)
        self.desired.on_removal_saved.append(
            lambda it: self.reconciler(it.fsid).safety_checks.safe.pop(it.osd_id, None)
        )
        self.desired.on_finish.append(self.wake)

    def register(self, hooks: Hooks) -> None:
        ListedWork(self.desired, self.waits, self._osd_map).register()
        self.work.on_change.append(lambda fsid: self.wake([fsid]))
        self.guard.interrupted = self._interrupted
        hooks.on_restore.append(self._load_disruptions)
        hooks.on_start.append(self.start)
        hooks.on_prune.append(self.hosts.prune)
        hooks.on_cluster_added.append(self._offer_endpoints)
        hooks.on_cluster_change.append(lambda fsid: self.wake([fsid]))
        hooks.subscribe("ceph/server", self.hosts.on_server)
        hooks.subscribe("ceph/host", self.hosts.take_report)
        self.hosts.on_change.append(self.wake)
        self.requests.on_end.append(self._on_end)
        self.requests.drivers[KIND] = partial(
            HostRunner, hosts=self.hosts, turns={}, check=self._gate.check_again
        )

    def _offer_endpoints(self, fsid: str) -> None:
        self.cluster_of(fsid).view.endpoints = lambda kind: endpoints_of(self.snapshot(fsid), kind)

    def _osd_map(self, fsid: str) -> OsdMap | None:
        try:
            return self.cluster_of(fsid).view.osd_map
        except CalamariError:
            return None

    def _interrupted(self, fsid: str) -> list[str]:
        names = (interrupted_by(request.plan) for request in self.requests.under_way(fsid))
        return [name for name in names if name]

    def _load_disruptions(self) -> None:
        for record in self._store.run(journal.ended_within, MEMORY_SECONDS):
            self.snapshots.disruptions.on_end(UserRequest(record))

    def start(self) -> None:
        for cluster in self.desired.clusters():
            self.reconciler(cluster.fsid).wake()

    def forget_cluster(self, fsid: str) -> None:
        """Drop its desired state. Its daemons keep running."""
        self.on_drop(fsid)
        if (reconciler := self._reconcilers.pop(fsid, None)) is not None:
            reconciler.stop()
        self.desired.drop(fsid)

    def reconciler(self, fsid: str) -> Reconciler:
        if fsid not in self._reconcilers:
            self._reconcilers[fsid] = Reconciler(
                fsid, self.snapshots, self._started, self.before_pass, self.after_pass, self.notify
            )
        return self._reconcilers[fsid]

    def snapshot(self, fsid: str) -> ClusterSnapshot:
        return self.reconciler(fsid).snapshot()

    def full_snapshot(self, fsid: str) -> ClusterSnapshot:
        """The snapshot with the cluster's unmanaged hosts, for lists."""
        return with_unmanaged(self.snapshot(fsid), self.hosts.servers)

    def waits(self, fsid: str) -> list[Wait]:
        """Return what the last pass was waiting for. It starts no reconciler."""
        return self._reconcilers[fsid].waits if fsid in self._reconcilers else []

    def stalls(self, fsid: str) -> dict[str, Stall | None]:
        """See `Waits.stalls`. A cluster without managed hosts has none."""
        return self.reconciler(fsid).waiting.stalls() if self.hosts.all(fsid) else {}

    def wake(self, fsids: Iterable[str]) -> None:
        for fsid in fsids:
            if fsid in self.desired:
                self.reconciler(fsid).wake()
                self.notify(fsid)

    def notify(self, fsid: str) -> None:
        """Publish, after a short delay, that RESOURCES may have changed."""
        if fsid not in self._notifying:
            self._notifying.add(fsid)
            gevent.spawn_later(NOTIFY_INTERVAL, self._notify, fsid)

    def _notify(self, fsid: str) -> None:
        self._notifying.discard(fsid)
        self._notified += 1
        data = {
            "map": "orchestrator",
            "version": self._notified,
            "resources": RESOURCES,
            "summary": {},
        }
        self._stream.publish("map", fsid, data)

    def _on_end(self, request: UserRequest) -> None:
        fsid = request.record.fsid
        self.snapshots.disruptions.on_end(request)
        if fsid not in self._reconcilers:
            return
        if request.plan.note.get("step") == BOOTSTRAP and request.state is not State.COMPLETE:
            gevent.spawn(self.forget_cluster, fsid)  # it was never bootstrapped
            return
        self.desired.on_end(request)
        self._reconcilers[fsid].on_end(request)
