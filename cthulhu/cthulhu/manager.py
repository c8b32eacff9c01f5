"""Manager: the core with all features attached. Only entry points import it."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from .availability.guard import ChangeGuard
from .checkup.checkups import Checkups
from .cluster.sync_objects import SyncType
from .config import Config
from .connections.keeper import ConnectionKeeper
from .core import Core
from .declared.registry import Registry
from .fleet.labels import Labels
from .fleet.overview import Fleet
from .foreign_orchestrator.clusters import ForeignClusters
from .foreign_orchestrator.listed_work import CephadmWork
from .foreign_orchestrator.watch import CephadmWatch
from .history.history import History
from .incidents import repairs
from .incidents.incidents import Incidents
from .maintenance.keeper import MaintenanceKeeper
from .mgr.modules import Modules
from .monitoring.alerts.contact import without_contact
from .monitoring.alerts.measures import (
    DIVERGED,
    FINDING,
    MIRROR_OVERDUE,
    NEVER,
    OF_POOL_QUOTAS,
    READINESS,
    RESERVATION_OVERDUE,
    STALLED,
    UNCOPIED,
    UNSAFE,
    UNSAFE_GRANTS,
    WITHOUT_CONTACT,
    QuotaMeasure,
    Sampled,
)
from .monitoring.alerts.watch import AlertWatch
from .monitoring.archiving.housekeeper import Housekeeper
from .monitoring.health import muting
from .monitoring.health.rank_errors import RankErrorWatch
from .monitoring.notifications.notifier import Notifier
from .monitoring.notifications.silences import Silences
from .monitoring.plugins.monitor import PluginMonitor
from .movement.movements import Movements
from .movement.surveys import Surveys
from .orchestrator.engine import Engine
from .orchestrator.hosts import HostInventory
from .orchestrator.package_versions import Sources
from .orchestrator.stops import Stops
from .persistence.store import Store
from .problems.full_watch import FullWatch
from .problems.lost_site import plan_advice
from .problems.schedules import schedule_signs
from .problems.server import ServerWatch
from .problems.unclean_watch import UncleanWatch
from .problems.watch import ProblemWatch
from .provisioning.agents import AgentKeeper
from .provisioning.diamond import DiamondKeeper
from .provisioning.metric_senders import MetricSenders
from .rados.holds.keeper import Holds
from .rados.pools import kinds as pool_kinds
from .recovery.keeper import RecoveryKeeper
from .report.activities import Activities
from .report.assessment import Assessments
from .report.mailing import ReportMailer
from .report.reports import Reports
from .standby.lease import Lease
from .standby.servers import ManagementServers
from .storage.cephfs import kinds as cephfs_kinds
from .storage.cephfs.schedule_watch import ScheduleWatch
from .storage.nfs import kinds as nfs_kinds
from .storage.rbd import kinds as rbd_kinds
from .storage.rbd import mirror_gate
from .storage.rbd.mirror_verdicts import CONFLICTS, STOPPED
from .storage.rbd.mirror_watch import MirrorWatch
from .storage.rbd.schedules import Schedules
from .storage.s3 import kinds as s3_kinds
from .storage.s3.large_indexes import LargeIndexWatch
from .storage.subvolumes import kinds as subvolume_kinds
from .storage.usage import owners
from .storage.usage.load.watch import LoadWatch
from .storage.usage.quotas import Quotas
from .storage.used_by import finders, pool_access
from .work.stalls import Stalls


class Manager(Core):
    """One per process; ServiceResources work with its attributes. `resources` is by name."""

    def __init__(
        self,
        config: Config,
        resources: Mapping[str, Any],
        lease: Lease | None = None,
        store: Store | None = None,
    ) -> None:
        def resources_of(kind: SyncType) -> list[str]:
            return [it.name for it in resources.values() if kind in (*it.maps, *it.also_follows)]

        super().__init__(config, resources_of, store)
        store, eventer, servers, requests = self.store, self.eventer, self.servers, self.requests
        self.resources = resources
        self.management_servers = ManagementServers(config, store, eventer, self.gateway, lease)
        self.connections = ConnectionKeeper(
            config, store, self.stream, eventer, self.gateway, self.cluster_table, requests
        )
        self.silences = Silences(store, eventer)
        self.notifier = Notifier(store, self.silences)
        self.load = LoadWatch()
        self.quotas = Quotas(store, self.clusters)
        self.mirrors = MirrorWatch(store, self.clusters)
        self.alerts = AlertWatch(config, store, eventer, servers, self.clusters, self._sampled)
        self.housekeeper = Housekeeper(config, eventer, servers, self.clusters)
        self.agents = AgentKeeper(self.jobs, eventer, server_of=servers.of_minion)
        self.plugins = PluginMonitor(config.plugin_path, self.jobs, servers.agents_in_contact)
        self.holds = Holds(store, eventer, requests, self.cluster, self.work)
        self.guard = ChangeGuard(self.work, requests)
        self.stalls = Stalls(self.work)
        self.hosts = HostInventory(store, servers, self.jobs, self.gateway)
        self.diamond = DiamondKeeper(config, self.jobs, eventer, self.hosts, self.agents)
        self.diamond.servers = lambda: self.management_servers.addresses
        self.hooks.on_tick.append(
            lambda: self.connections.minion.send_points_to(self.management_servers.addresses)
        )
        self.sources = Sources(self.jobs)
        self.orchestrator = Engine(
            store,
            self.hosts,
            requests,
            self.cluster_table,
            self.stream,
            self.holds,
            self.guard,
            self.sources,
        )
        self.foreign = ForeignClusters(store, self.orchestrator)
        self.maintenance = MaintenanceKeeper(store, eventer, self.foreign)
        self.maintenance.after_pass.append(lambda fsid: self._evaluate_now(fsid, UNSAFE_GRANTS))
        self.stops = Stops(store, self.hosts, requests)
        self.modules = Modules(config, store, eventer, self.orchestrator)
        self.declared = Registry(store, eventer, self.orchestrator)
        self.rbd_schedules = Schedules(store, eventer, requests, self.guard, self.cluster)
        self.movements = Movements(
            config,
            store,
            eventer,
            requests,
            self.cluster,
            self.holds,
            self.guard,
            # Through the resource, which knows the cluster's orchestrator
            lambda *call: resources["osd_removal"].create(self, *call),
            lambda fsid: {row.osd for row in resources["osd_removal"].list(self, fsid, {})},
        )
        self.surveys = Surveys(config, self.clusters, self.movements.ledger_of)
        self.checkups = Checkups(config, store, self.clusters, self._intended_flags, self.work.of)
        self.guard.rules += [self.checkups.risks_of, pool_access.risks_of, repairs.risks_of]
        self.history = History(store, self.cluster)
        self.incidents = Incidents(
            config, store, eventer, self.cluster_table, self.hosts, self.work
        )
        self.recovery = RecoveryKeeper(store, eventer, self.foreign, servers)
        self.recovery.after_judging.append(lambda fsid: self._evaluate_now(fsid, READINESS))
        self.mirrors.after_round.append(lambda fsid: self._evaluate_now(fsid, DIVERGED))
        self.quotas.after_pool_round.append(lambda fsid: self._evaluate_now(fsid, *OF_POOL_QUOTAS))
        self.labels = Labels(store)
        fs_schedules = ScheduleWatch(eventer, self.clusters)
        self.problems = ProblemWatch(
            self.cluster_table,
            self.gateway,
            eventer,
            self.work,
            ServerWatch(config, store, self.gateway, self.notifier),
            self.notifier,
            self.alerts,
            self.incidents,
            self.labels.of,
            [partial(schedule_signs, self.rbd_schedules, fs_schedules)],
            partial(plan_advice, self.recovery),
        )
        self.fleet = Fleet(
            self.labels,
            self.connections,
            self.alerts,
            self.checkups,
            self.incidents,
            self.surveys,
            self.work,
            self.recovery,
            self.problems,
            self.silences,
        )
        self.reports = Reports(
            store,
            self.cluster_table,
            Activities(store, self.incidents, self.work, self.recovery),
            Assessments(store, self.checkups, config.whisper_path),
        )
        self.report_mailer = ReportMailer(self.reports, self.notifier, eventer, self.labels.of)
        pool_kinds.register(requests, self.work.claims)
        for kinds in (rbd_kinds, cephfs_kinds, subvolume_kinds, nfs_kinds, s3_kinds):
            kinds.register(requests)
        muting.register(requests)
        mirror_gate.register(requests)
        finders.register()
        owners.register()
        CephadmWork(self.foreign).register()
        UncleanWatch(self.cluster_table).register(self.hooks)
        FullWatch(self.cluster_table, self.holds, config.whisper_path).register(self.hooks)
        CephadmWatch(self.foreign).register(self.hooks)
        RankErrorWatch(self.clusters).register(self.hooks)
        LargeIndexWatch(self.clusters).register(self.hooks)
        MetricSenders(config, servers, self.key_watch, self.diamond.servers).register(self.hooks)
        # A feature comes after those that it depends on
        for feature in (
            self.connections,
            *(self.notifier, self.alerts, self.housekeeper, self.agents, self.plugins, self.holds),
            *(self.orchestrator, self.stops, self.modules, self.declared, self.diamond),
            *(self.rbd_schedules, self.mirrors, self.load, self.quotas, self.management_servers),
            *(fs_schedules, self.movements, self.surveys),
            *(self.checkups, self.history, self.incidents),
            *(self.maintenance, self.recovery, self.labels, self.problems),
            *(self.reports, self.report_mailer),
        ):
            feature.register(self.hooks)

    def _evaluate_now(self, fsid: str, *measures: QuotaMeasure) -> None:
        for cluster in self.clusters():
            for measure in measures if cluster.fsid == fsid else ():
                self.alerts.evaluate_now(cluster, measure)

    def _intended_flags(self, fsid: str) -> list[str]:
        return [
            flag.id
            for flag, hold in self.holds.flags(fsid).items()
            if hold.owner and (hold.owner.reason or hold.owner.expires_at)
        ]

    def _sampled(self, fsid: str, measure: QuotaMeasure) -> Sampled | None:
        if measure == FINDING:
            return self.checkups.sampled(self.cluster(fsid))
        if measure == WITHOUT_CONTACT:
            return without_contact(self.cluster(fsid))
        if measure == RESERVATION_OVERDUE:
            return self.maintenance.overdue(fsid)
        if measure == UNSAFE_GRANTS:
            return self.maintenance.unsafe(fsid)
        if measure == READINESS:
            return self.recovery.sampled(fsid)
        if measure in (DIVERGED, UNCOPIED):
            return self.mirrors.troubled(fsid, CONFLICTS if measure == DIVERGED else STOPPED)
        if measure == UNSAFE:
            days, when, why, gap = self.surveys.days_until_unsafe(self.cluster(fsid).view)
            values = {fsid: NEVER if days is None else days} if when else {}
            times = {fsid: when} if when else {}
            return Sampled([fsid], values, times, reasons={fsid: why}, gap=gap or None)
        if measure not in (STALLED, MIRROR_OVERDUE):
            return self.quotas.values(fsid, measure)
        late = (
            {**self.orchestrator.stalls(fsid), **self.stalls.of(fsid)}
            if measure == STALLED
            else self.mirrors.delays(fsid)
        )
        if late is None:
            return None
        minutes = {about: it.minutes for about, it in late.items() if it}
        reasons = {about: it.why for about, it in late.items() if it}
        return Sampled(list(late), minutes, {}, reasons=reasons)
