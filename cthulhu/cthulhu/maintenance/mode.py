"""MaintenanceMode: stores that a managed host enters or leaves maintenance. `mode_steps` does it."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace

from calamari_api.resources.work import Kind, State
from calamari_api.risks import NOTHING_ACCEPTED, OTHER_CLUSTER, Override, Risk

from ..orchestrator.actions.hosts import NotControllable, cannot_stop, risks_of_stopping
from ..orchestrator.actions.lookup import MANAGE, NotManaged
from ..orchestrator.engine import Engine
from ..orchestrator.listed_work import with_waits
from ..orchestrator.reports import ACTIVE, DaemonReport
from ..persistence.orchestrator import DesiredHost
from ..rados.holds.hold import why_contested
from ..requests.caller import Caller
from ..risk_check import require_accepted
from ..work.claims import HOST, Absence, Claim, Work, work_id
from ..work.objects import Objects
from ..work.register import Source
from . import mode_steps
from .mode_steps import accepted_key, force_key, override_for, user_key


@dataclass(frozen=True)
class MaintenanceMode:
    engine: Engine

    def register(self) -> None:
        mode_steps.register()
        self.engine.maintenance_mode = self
        source = Source(Kind.MAINTENANCE, self._list, self.engine.desired.fsids)
        self.engine.work.sources.append(source)

    def enter(self, host: DesiredHost, override: Override, caller: Caller) -> None:
        """Begin the maintenance of a host.

        Repeating it with further risks accepted stops the daemons that the admission check holds
        back. Raises NotManaged, NotControllable, and Conflict for risks that are not accepted.
        """
        engine = self.engine
        if host.maintenance and override == NOTHING_ACCEPTED:
            return
        for fsid in host.clusters if host.maintenance else ():
            earlier = override_for(engine.cluster(fsid), host.name)
            accepted = sorted({*earlier.accepted, *override.accepted})
            override = Override(earlier.force, tuple(accepted))
        _daemons_to_stop(engine, host)
        with risks_of_stopping(engine, host, override) as risks:
            daemons = _daemons_to_stop(engine, host)
            risks = [*_risks_to_other_clusters(engine, host), *risks]
            require_accepted(override, risks, beginning=cannot_stop(host))
            _store_override(engine, host, override)
            for fsid in {daemon.fsid for daemon in daemons}:
                engine.annotate(fsid, user_key(host.name), caller.user)
            # The last maintenance may not have started all of its daemons yet
            names = [[daemon.fsid, daemon.name] for daemon in daemons]
            host.stopped = [*host.stopped, *(name for name in names if name not in host.stopped)]
            host.maintenance = True
            engine.desired.save_host(host)

    def exit(self, host: DesiredHost) -> None:
        _store_override(self.engine, host, NOTHING_ACCEPTED)
        host.maintenance = False
        self.engine.desired.save_host(host)

    def _list(self, fsid: str) -> Iterator[Work]:
        for host in self.engine.hosts.all(fsid):
            stopped = mode_steps.stopped_on(host, fsid)
            if host.maintenance or stopped:
                yield self._work_of(fsid, host, stopped)

    def _work_of(self, fsid: str, host: DesiredHost, stopped: list[str]) -> Work:
        cluster = self.engine.cluster(fsid)
        identifier = work_id(Kind.MAINTENANCE, host.name)
        absence = Absence(host.name, stopped, override_for(cluster, host.name))
        work = Work(
            kind=Kind.MAINTENANCE,
            object=host.name,
            headline=f"Maintenance of {host.name}",
            status="It lasts until you end it" if host.maintenance else "Starting the daemons",
            user=cluster.annotations.get(user_key(host.name), ""),
            claims=[Claim(HOST, host.name), *self.engine.holds.claims_of(fsid, identifier)],
            acts_on=Objects.of(hosts=[host.name] if host.maintenance else [], daemons=stopped),
            absence=absence if host.maintenance else None,
        )
        if why := why_contested(self.engine.holds.of(fsid, identifier)):
            return replace(work, state=State.NEEDS_PERSON, status=why, progress=())
        return with_waits(work, self.engine.waits(fsid), [host.name])


def _daemons_to_stop(engine: Engine, host: DesiredHost) -> list[DaemonReport]:
    """Return what runs on the host. It is about to be switched off, so nothing may be left out."""
    report = engine.hosts.report(host.minion_id)
    if report is None or not report.manage:
        raise NotManaged(f"{host.fqdn}: {MANAGE}")
    active = [daemon for daemon in report.daemons if daemon.state in ACTIVE]
    daemons = [daemon for daemon in active if daemon.fsid in host.clusters]
    if names := [daemon.name for daemon in daemons if not daemon.controllable]:
        raise NotControllable(
            f"Calamari cannot stop {', '.join(names)} on {host.name}: it controls its own daemons"
            " and those in the units of Ceph's packages, not those in containers or started by"
            " hand. Use what runs them, such as cephadm's `ceph orch host maintenance enter`"
        )
    return daemons


def _risks_to_other_clusters(engine: Engine, host: DesiredHost) -> list[Risk]:
    report = engine.hosts.report(host.minion_id)
    others: dict[str, list[str]] = {}
    for daemon in report.daemons if report else ():
        if daemon.state in ACTIVE and daemon.fsid not in host.clusters:
            others.setdefault(daemon.fsid, []).append(daemon.name)
    return [
        Risk.of(
            OTHER_CLUSTER,
            f"{', '.join(names)} of cluster {fsid} would keep running, without noout: add"
            f" {host.name} to that cluster first",
            [f"{name} of {fsid}" for name in names],
        )
        for fsid, names in others.items()
    ]


def _store_override(engine: Engine, host: DesiredHost, override: Override) -> None:
    accepted = json.dumps(override.accepted) if override.accepted else None
    for fsid in host.clusters:
        engine.annotate(fsid, force_key(host.name), "yes" if override.force else None)
        engine.annotate(fsid, accepted_key(host.name), accepted)
