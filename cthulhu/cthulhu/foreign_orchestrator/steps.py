"""The changes that cephadm makes for Calamari: what each needs, and when its effect is seen.

A step is stored in its request, so the tags and fields stay as they are.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

import msgspec

from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..errors import Conflict
from ..orchestrator import live_state
from ..orchestrator.actions.disks import id_of
from ..orchestrator.admission import GATEWAYS
from ..orchestrator.live_state import LiveState
from ..orchestrator.reports import ACTIVE
from ..requests.kind import Done, Failed, Verdict, Waiting
from ..requests.user_request import UserRequest
from . import inventory
from .check import is_in_maps
from .inventory import Inventory
from .state import Daemon, State, named

KIND, NOTE = "foreign_orchestrator", "orch"
"""Of the request, and the key of the step in its plan's note."""
PATIENCE = 300.0
"""Seconds after which an effect that cephadm should have had at once counts as missing."""
PAUSED = "cephadm is paused, and would do this whenever it is resumed: resume it first"


@dataclass
class Observation:
    """One look at the cluster. Each property raises as `ClusterView.ask`."""

    monitor: ClusterMonitor
    state: State
    request: UserRequest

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
        is_shown = daemon.type == "osd" and self.joined_at(daemon) is not None
        return self.state.state_of(daemon) in ("stopped", "error") and not is_shown

    def waiting(self, what: str, host: str = "") -> Waiting:
        there = self.state.host_by_name.get(host)
        why = "cephadm is paused" if self.state.paused else there and there.why_unavailable
        return Waiting(f"Waiting for {what}" + (f"; {why}" if why else ""))


class Step(msgspec.Struct, kw_only=True):
    host: str = ""
    interrupts: list[str] = []
    """The daemons on which the admission check does not count until the request has ended."""
    force: bool = False
    """It need not pass the admission check."""

    @property
    def rolls(self) -> bool:
        """It is part of a rolling restart, and waits for its turn instead of failing."""
        return False

    def stopping(self) -> Sequence[Sequence[str]]:
        """The groups of daemons that must be able to stop."""
        return [self.interrupts]

    def to_list(self, state: State) -> set[str]:
        """The hosts whose daemons cephadm has to list again right before the step. No map shows
        whether the other gateways of a service still run."""
        gateways = [it for it in _known(state, self.interrupts) if it.type in GATEWAYS]
        return {peer.host for it in gateways for peer in state.of(it.service)}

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

    def baseline(self, observed: Observation) -> dict[str, Any]:
        """What the verdict has to know about the moment before the step."""
        return {}

    def verdict(self, observed: Observation) -> Verdict:
        raise NotImplementedError

    def _require_work(self, state: State) -> None:
        """cephadm would keep the step, and run it at a time when it has not been checked."""
        if why := PAUSED if state.paused else state.host(self.host).why_unavailable:
            raise Conflict(why)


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

    def baseline(self, observed: Observation) -> dict[str, Any]:
        daemon = observed.state.daemon(self.daemon)
        return {"started": str(daemon.started), "joined": observed.joined_at(daemon) or -1}

    def verdict(self, observed: Observation) -> Verdict:
        daemon = observed.state.daemon_by_name.get(self.daemon)
        if daemon is None:
            return Failed(f"cephadm no longer has {self.daemon}")
        state, error = observed.state.state_of(daemon), f" ({daemon.error})" * bool(daemon.error)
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


class EnterMaintenance(Step, tag="enter_maintenance"):
    def require(self, monitor: ClusterMonitor, state: State) -> None:
        if why := state.host(self.host).why_unavailable:
            raise Conflict(why)
        _require_no_others(state, self.host, self.interrupts)

    def verdict(self, observed: Observation) -> Verdict:
        host = observed.state.host_by_name.get(self.host)
        if host is None or not host.maintenance:
            if observed.request.results:
                return Failed(f"{self.host} has been taken out of maintenance")
            return Waiting(f"Waiting for cephadm to stop the daemons of {self.host}")
        left = [it.name for it in observed.state.on(self.host) if not observed.has_stopped(it)]
        return Waiting(f"Waiting for {named(left)} to be marked down") if left else Done()


