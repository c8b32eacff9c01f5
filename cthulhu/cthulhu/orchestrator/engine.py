"""The desired state of all clusters, and a Reconciler for each.

REST, `ceph orch` and declared clusters all write it here, and so cause the same requests.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from functools import partial
from typing import Any

import gevent

from ..aliases import ON_SUCCESS
from ..base.hooks import Hooks, Listeners
from ..cluster.clusters import Clusters
from ..cluster.monitor import ClusterMonitor
from ..cluster.quorum import quorum_of
from ..cluster.sync_objects import SyncType
from ..errors import CalamariError, NotFound
from ..events.stream import Stream
from ..persistence import orchestrator as table
from ..persistence import requests as journal
from ..persistence.orchestrator import (
    DaemonAction,
    DesiredCluster,
    DesiredHost,
    DesiredService,
    OsdRemoval,
)
from ..persistence.store import Store
from ..rados.flags.keeper import FlagKeeper
from ..rados.flags.scopes import ScopedFlag
from ..requests.caller import Caller
from ..requests.collection import RequestCollection
from ..requests.user_request import State, UserRequest
from .admission import Admission, Refusal
from .disruptions import GRACE, Disruptions, interrupted_by
from .endpoints import endpoints_of
from .host_runner import KIND, HostRunner
from .hosts import HostInventory
from .package_versions import Sources
from .reconciler import Reconciler
from .safety_checks import Reading
from .snapshot import AppliedSpec, ClusterSnapshot, HostState, MonState
from .specs import ServiceSpec
from .steps.maintenance import REASON
from .steps.step import UPGRADE
from .unmanaged_hosts import with_unmanaged
from .versions import numbers
from .waits import Stall

log = logging.getLogger(__name__)

RESOURCES = ["cluster_spec", "daemon", "disk", "host", "orchestrator", "osd_removal", "service"]
NOTIFY_INTERVAL = 1.0
"""Seconds between two change notifications for RESOURCES."""
BOOTSTRAP = "bootstrap"
"""Step key of a bootstrap request. If it fails, the cluster's desired state is dropped."""


