"""The resource `osd_removal`: cephadm's queue, and the destroyed OSDs that wait for a disk."""

from __future__ import annotations

from contextlib import suppress

from calamari_api.inputs import UNSET
from calamari_api.resources.osd_removal import (
    OsdRemovalCreate,
    OsdRemovalRow,
    OsdRemovalUpdate,
    Phase,
)

from ..base.clock import iso
from ..errors import CalamariError, Conflict, Invalid, NotFound
from ..orchestrator.actions.disks import id_of
from ..requests.caller import Caller
from ..requests.plan import Plan
from ..requests.user_request import UserRequest
from ..risk_check import require_accepted
from . import encryption, inventory, predecessors
from .cluster import in_progress
from .disks import add_osd
from .inventory import Inventory
from .osd_progress import pgs_on
from .osd_steps import AddOsd, KeepOsd, RemovedOsd, RemoveOsds, wiped_with
from .plans import orch, plan_of
from .resource import ForeignResource
from .state import Removal, State, named, short
from .steps import Step
from .stored_steps import step_of


class ForeignRemovals(ForeignResource):
    name = "osd_removal"

    def rows(self) -> list[OsdRemovalRow]:
        return self._rows(self.cluster.recent().value)

    def get(self, identifier: str) -> OsdRemovalRow:
        return self._among(self.rows(), identifier)

    def create(self, given: OsdRemovalCreate, caller: Caller) -> OsdRemovalRow:
        with self.cluster.changing() as check:
            self.cluster.submit(check, self._plan(check.state, given), caller)
        return self._among(self._rows(check.state), str(given.osd))

    def require_possible(self, given: OsdRemovalCreate) -> None:
        """Before a paced drain: raises what would refuse the removal once the OSDs are empty."""
        with self.cluster.changing() as check:
            step = step_of(self._plan(check.state, given))
            disks = self.cluster.require(check, step)
            found = step.objections(self.cluster.monitor, check.state, disks)
        require_accepted(step.override, [objection.risk for objection in found])

    def _plan(self, state: State, given: OsdRemovalCreate) -> Plan:
        view = self.cluster.monitor.view
        osds = [self._osd(state, it) for it in dict.fromkeys([given.osd, *given.others])]
        accepted = list(given.override.accepted)
        step = RemoveOsds(osds=osds, replace=given.replace, zap=given.zap, accepted=accepted)
        ids = [osd.id for osd in osds]
        headline = f"Removing {named([osd.name for osd in osds])}"
        needs_disks = step.zap or step.replace
        disks = inventory.read(view, step.hosts) if needs_disks else inventory.EMPTY
        if step.replace:
            headline += " for a replacement"
            is_encrypted = encryption.of_osds(view, state, disks, ids)
            for osd in osds:
                osd.encrypted = is_encrypted[osd.id]
        if step.zap:
            headline += f", and wiping {step.targets(disks)}"
            for osd in osds:
                osd.disks = wiped_with(disks, osd)
        words = [str(osd) for osd in ids]
        command = orch(
            "osd rm", {"osd_id": words}, replace=step.replace, force=step.skips_drain, zap=step.zap
        )
        return plan_of(step, headline, ["osd", words[0]], command)

    def update(self, identifier: str, given: OsdRemovalUpdate, caller: Caller) -> OsdRemovalRow:
        with self.cluster.changing() as check:
            row = self._among(self._rows(check.state), identifier)
            for field in ("force", "zap"):
                if getattr(given, field) not in (UNSET, getattr(row, field)):
                    what = "cephadm cannot change a removal: cancel it, and begin another"
                    raise Conflict(what, field=field)
            if given.accept_risks:
                what = "cephadm cannot change a removal: cancel it, and begin another"
                raise Conflict(what, field="accept_risks")
            if not given.new_disk or given.new_disk == row.new_disk:
                return row
            _require_new_disk(check.state, row)
            disks = inventory.read(self.cluster.monitor.view, [row.host], refresh=True)
            try:
                disk = disks.find(id_of(row.host, given.new_disk))[1]
            except NotFound:
                raise Invalid(
                    f"cephadm has not found {given.new_disk} on {row.host}. It is scanning the disks"
                    " now: if that one is new, try again in a minute",
                    field="new_disk",
                ) from None
            step = AddOsd(
                host=row.host,
                path=disk.path,
                identity=disk.identity,
                replaces=row.osd,
                encrypted=row.encrypted,
            )
            self.cluster.submit(check, add_osd(step, check.state, disks), caller)
        return self._among(self._rows(check.state), identifier)

    def delete(self, identifier: str, caller: Caller) -> None:
        with self.cluster.changing() as check:
            row = self._among(self._rows(check.state), identifier)
            name = f"osd.{row.osd}"
            if row.phase not in (Phase.DRAINING, Phase.STOPPING):
                raise Conflict(f"{name} is already removed: its removal cannot be stopped")
            if all(removal.osd_id != row.osd for removal in check.state.removals):
                raise in_progress(self._requests()[row.osd][0])
            command = orch("osd rm stop", {"osd_id": [str(row.osd)]})
            about = ["osd", str(row.osd)]
            plan = plan_of(KeepOsd(osd=row.osd), f"Stopping the removal of {name}", about, command)
            request = self.cluster.submit(check, plan, caller)
        self.cluster.await_briefly(request)

    def _osd(self, state: State, osd_id: int) -> RemovedOsd:
        osd = self.cluster.monitor.view.osd_map.osd_by_id.get(osd_id)
        daemon = state.daemon_by_name.get(f"osd.{osd_id}")
        if osd is None:
            raise NotFound(f"There is no osd.{osd_id}")
        if osd.destroyed or osd_id in self._requests():
            raise Conflict(f"osd.{osd_id} is already being removed", field="osd")
        if daemon is None:
            raise Conflict(f"osd.{osd_id} is not on a host that cephadm manages", field="osd")
        return RemovedOsd(osd_id, osd.uuid, daemon.host, up_from=osd.up_from)

    def _among(self, rows: list[OsdRemovalRow], identifier: str) -> OsdRemovalRow:
        for row in rows:
            if str(row.osd) == identifier:
                return row
        raise NotFound.of(self.name, identifier)

    def _requests(self) -> dict[int, tuple[UserRequest, Step]]:
        found: dict[int, tuple[UserRequest, Step]] = {}
        for request, step in self.cluster.steps():
            if isinstance(step, RemoveOsds):
                found |= {osd.id: (request, step) for osd in step.osds}
            elif isinstance(step, AddOsd) and step.replaces is not None:
                found[step.replaces] = request, step
        return found

    def _rows(self, state: State) -> list[OsdRemovalRow]:
        osd_map, requests = self.cluster.monitor.view.osd_map, self._requests()
        hosts = {short(host.name): host.name for host in state.hosts}
        destroyed = {osd.id for osd in osd_map.osds if osd.destroyed}
        removals = {
            osd: Removal(osd, hosts[node.name], replace=True)
            for node in (osd_map.tree.nodes if destroyed else ())
            for osd in destroyed.intersection(node.children if node.name in hosts else ())
        }
        for osd, (request, step) in requests.items():
            if isinstance(step, AddOsd):
                removals[osd] = Removal(osd, step.host, replace=True)
            elif isinstance(step, RemoveOsds) and not request.results:  # cephadm has not got it yet
                host = next(each.host for each in step.osds if each.id == osd)
                removals[osd] = Removal(osd, host, step.replace, step.zap, step.skips_drain)
        removals |= {removal.osd_id: removal for removal in state.removals}
        disks = inventory.EMPTY
        if removals:
            with suppress(CalamariError):
                disks = self.cluster.recent_disks().value
        encrypting = self._encrypting_hosts(state, list(removals.values()))
        return [
            self._row(
                state,
                removal,
                disks,
                removal.hostname in encrypting,
                *requests.get(osd, (None, None)),
            )
            for osd, removal in sorted(removals.items())
        ]

    def _encrypting_hosts(self, state: State, removals: list[Removal]) -> set[str | None]:
        """Those on which replacements are encrypted. A new OSD gets any id that waits on its host,
        so it is plain only if all its possible predecessors are known to have been."""
        replaced = {removal.osd_id: removal.hostname for removal in removals if removal.replace}
        if any(service.sets("encrypted") for service in state.services):
            return set(replaced.values())
        was_encrypted = predecessors.encryption_of(self.cluster, replaced)
        return {host for osd, host in replaced.items() if was_encrypted[osd] is not False}

    def _row(
        self,
        state: State,
        removal: Removal,
        disks: Inventory,
        encrypts: bool,
        request: UserRequest | None,
        step: Step | None,
    ) -> OsdRemovalRow:
        monitor, host = self.cluster.monitor, removal.hostname or ""
        osd, pgs = (
            monitor.view.osd_map.osd_by_id.get(removal.osd_id),
            pgs_on(monitor, removal.osd_id),
        )
        status = "cephadm is paused" if state.paused else ""
        if isinstance(step, AddOsd):
            phase = Phase.CREATING
        elif osd and not osd.destroyed:
            phase = Phase.STOPPING if pgs == 0 else Phase.DRAINING
        elif removal in state.removals:
            phase = Phase.CLEANING
        else:
            phase = Phase.WAITING_FOR_DISK
            status = f"Waiting for a new disk in {host}: choose one, unless an OSD service takes it"
        commands = {
            Phase.DRAINING: ["delete"],
            Phase.STOPPING: ["delete"],
            Phase.WAITING_FOR_DISK: ["update"],
        }
        own = [it.path for it in disks.on(host) if it.osd and osd and it.osd.uuid == osd.uuid]
        empty = [disk.path for disk in disks.on(host) if disk.available]
        return OsdRemovalRow(
            osd=removal.osd_id,
            host=host,
            disk=next(iter(own), ""),
            replace=bool(removal.replace),
            zap=bool(removal.zap),
            force=bool(removal.force),
            phase=str(phase),
            status=request.record.status if request else status,
            waiting_since=None,
            pgs=pgs if phase is Phase.DRAINING else None,
            new_disk=step.path if isinstance(step, AddOsd) else "",
            new_disks=empty if phase is Phase.WAITING_FOR_DISK else [],
            started_at=iso(request.record.requested_at if request else removal.process_started_at),
            user=request.record.user if request else "",
            encrypted=step.encrypted
            if isinstance(step, AddOsd)
            else bool(removal.replace) and encrypts,
            commands=[] if self.cluster.why_no_commands else commands.get(phase, []),
            request=request.id if request else None,
        )


def _require_new_disk(state: State, row: OsdRemovalRow) -> None:
    """Raises Conflict unless the OSD may be created on a single disk now."""
    if not row.replace:
        raise Conflict(f"osd.{row.osd} is being removed without replacement")
    if row.phase != Phase.WAITING_FOR_DISK:
        what = f"osd.{row.osd} is {row.phase}: choose its new disk when it waits for one"
        raise Conflict(what, field="new_disk")
    for name in sorted({daemon.service or "" for daemon in state.on(row.host)}):
        service = state.service_by_name.get(name)
        if service and service.sets("db_devices", "wal_devices"):
            raise Conflict(
                f"The OSDs of {name} have DB or WAL devices, which this one would lack: let that"
                " service take the new disk, or use the disk's `make_osd`",
                field="new_disk",
            )