class ExitMaintenance(Step, tag="exit_maintenance"):
    def to_watch(self) -> list[str]:
        return [self.host]

    def baseline(self, observed: Observation) -> dict[str, Any]:
        return {"listed": str(observed.state.listed_at(self.host))}

    def verdict(self, observed: Observation) -> Verdict:
        state = observed.state
        host = state.host_by_name.get(self.host)
        if host is None or host.why_unavailable:
            if observed.request.results:
                return Failed(host.why_unavailable if host else f"{self.host} has been removed")
            return Waiting(f"Waiting for cephadm to start the daemons of {self.host}")
        # Until then cephadm shows the states from before the maintenance
        is_listed = str(state.listed_at(self.host)) != observed.before["listed"]
        left = [it.name for it in state.on(self.host) if not (is_listed and observed.serves(it))]
        if left and not observed.is_overdue:
            return Waiting(f"Waiting for {named(left)} to be back")
        return Done(f"not back yet: {named(left)}" if left else "")


class Drain(Step, tag="drain", kw_only=True):
    """cephadm stops an OSD only when it holds no data, so the OSDs count until then."""

    osds: list[str]

    def stopping(self) -> Sequence[Sequence[str]]:
        return [self.interrupts, *([name] for name in self.osds)]

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        self._require_work(state)
        _require_no_others(state, self.host, [*self.interrupts, *self.osds])

    def verdict(self, observed: Observation) -> Verdict:
        host = observed.state.host_by_name.get(self.host)
        left = [daemon.name for daemon in observed.state.on(self.host)]
        if host and not host.draining:
            return Failed(f"The drain of {self.host} has been stopped")
        if not left:
            return Done()
        total = max(len(left), len(self.interrupts) + len(self.osds))
        status = observed.waiting(f"cephadm to remove {named(left)}", self.host).status
        return Waiting(status, share=(total - len(left), total))


class StopDraining(Step, tag="stop_draining"):
    def verdict(self, observed: Observation) -> Verdict:
        host = observed.state.host_by_name.get(self.host)
        if observed.request.results or not (host and host.draining):
            return Done()
        return Waiting(f"Waiting for cephadm to stop draining {self.host}")


class RemovedOsd(msgspec.Struct):
    id: int
    uuid: str
    host: str
    disks: list[str] = []
    """The identities of the disks that are to be wiped."""


class RemoveOsds(Step, tag="remove_osds", kw_only=True):
    """cephadm stops them one by one, when they hold no data."""

    osds: list[RemovedOsd]
    replace: bool
    zap: bool

    def stopping(self) -> Sequence[Sequence[str]]:
        return [[f"osd.{osd.id}"] for osd in self.osds]

    def to_scan(self) -> list[str]:
        return sorted({osd.host for osd in self.osds}) if self.zap else []

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        queued = {removal.osd_id for removal in state.removals}
        for osd in self.osds:
            Step(host=state.daemon(f"osd.{osd.id}").host)._require_work(state)
            if _is_gone(monitor, osd):
                raise Conflict(f"osd.{osd.id} has been removed or replaced meanwhile", field="osd")
            if osd.id in queued:
                raise Conflict(f"osd.{osd.id} is already being removed", field="osd")

    def require_disks(self, disks: Inventory) -> None:
        for osd in self.osds:
            # A disk that has died since is no longer listed
            if other := set(wiped_with(disks, osd)) - set(osd.disks):
                what = f"osd.{osd.id} is on {min(other)} now: list the disks of {osd.host} again"
                raise Conflict(what, field="zap")

    def verdict(self, observed: Observation) -> Verdict:
        monitor, queued = observed.monitor, {it.osd_id for it in observed.state.removals}
        if any(osd.id not in queued and not _is_gone(monitor, osd) for osd in self.osds):
            monitor.refresh(SyncType.OSD_MAP)
        left = [osd for osd in self.osds if osd.id in queued or not _is_gone(monitor, osd)]
        names = named([f"osd.{osd.id}" for osd in left])
        if not left:
            return Done()
        if not any(osd.id in queued for osd in left):
            return Failed(f"The removal of {names} has been stopped")
        pgs = sum(pgs_on(monitor, osd.id) or 0 for osd in left)
        what = f"{pgs} PGs to leave {names}" if pgs else f"cephadm to remove {names}"
        total = len(self.osds)
        return Waiting(
            observed.waiting(what, left[0].host).status, share=(total - len(left), total)
        )


class KeepOsd(Step, tag="keep_osd", kw_only=True):
    osd: int

    def verdict(self, observed: Observation) -> Verdict:
        if any(removal.osd_id == self.osd for removal in observed.state.removals):
            return Waiting(f"Waiting for cephadm to stop removing osd.{self.osd}")
        observed.monitor.refresh(SyncType.OSD_MAP)
        osd = observed.monitor.view.osd_map.osd_by_id.get(self.osd)
        return Done() if osd and not osd.destroyed else Failed(f"osd.{self.osd} is already removed")


