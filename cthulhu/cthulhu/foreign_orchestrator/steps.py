"""The changes that cephadm makes for Calamari: what each needs, and when its effect is seen.

A step is stored in its request, so the tags and fields stay as they are. `host_steps`,
`osd_steps`, `spec_steps` and `upgrade_steps` have those on hosts, OSDs, specs and upgrades.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property
from typing import Any

import msgspec

from calamari_api.risks import Override

from ..availability import live_state
from ..availability.live_state import LiveState
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..errors import Conflict
from ..orchestrator.admission import GATEWAYS
from ..orchestrator.refusal import Objection
from ..orchestrator.reports import ACTIVE
from ..requests.kind import Done, Failed, Verdict, Waiting
from ..requests.user_request import UserRequest
from ..work.claims import Claims
from . import cephadm_checks, gateway_services, inventory, osd_progress
from .check import is_in_maps
from .inventory import Inventory
from .state import PAUSED, Daemon, State

KIND, NOTE = "foreign_orchestrator", "orch"
"""Of the request, and the key of the step in its plan's note."""
PATIENCE = 300.0
"""Seconds after which an effect that cephadm should have had at once counts as missing."""


@dataclass
class Observation:
    """One look at the cluster. Each property raises as `ClusterView.ask`."""

    monitor: ClusterMonitor
    state: State
    request: UserRequest
    old_scans: dict[str, datetime | None] = field(default_factory=dict)
    """For `new_scan`. The runner keeps it from one look to the next."""
    claims: Claims = field(default_factory=Claims)

    @cached_property
    def live(self) -> LiveState:
        return live_state.read(self.monitor.view, ())

    @property
    def before(self) -> Mapping[str, Any]:
        """What `Step.baseline` noted."""
        return dict(self.request.record.progress.get("before", {}))

    @property
    def is_overdue(self) -> bool:
        return self.request.age > PATIENCE

    def joined_at(self, daemon: Daemon) -> int | None:
        """None if it should be in a map and is not. Otherwise a number that is higher after each
        restart of a monitor or an OSD, and 0 for other daemons."""
        if daemon.type == "osd":
            osd = self.monitor.view.osd_map.osd_by_id.get(int(daemon.id))
            return osd.up_from if osd and osd.up else None
        if daemon.type in live_state.TYPES and not is_in_maps(self.live, daemon.name):
            return None
        return self.live.election_epoch if daemon.type == "mon" else 0

    def serves(self, daemon: Daemon) -> bool:
        return self.state.state_of(daemon) == "running" and self.joined_at(daemon) is not None

    def has_stopped(self, daemon: Daemon) -> bool:
        """cephadm lists all daemons of a host in maintenance as stopped, without looking."""
        if self.state.state_of(daemon) not in ("stopped", "error"):
            return False
        return daemon.type not in live_state.TYPES or self.joined_at(daemon) is None

    def new_scan(self, hosts: Sequence[str]) -> Inventory | None:
        """The disks of these hosts, from a scan that is newer than the first call; None until then."""
        view = self.monitor.view
        found = inventory.read(view, hosts)
        for host in hosts:
            self.old_scans.setdefault(host, found.scanned_at(host))
        old = [host for host in hosts if found.scanned_at(host) in (None, self.old_scans[host])]
        if old:
            inventory.read(view, old, refresh=True)
        return None if old else found

    def changed_osds(self) -> list[str]:
        """How the OSDs of the baseline differ from what they were."""
        self.monitor.refresh(SyncType.OSD_MAP)
        return osd_progress.differences(self.monitor.view.osd_map, self.before.get("osds", {}))

    def waiting(self, what: str, host: str = "") -> Waiting:
        there = self.state.host_by_name.get(host)
        why = "cephadm is paused" if self.state.paused else there and there.why_unavailable
        return Waiting(f"Waiting for {what}" + (f"; {why}" if why else ""))

    def waiting_for_removal(self, osds: Collection[int], otherwise: str, host: str) -> Waiting:
        """Return the wait for these OSDs to be empty, or for `otherwise` if they have no PGs."""
        status = self.waiting(osd_progress.awaited(self.monitor, osds) or otherwise, host).status
        drained = [it.osd_id for it in self.state.removals if it.osd_id in osds and not it.force]
        prospect = osd_progress.prospect(self.monitor, drained, self.claims)
        awaited = f"It is not safe to destroy {osd_progress.names_of(drained)}"
        return Waiting(prospect.status(status, awaited), needs_person=prospect.needs_person)


