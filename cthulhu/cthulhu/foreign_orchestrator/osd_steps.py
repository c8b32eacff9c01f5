"""The steps that remove, keep and create OSDs."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

import msgspec

from calamari_api.risks import FORMATS_DISKS, NOT_SAFE_TO_DESTROY

from ..cluster.monitor import ClusterMonitor
from ..cluster.osd_map import Osd
from ..cluster.sync_objects import SyncType
from ..errors import Conflict
from ..orchestrator import removal_risks
from ..orchestrator.actions.disks import id_of
from ..orchestrator.drives import Device
from ..orchestrator.refusal import Objection
from ..requests.kind import Done, Failed, Verdict, Waiting
from . import encryption, inventory, osd_progress, osd_services
from .inventory import Inventory
from .osd_progress import names_of
from .state import Host, State, named
from .steps import Observation, Step

ALWAYS_WIPES = 19
"""From this release on, `ceph orch osd rm --replace` may imply `--zap`. In 20.2.4 it does."""


class RemovedOsd(msgspec.Struct):
    id: int
    uuid: str
    host: str
    disks: list[str] = []
    """The identities of the disks that are to be wiped."""
    encrypted: bool | None = None
    """For a replacement; None if it is not known."""
    up_from: int | None = None
    """A destroyed OSD loses its UUID, but keeps this epoch."""

    @property
    def name(self) -> str:
        return f"osd.{self.id}"


class RemoveOsds(Step, tag="remove_osds", kw_only=True):
    """cephadm stops them one by one, when they hold no data."""

    osds: list[RemovedOsd]
    replace: bool
    zap: bool

    @property
    def hosts(self) -> list[str]:
        return sorted({osd.host for osd in self.osds})

    @property
    def skips_drain(self) -> bool:
        """Return whether cephadm gets `--force`, which is for all OSDs of the command."""
        return all(self.override.accepts_for(NOT_SAFE_TO_DESTROY, osd.name) for osd in self.osds)

    def stopping(self) -> Sequence[Sequence[str]]:
        return [[osd.name] for osd in self.osds]

    def to_scan(self) -> list[str]:
        return self.hosts if self.zap else []

    def require(self, monitor: ClusterMonitor, state: State) -> None:
        queued = {removal.osd_id for removal in state.removals}
        for osd in self.osds:
            state.require_work_on(state.daemon(osd.name).host)
            if _is_gone(monitor, osd):
                raise Conflict(f"{osd.name} has been removed or replaced meanwhile", field="osd")
            if osd.id in queued:
                raise Conflict(f"{osd.name} is already being removed", field="osd")
        if self.replace and not self.zap and _wipes_what_it_replaces(monitor, state):
            disks = inventory.read(monitor.view, self.hosts)
            raise Conflict(
                "This cephadm wipes the disk of each OSD that it replaces, which means"
                f" {self.targets(disks)}: set zap to true",
                field="zap",
            )

    def require_disks(self, disks: Inventory) -> None:
        for osd in self.osds:
            # A disk that has died since is no longer listed
            if other := set(wiped_with(disks, osd)) - set(osd.disks):
                what = f"{osd.name} is on {min(other)} now: list the disks of {osd.host} again"
                raise Conflict(what, field="zap")

    def targets(self, disks: Inventory) -> str:
        """The disks of the OSDs, for an operator."""
        found = []
        for osd in self.osds:
            own = [_described(disk, osd.host) for disk in disks.of_osd(osd.host, osd.uuid)]
            found += own or [f"the unlisted disk of {osd.name} on {osd.host}"]
        return named(list(dict.fromkeys(found)))

    def objections(
        self, monitor: ClusterMonitor, state: State, disks: Inventory
    ) -> list[Objection]:
        found = []
        drained = [
            osd for osd in self.osds if not self.override.accepts_for(NOT_SAFE_TO_DESTROY, osd.name)
        ]
        if drained and not self.replace:
            ids = [osd.id for osd in self.osds]
            found += removal_risks.of_drain(monitor.view.osd_map, ids, state.leaving_osds)
        for osd in self.osds:
            host = state.host(osd.host)
            if self.zap:
                found += _of_reuse(state, host, osd, disks.of_osd(osd.host, osd.uuid))
            needs_key = self.replace and osd.encrypted is not False
            if needs_key and (services := encryption.plain_services(state, host)):
                found.append(encryption.plain_replacement(osd.name, osd.encrypted, services))
        return found

    def afterwards(self, monitor: ClusterMonitor) -> dict[str, Any]:
        """cephadm marks an OSD down before it stops it, so the OSD may have come up once more."""
        osds = (monitor.view.osd_map.osd_by_id.get(old.id) for old in self.osds)
        return {"up_from": {str(osd.id): osd.up_from for osd in osds if osd and osd.destroyed}}

    def baseline(self, observed: Observation) -> dict[str, Any]:
        ids = [osd.id for osd in self.osds]
        return {"osds": osd_progress.positions(observed.monitor.view.osd_map, ids)}

    def verdict(self, observed: Observation) -> Verdict:
        monitor = observed.monitor
        queued = {removal.osd_id for removal in observed.state.removals}
        if any(osd.id not in queued and not _is_gone(monitor, osd) for osd in self.osds):
            monitor.refresh(SyncType.OSD_MAP)
        left = [osd for osd in self.osds if osd.id in queued or not _is_gone(monitor, osd)]
        names = named([osd.name for osd in left])
        if not left:
            return self._wiped(observed) if self.zap else Done()
        if not any(osd.id in queued for osd in left):
            stopped = f"The removal of {names} has been stopped"
            return Failed("; ".join([stopped, *observed.changed_osds()]))
        if self.zap and all(_is_gone(monitor, osd) for osd in left):
            what = f"cephadm to wipe the disks of {names}. A failure is in the log channel cephadm"
            wait = observed.waiting(what, left[0].host)
        else:
            ids = [osd.id for osd in left]
            wait = observed.waiting_for_removal(ids, f"cephadm to remove {names}", left[0].host)
        return wait.with_share(len(self.osds) - len(left), len(self.osds))

    def _wiped(self, observed: Observation) -> Verdict:
        """cephadm wipes after it has removed an OSD, and forgets the OSD even if that fails."""
        remarks = [
            f"cephadm had not listed the disk of {osd.name}, so it is not known to be wiped"
            for osd in self.osds
            if not osd.disks
        ]
        hosts = sorted({osd.host for osd in self.osds if osd.disks})
        scan = observed.new_scan(hosts) if hosts else inventory.EMPTY
        if scan is None:
            return observed.waiting(f"a new scan of the wiped disks of {named(hosts)}", hosts[0])
        failures = []
        for osd in self.osds:
            listed = {disk.identity: disk for disk in scan.on(osd.host)}
            for identity in osd.disks:
                if why := _why_not_wiped(osd, identity, listed.get(identity)):
                    failures.append(why)
                else:
                    remarks.append(_state_of(observed, scan, osd, listed[identity]))
        if failures:
            removed = named([osd.name for osd in self.osds])
            return Failed(f"cephadm has removed {removed}, but {named(failures)}")
        return Done(named(list(dict.fromkeys(remarks))))


class KeepOsd(Step, tag="keep_osd", kw_only=True):
    osd: int

    def verdict(self, observed: Observation) -> Verdict:
        if any(removal.osd_id == self.osd for removal in observed.state.removals):
            return Waiting(f"Waiting for cephadm to stop removing osd.{self.osd}")
        observed.monitor.refresh(SyncType.OSD_MAP)
        osd_map = observed.monitor.view.osd_map
        osd = osd_map.osd_by_id.get(self.osd)
        if osd is None or osd.destroyed:
            return Failed(f"osd.{self.osd} is already removed")
        if f"osd.{self.osd}" not in observed.state.daemon_by_name:
            return Failed(f"cephadm has already removed the daemon of osd.{self.osd}")
        return Done("; ".join(osd_progress.without_data(osd_map, [self.osd])))


class AddOsd(Step, tag="add_osd", kw_only=True):
    path: str
    identity: str
    replaces: int | None = None
    encrypted: bool = False
    device_class: str = ""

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
        results = observed.request.results
        said = str((results[-1] if results else None) or "").strip()
        if said.startswith(("Error", "Invalid")):
            return Failed(said)
        disks = inventory.read(observed.monitor.view, [self.host])
        if osd := self._new_osd(observed, disks):
            return self._as_requested(observed, disks, osd, "Created osd" in said)
        if results and "Created osd" not in said and observed.is_overdue:
            return Failed(f"cephadm has created no OSD: {said or 'see the log channel cephadm'}")
        status = f"Waiting for an OSD on {self.path} to start"
        return Waiting(f"{status} ({said})" if said else status)

    def _new_osd(self, observed: Observation, disks: Inventory) -> Osd | None:
        """The OSD on the disk, once it is up."""
        for disk in disks.on(self.host):
            if (disk.path, disk.identity) == (self.path, self.identity):
                for osd in _osds_on(observed, disk):
                    if osd.up:
                        return osd
        return None

    def _as_requested(
        self, observed: Observation, disks: Inventory, osd: Osd, is_ours: bool
    ) -> Verdict:
        """`is_ours`: it is known that our command has created it, and not an OSD service."""
        view, name = observed.monitor.view, f"osd.{osd.id}"
        remarks = [f"it is {name}"]
        if self.replaces not in (None, osd.id):
            remarks.append(f"cephadm chose that id, and osd.{self.replaces} still waits for a disk")
        if self.encrypted:
            is_encrypted = encryption.of_osds(view, observed.state, disks, [osd.id])[osd.id]
            if is_encrypted is False:
                return Failed(
                    f"{name} on {self.path} is not encrypted, probably because an OSD service took"
                    " the disk first: make that service unmanaged, and replace the OSD"
                )
            is_known = is_encrypted or is_ours
            remarks.append("it is encrypted" if is_known else "it is not known if it is encrypted")
        node = view.osd_map.osd_node_by_id.get(osd.id)
        found = node.device_class if node else ""
        if self.device_class and found != self.device_class:
            remarks.append(f"its device class is {found or 'not set'}, not {self.device_class}")
        return Done("; ".join(remarks + osd_progress.without_data(view.osd_map, [osd.id])))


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
        others += [disk.path for disk in there if inventory.is_raw_osd(disk) and not disk.osd_parts]
    if others:
        raise Conflict(
            f"{others[0]} on {osd.host} holds an OSD that is not in this cluster, and cephadm could"
            f" wipe it with {osd.name}: wipe or unplug that disk first",
            field="zap",
        )
    return [disk.identity for disk, _ in found]


def _of_reuse(state: State, host: Host, osd: RemovedOsd, disks: list[Device]) -> list[Objection]:
    """Object if a service would create an OSD on the disk as soon as it is wiped."""
    services = sorted(
        service.name
        for service in state.services
        if service.is_stored and not host.draining and osd_services.applies_to(service, host)
        if any(
            osd_services.may_take(service, it) for it in disks if "block" in it.roles_of(osd.uuid)
        )
    )
    if not services:
        return []
    what = (
        f"As soon as the disk of {osd.name} is wiped, {named(services)} would create an OSD on it"
        " again, even if the disk is failing: make that service unmanaged until the disk is out"
    )
    return [Objection(FORMATS_DISKS, what, [osd.name])]


def _wipes_what_it_replaces(monitor: ClusterMonitor, state: State) -> bool:
    """An upgrade could give the managers any release before the OSD is empty."""
    is_newer = (monitor.view.release or 0) >= ALWAYS_WIPES or state.may_be_at_least(ALWAYS_WIPES)
    return is_newer or state.upgrade is not None


def _why_not_wiped(osd: RemovedOsd, identity: str, disk: Device | None) -> str:
    """By a new scan; empty if nothing of the OSD is left on the disk."""
    if disk is None:
        return f"{osd.host} no longer lists the disk {identity}, which may still hold its data"
    remedy = f"see the log channel cephadm, and `ceph orch device zap {osd.host} {disk.path}`"
    if disk.roles_of(osd.uuid):
        # That command would also wipe the other OSDs that share the disk
        is_shared = any(part.uuid != osd.uuid for part in disk.osd_parts)
        what = f"{_described(disk, osd.host)} still holds the data of {osd.name}"
        return f"{what}: {'remove its logical volume there' if is_shared else remedy}"
    if not (disk.available or disk.osd_parts):
        why = ", ".join(disk.rejected_reasons)
        return f"{_described(disk, osd.host)} is not empty ({why}): {remedy}"
    return ""


def _state_of(observed: Observation, scan: Inventory, old: RemovedOsd, disk: Device) -> str:
    """Of a disk from which the old OSD has been wiped."""
    where = f"{disk.path} on {old.host}"
    if not disk.osd_parts:
        return f"{where} is empty"
    what = f"{where} now holds {names_of(sorted({part.id or 0 for part in disk.osd_parts}))}"
    has_successor = any(osd.id == old.id for osd in _osds_on(observed, disk))
    if has_successor and old.encrypted:
        found = encryption.of_osds(observed.monitor.view, observed.state, scan, [old.id])
        if not found[old.id]:
            return f"{what}, which {'may not be' if found[old.id] is None else 'is not'} encrypted"
    return what


def _osds_on(observed: Observation, disk: Device) -> Iterator[Osd]:
    by_id = observed.monitor.view.osd_map.osd_by_id
    for part in disk.osd_parts:
        if part.id in by_id and (osd := by_id[part.id]).uuid == part.uuid:
            yield osd


def _described(disk: Device, host: str) -> str:
    return (
        f"{disk.path} ({disk.device_id}) on {host}" if disk.device_id else f"{disk.path} on {host}"
    )


def _is_gone(monitor: ClusterMonitor, removed: RemovedOsd) -> bool:
    osd = monitor.view.osd_map.osd_by_id.get(removed.id)
    return osd is None or osd.destroyed or osd.uuid != removed.uuid