class AddOsd(Step, tag="add_osd", kw_only=True):
    path: str
    identity: str
    replaces: int | None = None

    def to_scan(self) -> list[str]:
        return [self.host]

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        if why := why_no_new_osds(state, self.host):
            raise Conflict(why)

    def require_disks(self, disks: Inventory) -> None:
        disk, where = disks.find(id_of(self.host, self.path))[1], f"{self.path} on {self.host}"
        if disk.identity != self.identity:
            what = f"{where} is {disk.identity} now, not {self.identity}: list its disks again"
            raise Conflict(what, field="identity")
        if not disk.available:
            why = ", ".join(disk.rejected_reasons)
            raise Conflict(f"{where} cannot be used: {why}", field="disk")

    def verdict(self, observed: Observation) -> Verdict:
        # cephadm reports most failures of this command as a success
        said = str(next(iter(observed.request.results), None) or "").strip()
        if said.startswith(("Error", "Invalid")):
            return Failed(said)
        view = observed.monitor.view
        for disk in inventory.read(view, [self.host]).on(self.host):
            for part in disk.osd_parts if disk.identity == self.identity else ():
                osd = view.osd_map.osd_by_id.get(-1 if part.id is None else part.id)
                if disk.path == self.path and osd and osd.up and osd.uuid == part.uuid:
                    return Done(f"it is osd.{osd.id}")
        if observed.request.results and "Created osd" not in said and observed.is_overdue:
            return Failed(f"cephadm has created no OSD: {said or 'see the log channel cephadm'}")
        return Waiting(f"Waiting for an OSD on {self.path} to start" + f" ({said})" * bool(said))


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
        return Done() if is_seen or observed.request.results else Waiting("Waiting for cephadm")


AnyStep = (
    DaemonAction
    | EnterMaintenance
    | ExitMaintenance
    | Drain
    | StopDraining
    | RemoveOsds
    | KeepOsd
    | AddOsd
    | Switch
)


def step_of(request: UserRequest) -> Step:
    step: Step = msgspec.convert(request.plan.note[NOTE], AnyStep)
    return step


def why_no_actions(state: State, daemon: Daemon) -> str:
    """Why cephadm would keep an action on this daemon for later; empty if it runs it at once."""
    host, service = (
        state.host_by_name.get(daemon.host),
        state.service_by_name.get(daemon.service or ""),
    )
    if state.paused:
        return PAUSED
    if service and service.unmanaged and service.is_stored:
        return (
            f"{service.name} is unmanaged, and cephadm does not start or stop the daemons of such a"
            f" service: run `ceph orch set-managed {service.name}`, or use systemctl on the host"
        )
    return host.why_unavailable if host else ""


def why_no_new_osds(state: State, name: str) -> str:
    host = state.host(name)
    return host.why_unavailable or (f"{name} is being drained" if host.draining else "")


def wiped_with(disks: Inventory, osd: RemovedOsd) -> list[str]:
    """The identities of the disks that cephadm would wipe. It looks for the OSD's id alone, on LVM
    and otherwise on raw disks, so another OSD with that id would be wiped too. Raises Conflict."""
    there = disks.on(osd.host)
    found = [(disk, part) for disk in there for part in disk.osd_parts if part.id == osd.id]
    others = [disk.path for disk, part in found if part.uuid != osd.uuid]
    if not any(disk.lvs for disk, _ in found):
        others += [it.path for it in there if inventory.is_raw_osd(it) and not it.osd_parts]
    if others:
        raise Conflict(
            f"{others[0]} on {osd.host} holds an OSD that is not in this cluster, and cephadm could"
            f" wipe it with osd.{osd.id}: wipe or unplug that disk first",
            field="zap",
        )
    return [disk.identity for disk, _ in found]


def pgs_on(monitor: ClusterMonitor, osd: int) -> int | None:
    held = monitor.view.sync_objects.peek(SyncType.PG_SUMMARY)
    return sum(held.data.by_osd.get(str(osd), {}).values()) if held else None


def running(state: State, daemons: Iterable[Daemon]) -> list[Daemon]:
    return [daemon for daemon in daemons if state.state_of(daemon) in ACTIVE]


def _is_gone(monitor: ClusterMonitor, removed: RemovedOsd) -> bool:
    osd = monitor.view.osd_map.osd_by_id.get(removed.id)
    return osd is None or osd.destroyed or osd.uuid != removed.uuid


def _known(state: State, names: Iterable[str]) -> list[Daemon]:
    return [state.daemon_by_name[name] for name in names if name in state.daemon_by_name]


def _require_no_others(state: State, host: str, names: Sequence[str]) -> None:
    if others := [daemon.name for daemon in state.on(host) if daemon.name not in names]:
        raise Conflict(f"{host} has got {named(others)} since it was checked: try again")