class Step(msgspec.Struct, kw_only=True):
    host: str = ""
    interrupts: list[str] = []
    """The daemons on which the admission check does not count until the request has ended."""
    force: bool = False
    """Only in requests that 2.5.0 or earlier has stored, where it accepts every risk."""
    accepted: list[str] = []
    """The caller's `accept_risks`."""
    monitor_change: int = 0
    """See `Effect.monitor_change`."""

    @property
    def override(self) -> Override:
        return Override(self.force, tuple(self.accepted))

    @property
    def rolls(self) -> bool:
        """It is part of a rolling restart or an upgrade, and waits for its turn instead of failing."""
        return False

    @property
    def removes(self) -> bool:
        """It changes the desired state, so the daemons of `interrupts` go for good."""
        return False

    @property
    def changes_monitors(self) -> bool:
        """Return whether cephadm will add or remove a monitor."""
        return False

    def stopping(self) -> Sequence[Sequence[str]]:
        """The groups of daemons that must be able to stop."""
        return [self.interrupts]

    def to_list(self, state: State) -> set[str]:
        """The hosts whose daemons cephadm has to list again right before the step. No map shows
        whether the other gateways of a service still run."""
        types = (*GATEWAYS, *gateway_services.DAEMON_TYPES)
        gateways = [daemon for daemon in _known(state, self.interrupts) if daemon.type in types]
        return {peer.host for gateway in gateways for peer in state.of(gateway.service)}

    def to_scan(self) -> list[str]:
        """The hosts whose disks cephadm has to scan again right before the step."""
        return []

    def to_watch(self) -> list[str]:
        """The hosts whose daemons cephadm has to keep listing, so that the effect is seen."""
        return []

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        """When it is asked for, and again right before it is sent. Raises Conflict, NotFound."""

    def require_disks(self, disks: Inventory) -> None:
        """In the same way, for the hosts of `to_scan`."""

    def objections(
        self, monitor: ClusterMonitor, state: State, disks: Inventory
    ) -> list[Objection]:
        """Its risks beyond those of the admission check. `disks` are of the hosts of `to_scan`."""
        return []

    def waived(self, state: State) -> set[str]:
        """Return the codes of cephadm's objections that nobody has to accept, because they are
        about dead daemons. cephadm still needs its flag for them."""
        return set()

    def baseline(self, observed: Observation) -> dict[str, Any]:
        """What the verdict has to know about the moment before the step."""
        return {}

    def is_replaced_by(self, other: Step) -> bool:
        """Return whether a later step on the same object may be sent while this one is watched."""
        return False

    def once_stored(self, observed: Observation) -> dict[str, Any]:
        """Return what later verdicts have to know of this look. It goes into the progress."""
        return {}

    def verdict(self, observed: Observation) -> Verdict:
        raise NotImplementedError

    def afterwards(self, monitor: ClusterMonitor) -> dict[str, Any]:
        """What later requests have to know about its end. It goes into the request's progress."""
        return {}