class Engine:
    """Desired state is saved before a call returns."""

    def __init__(
        self,
        store: Store,
        hosts: HostInventory,
        requests: RequestCollection,
        monitors: Clusters,
        stream: Stream,
        flags: FlagKeeper,
        sources: Sources,
    ) -> None:
        self.started = time.monotonic()
        self.hosts = hosts
        self.requests = requests
        self.monitors = monitors
        self.sources = sources
        self.cluster_of = monitors.get
        self.contributed: dict[str, Callable[[DesiredCluster], Any]] = {}
        """Fields of ClusterSnapshot that other features supply."""
        self.before_pass = Listeners[[str]]()
        self.after_pass = Listeners[[str]]()
        self.on_drop = Listeners[[str]]()
        """Before a cluster's desired state is dropped for good. May block."""
        self._store = store
        self._clusters: dict[str, DesiredCluster] = {}
        self._services: dict[tuple[str, str], AppliedSpec] = {}
        self._removals: dict[tuple[str, int], OsdRemoval] = {}
        self._reconcilers: dict[str, Reconciler] = {}
        self._stream = stream
        self._flags = flags
        self._disruptions = Disruptions()
        self._notifying: set[str] = set()
        self._notified = 0

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.extend([self.hosts.restore, self.restore])
        hooks.on_start.append(self.start)
        hooks.on_cluster_added.append(self._offer_endpoints)
        hooks.on_cluster_change.append(lambda fsid: self.wake([fsid]))
        hooks.subscribe("ceph/server", self.hosts.on_server)
        hooks.subscribe("ceph/host", self.hosts.take_report)
        self.hosts.on_change.append(self.wake)
        self.requests.on_end.append(self._on_end)
        self.requests.drivers[KIND] = partial(
            HostRunner, hosts=self.hosts, turns={}, check=self._check_again
        )

    def _offer_endpoints(self, fsid: str) -> None:
        self.cluster_of(fsid).view.endpoints = lambda kind: endpoints_of(self.snapshot(fsid), kind)

    def restore(self) -> None:
        """Load the desired state. The reconcilers begin with `start`."""
        for cluster in self._store.run(table.load, DesiredCluster):
            self._clusters[cluster.fsid] = cluster
        for service in self._store.run(table.load, DesiredService):
            try:
                self._services[service.fsid, service.name] = _read(service)
            except CalamariError as error:
                log.error("The service %s cannot be read: %s", service.name, error)
        for removal in self._store.run(table.load, OsdRemoval):
            self._removals[removal.fsid, removal.osd_id] = removal
        for record in self._store.run(journal.ended_within, GRACE, KIND):
            self._disruptions.on_end(UserRequest(record))

    def start(self) -> None:
        for fsid in self._clusters:
            self.reconciler(fsid).wake()

    # Desired state

    def clusters(self) -> list[DesiredCluster]:
        return [self._clusters[fsid] for fsid in sorted(self._clusters)]

    def cluster(self, fsid: str) -> DesiredCluster:
        """Empty for an unknown cluster."""
        return self._clusters.get(fsid) or DesiredCluster(fsid)

    def save_cluster(self, cluster: DesiredCluster) -> None:
        self._store.run(table.save, cluster)
        self._clusters[cluster.fsid] = cluster
        self.reconciler(cluster.fsid).retry_now()

    def annotate(self, fsid: str, name: str, value: str | None) -> None:
        """Saved in the background, but before any later request."""
        self.cluster(fsid).annotate(name, value)
        self._store.later(table.save, self.cluster(fsid))

    def services(self, fsid: str) -> list[AppliedSpec]:
        return [applied for key, applied in sorted(self._services.items()) if key[0] == fsid]

    def service(self, fsid: str, name: str) -> AppliedSpec:
        """Raises NotFound."""
        try:
            return self._services[fsid, name]
        except KeyError:
            raise NotFound.of("service", name) from None

    def save_service(self, service: DesiredService) -> AppliedSpec:
        """Raises SpecInvalid."""
        applied = _read(service)
        self._store.run(table.save, service)
        self._services[service.fsid, service.name] = applied
        self._change(service.fsid)
        return applied

    def save_together(self, rows: list[DesiredHost | DesiredService]) -> None:
        """Only to the database, in one transaction: a crash while each is then saved loses none."""
        self._store.run(table.save_all, rows)

    def removals(self, fsid: str) -> list[OsdRemoval]:
        return [removal for key, removal in sorted(self._removals.items()) if key[0] == fsid]

    def removal(self, fsid: str, osd_id: int) -> OsdRemoval:
        """Raises NotFound."""
        try:
            return self._removals[fsid, osd_id]
        except KeyError:
            raise NotFound.of("osd_removal", osd_id) from None

    def save_removal(self, removal: OsdRemoval) -> None:
        self._store.run(table.save, removal)
        self._removals[removal.fsid, removal.osd_id] = removal
        self.reconciler(removal.fsid).safety_checks.safe.pop(removal.osd_id, None)
        self._change(removal.fsid)

    def drop_removal(self, removal: OsdRemoval) -> None:
        self._store.run(table.drop, removal)
        self._removals.pop((removal.fsid, removal.osd_id), None)
        self._change(removal.fsid)

    def save_host(self, host: DesiredHost) -> None:
        for fsid in host.clusters:
            if fsid not in self._clusters:
                self.save_cluster(DesiredCluster(fsid))
        self.hosts.save(host)
        for fsid in host.clusters:
            self.reconciler(fsid).retry_now()

    def finish(
        self, fsid: str, item: DesiredService | DesiredHost | OsdRemoval | list[DaemonAction] | str
    ) -> None:
        """Drop an item for which nothing is left to do in this cluster."""
        if isinstance(item, DesiredService):
            self._store.run(table.drop, item)
            self._services.pop((item.fsid, item.name), None)
        elif isinstance(item, OsdRemoval):
            self.drop_removal(item)
        elif not isinstance(item, DesiredHost):
            cluster = self.cluster(fsid)
            if item == UPGRADE:
                cluster.upgrade = None
            elif isinstance(item, str):
                cluster.annotate(item, None)
            else:
                cluster.daemon_actions = [it for it in cluster.daemon_actions if it not in item]
            self._store.run(table.save, cluster)
            self.wake([fsid])
        else:
            item.stopped = [daemon for daemon in item.stopped if daemon[0] != fsid]
            if item.deleting:
                item.clusters = [cluster for cluster in item.clusters if cluster != fsid]
            if item.deleting and not item.clusters:
                self.hosts.drop(item)
            else:
                self.hosts.save(item)

    def set_flag(self, fsid: str, place: ScopedFlag, value: bool, caller: Caller) -> None:
        if value:
            self._flags.set(fsid, place, REASON, None, caller)
        else:
            self._flags.unset(fsid, place, caller)

    def keep_mon_number(self, fsid: str, number: int) -> None:
        """Reserve the monitor's name, whether or not its deployment succeeds."""
        cluster = self.cluster(fsid)
        cluster.mons_made = max(cluster.mons_made, number + 1)
        self._store.run(table.save, cluster)
        self._clusters[fsid] = cluster

    def forget_cluster(self, fsid: str) -> None:
        """Drop its desired state. Its daemons keep running."""
        self.on_drop(fsid)
        if (reconciler := self._reconcilers.pop(fsid, None)) is not None:
            reconciler.stop()
        for applied in self.services(fsid):
            self._store.run(table.drop, applied.service)
            del self._services[fsid, applied.name]
        for removal in self.removals(fsid):
            self._store.run(table.drop, removal)
            del self._removals[fsid, removal.osd_id]
        self._flags.forget_cluster(fsid)
        if (cluster := self._clusters.pop(fsid, None)) is not None:
            self._store.run(table.drop, cluster)
        for host in self.hosts.all(fsid):
            host.clusters.remove(fsid)
            self.finish(fsid, host)

    # Reconcilers

    def reconciler(self, fsid: str) -> Reconciler:
        if fsid not in self._reconcilers:
            self._reconcilers[fsid] = Reconciler(fsid, self)
        return self._reconcilers[fsid]

    def stalls(self, fsid: str) -> dict[str, Stall | None]:
        """See `Waits.stalls`. A cluster without managed hosts has none."""
        return self.reconciler(fsid).waiting.stalls() if self.hosts.all(fsid) else {}

    def wake(self, fsids: Iterable[str]) -> None:
        for fsid in fsids:
            if fsid in self._clusters:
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

    def _change(self, fsid: str) -> None:
        if fsid not in self._clusters:
            self.save_cluster(DesiredCluster(fsid))
        self.reconciler(fsid).retry_now()
        self.notify(fsid)

    def _on_end(self, request: UserRequest) -> None:
        fsid = request.record.fsid
        self._disruptions.on_end(request)
        if fsid not in self._reconcilers:
            return
        if request.plan.note.get("step") == BOOTSTRAP and request.state is not State.COMPLETE:
            gevent.spawn(self.forget_cluster, fsid)  # it was never bootstrapped
            return
        if request.state is State.COMPLETE and ON_SUCCESS in request.plan.note:
            self.annotate(fsid, *request.plan.note[ON_SUCCESS])
        upgrade = self.cluster(fsid).upgrade
        if upgrade and request.state is not State.COMPLETE and request.plan.about[1:] == [UPGRADE]:
            why = request.record.error_message or request.record.status
            upgrade["paused"] = f"{request.plan.headline}: {why}"
            self._store.later(table.save, self.cluster(fsid))
        self._reconcilers[fsid].on_end(request)

    # The admission check

    @contextmanager
    def admission(
        self, daemons: Mapping[str, Iterable[str]], force: bool = False
    ) -> Iterator[dict[str, Admission]]:
        """By fsid: the check, ready to judge the daemons of these names. No other step is admitted
        until the block ends, by which time what it has admitted must be stored."""
        reconcilers = {fsid: self.reconciler(fsid) for fsid in sorted(daemons)}
        readings = dict.fromkeys(reconcilers, Reading())
        for fsid, reconciler in () if force else reconcilers.items():
            if queried := Admission(self.full_snapshot(fsid)).to_query(daemons[fsid]):
                readings[fsid] = reconciler.safety_checks.read(queried)
        with ExitStack() as locks:
            for reconciler in reconcilers.values():
                locks.enter_context(reconciler.passing)
            yield {
                fsid: Admission(reading.into(self.full_snapshot(fsid)))
                for fsid, reading in readings.items()
            }

    def _check_again(self, request: UserRequest) -> Refusal | None:
        fsid = request.record.fsid or ""
        with self.admission({fsid: [interrupted_by(request.plan) or ""]}) as checks:
            return checks[fsid].refusal_of(request.plan)

    # Snapshots

    def snapshot(self, fsid: str) -> ClusterSnapshot:
        reconciler = self.reconciler(fsid)
        hosts = {host.name: self.host_state(host) for host in self.hosts.all(fsid)}
        mons = [(h.name, d) for h in hosts.values() for d in h.daemons(fsid) if d.type == "mon"]
        under_way = self.requests.under_way(fsid)
        time_now = time.monotonic()
        facts: dict[str, Any] = {"name": "ceph"}
        try:
            cluster = self.cluster_of(fsid)
        except NotFound:
            pass  # it is being bootstrapped
        else:
            facts = {
                "name": cluster.name,
                "current": not cluster.stale,
                "mons": _mons(cluster, {d.id: host for host, d in mons}, reconciler.out_since),
            }
            for kind in (SyncType.OSD_MAP, SyncType.MDS_MAP, SyncType.HEALTH, SyncType.PG_SUMMARY):
                if held := cluster.view.sync_objects.peek(kind):
                    facts[kind.value] = held.data
        facts |= {name: source(self.cluster(fsid)) for name, source in self.contributed.items()}
        policy = self.cluster(fsid).policy
        facts["name"] = policy.get("name", facts["name"])
        facts["peers"] = {
            peer: host.desired.minion_id
            for peer in {each["fsid"] for each in policy.get("mirroring", ())}
            for host in map(self.host_state, self.hosts.all(peer))
            if host.online and host.has_access(peer)
        }
        return ClusterSnapshot(
            fsid=fsid,
            cluster=self.cluster(fsid),
            hosts=hosts,
            services=self.services(fsid),
            removals=self.removals(fsid),
            version=min((d.version for _, d in mons if d.version), key=numbers, default=None),
            safe=reconciler.safety_checks.safe,
            disrupted=self._disruptions.of(fsid, under_way),
            failures={
                key: failure.why
                for key, failure in reconciler.failures.items()
                if failure.until > time_now
            },
            in_progress={
                str(request.plan.note.get("step") or " ".join(request.plan.about)): str(
                    request.plan.note.get("host") or ""
                )
                for request in under_way
            },
            done=frozenset(reconciler.done),
            **facts,
        )

    def full_snapshot(self, fsid: str) -> ClusterSnapshot:
        """With the cluster's unmanaged hosts, for lists."""
        return with_unmanaged(self.snapshot(fsid), self.hosts.servers)

    def host_state(self, host: DesiredHost) -> HostState:
        online = self.hosts.is_in_contact(host.minion_id) and self.hosts.is_current(host.minion_id)
        return HostState(host, self.hosts.report(host.minion_id), online)


def _read(service: DesiredService) -> AppliedSpec:
    """Raises SpecInvalid."""
    return AppliedSpec(service, ServiceSpec.from_json(service.spec))


def _mons(
    cluster: ClusterMonitor, placed_on: dict[str, str], out_since: dict[str, float]
) -> list[MonState]:
    view = cluster.view
    held = view.sync_objects.peek(SyncType.MON_MAP)
    if held is None:
        return []
    status = view.sync_objects.peek(SyncType.MON_STATUS)
    own = view.servers.mon_statuses(view.fsid)
    quorum = quorum_of(held.data, status.data if status else None, own)
    time_now = time.monotonic()
    for mon in held.data.mons:
        if mon.name in quorum.members or not quorum.members or cluster.stale:
            out_since.pop(mon.name, None)
        else:
            out_since.setdefault(mon.name, time_now)
    return [
        MonState(
            mon.name,
            mon.name in quorum.members,
            mon.addresses,
            placed_on.get(mon.name),
            time_now - out_since.get(mon.name, time_now),
        )
        for mon in sorted(held.data.mons, key=lambda mon: mon.rank)
    ]