class DaemonAction(Step, tag="daemon", kw_only=True):
    """`ceph orch daemon` only schedules the action."""

    verb: str
    daemon: str
    service: str = ""
    """If given, its next daemon follows when this one is back."""

    @property
    def rolls(self) -> bool:
        return bool(self.service)

    def to_list(self, state: State) -> set[str]:
        return {self.host, *super().to_list(state)}

    def to_watch(self) -> list[str]:
        return [self.host]

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        if why := why_no_actions(state, state.daemon(self.daemon)):
            raise Conflict(why)

    def objections(
        self, monitor: ClusterMonitor, state: State, disks: Inventory
    ) -> list[Objection]:
        if self.rolls or self.verb not in ("stop", "restart") or self.waived(state):
            return []
        found = cephadm_checks.of_stop(state, [self.daemon])
        return cephadm_checks.if_checked(state, self.override, found)

    def waived(self, state: State) -> set[str]:
        is_checked = self.verb in ("stop", "restart")
        is_dead = cephadm_checks.is_dead(state, self.daemon)
        return set(cephadm_checks.WARNINGS) if is_checked and is_dead else set()

    def baseline(self, observed: Observation) -> dict[str, Any]:
        daemon = observed.state.daemon(self.daemon)
        return {"started": str(daemon.started), "joined": observed.joined_at(daemon) or -1}

    def verdict(self, observed: Observation) -> Verdict:
        daemon = observed.state.daemon_by_name.get(self.daemon)
        if daemon is None:
            return Failed(f"cephadm no longer has {self.daemon}")
        state = observed.state.state_of(daemon)
        error = f" ({daemon.error})" if daemon.error else ""
        waiting = observed.waiting(f"cephadm to {self.verb} {self.daemon}{error}", self.host)
        if self.verb == "stop":
            return Done() if observed.has_stopped(daemon) else waiting
        is_new = daemon.started is not None and str(daemon.started) != observed.before["started"]
        if state == "running" and (is_new or self.verb == "start"):
            joined = observed.joined_at(daemon)
            if joined is not None and (self.verb == "start" or joined > observed.before["joined"]):
                return Done()
            return Waiting(f"Waiting for {self.daemon} to join the cluster")
        if state == "error" and observed.is_overdue:
            return Failed(
                f"{self.daemon} has failed{error}: see `cephadm logs --name {self.daemon}`"
            )
        return waiting


class Switch(Step, tag="switch", kw_only=True):
    """A command of `orchestrator`, which has its effect as soon as cephadm has accepted it."""

    command: str

    def verdict(self, observed: Observation) -> Verdict:
        upgrade = observed.state.upgrade
        is_seen = {
            "pause": observed.state.paused,
            "resume": not observed.state.paused,
            "upgrade start": upgrade is not None,
            "upgrade pause": upgrade is not None and upgrade.is_paused,
            "upgrade resume": upgrade is not None and not upgrade.is_paused,
            "upgrade stop": upgrade is None,
        }[self.command]
        if is_seen:
            return Done()
        if not observed.request.results:
            return Waiting("Waiting for cephadm")
        if upgrade is None and self.command in ("upgrade start", "upgrade resume"):
            return Done("the upgrade has already ended or been stopped: check the versions")
        why = f": {upgrade.message}" if upgrade and upgrade.message else ""
        return Failed(f"cephadm has accepted `ceph orch {self.command}`, but shows no effect{why}")


def why_no_actions(state: State, daemon: Daemon) -> str:
    """Why cephadm would keep an action on this daemon for later; empty if it runs it at once."""
    host = state.host_by_name.get(daemon.host)
    if state.paused:
        return PAUSED
    if state.is_unmanaged(daemon):
        return (
            f"{daemon.service} is unmanaged, and cephadm does not start or stop the daemons of such"
            f" a service: run `ceph orch set-managed {daemon.service}`, or use systemctl on the host"
        )
    return host.why_unavailable if host else ""


def has_monitor(daemons: Iterable[str]) -> bool:
    return any(name.startswith("mon.") for name in daemons)


def running(state: State, daemons: Iterable[Daemon]) -> list[Daemon]:
    return [daemon for daemon in daemons if state.state_of(daemon) in ACTIVE]


def _known(state: State, names: Iterable[str]) -> list[Daemon]:
    return [state.daemon_by_name[name] for name in names if name in state.daemon_by_name]
