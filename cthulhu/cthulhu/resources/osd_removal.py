"""OSDs that are being removed or replaced."""

from __future__ import annotations

import msgspec

from calamari_api.inputs import UNSET
from calamari_api.resources import osd_removal as api
from calamari_api.resources.movement import MovementCreate
from calamari_api.resources.movement_plan import CHANGE
from cthulhu.base.clock import iso
from cthulhu.errors import Conflict, MethodNotAllowed, NotFound
from cthulhu.foreign_orchestrator.removals import ForeignRemovals
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import osds
from cthulhu.orchestrator.snapshot import ClusterSnapshot
from cthulhu.orchestrator.steps.osd_disks import layout_of, new_disks
from cthulhu.orchestrator.steps.removals import phase_of
from cthulhu.orchestrator.steps.replacements import old_disk
from cthulhu.persistence.orchestrator import OsdRemoval
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import CtlResource
from cthulhu.resources.shared.dispatch import or_foreign


@or_foreign(ForeignRemovals)
class _Unpaced(CtlResource):
    id_field = "osd"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[api.OsdRemovalRow]:
        snapshot = manager.orchestrator.snapshot(fsid or "")
        return [_row(manager, snapshot, removal) for removal in snapshot.removals]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> api.OsdRemovalRow:
        snapshot = manager.orchestrator.snapshot(fsid or "")
        return _row(manager, snapshot, _find(manager, fsid, identifier))

    def create(
        self, manager: Manager, fsid: str | None, attributes: api.OsdRemovalCreate, caller: Caller
    ) -> Result:
        if fsid is None:
            raise MethodNotAllowed("OSDs belong to a cluster")
        engine, ids = manager.orchestrator, [attributes.osd, *attributes.others]
        osds.require_drainable(
            engine.snapshot(fsid), attributes.emptied_for_good, attributes.override
        )
        how = {"replace": attributes.replace, "zap": attributes.zap}
        removals = osds.remove(engine, fsid, ids, caller, override=attributes.override, **how)
        return Result(201, _row(manager, engine.snapshot(fsid), removals[0]))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: api.OsdRemovalUpdate,
        caller: Caller,
    ) -> Result:
        removal = _find(manager, fsid, identifier)
        if attributes.new_disk:
            osds.choose_disk(manager.orchestrator, removal, attributes.new_disk)
        if attributes.force is not UNSET or attributes.zap is not UNSET or attributes.accept_risks:
            # `force: false` takes back all that was accepted before
            earlier = () if attributes.force is False else removal.override.accepted
            removal.accepted_risks = sorted({*earlier, *attributes.override.accepted}) or None
            removal.force = removal.force and attributes.force is not False
            removal.zap = removal.zap and attributes.zap is not False
            manager.orchestrator.desired.save_removal(removal)
        return Result(200, _row(manager, manager.orchestrator.snapshot(removal.fsid), removal))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        """Stop the removal. Raises Conflict if the OSD is already removed."""
        osds.stop_removal(manager.orchestrator, _find(manager, fsid, identifier), caller)
        return Result(204)


class OsdRemovalResource(_Unpaced):
    def create(
        self, manager: Manager, fsid: str | None, attributes: api.OsdRemovalCreate, caller: Caller
    ) -> Result:
        """A paced drain is the same under each orchestrator."""
        if not attributes.paced or fsid is None:
            return super().create(manager, fsid, attributes, caller)
        if foreign := manager.foreign.of(fsid):
            ForeignRemovals(foreign).require_possible(attributes)
        elif not manager.hosts.all(fsid):
            raise Conflict("No orchestrator runs this cluster's OSDs: drain them with a movement")
        names = [f"osd.{osd}" for osd in dict.fromkeys([attributes.osd, *attributes.others])]
        drain = MovementCreate(
            kind=CHANGE,
            drain=names,
            mark_out=attributes.replace,
            accept_risks=attributes.accept_risks,
        )
        removal = msgspec.structs.replace(attributes, paced=False)
        record = manager.movements.start(fsid, drain, caller, removal)
        return Result(200, manager.movements.row(record))


def _find(manager: Manager, fsid: str | None, identifier: str) -> OsdRemoval:
    if not identifier.isdigit():
        raise NotFound.of("osd_removal", identifier)
    return manager.orchestrator.desired.removal(fsid or "", int(identifier))


def _row(manager: Manager, snapshot: ClusterSnapshot, removal: OsdRemoval) -> api.OsdRemovalRow:
    name = f"osd.{removal.osd_id}"
    phase = phase_of(snapshot, removal)
    waiting = manager.orchestrator.reconciler(snapshot.fsid).waiting.of("", name, queued=True)
    return api.OsdRemovalRow(
        osd=removal.osd_id,
        host=removal.host,
        disk=old_disk(snapshot, removal),
        replace=removal.replace,
        zap=removal.zap,
        force=removal.skips_drain,
        phase=str(phase),
        status=waiting.why,
        waiting_since=waiting.since,
        pgs=snapshot.pgs_on(removal.osd_id) if phase is api.Phase.DRAINING else None,
        new_disk=removal.new_disk,
        new_disks=[disk.path for disk in new_disks(snapshot, removal)],
        started_at=iso(removal.started_at),
        user=removal.user,
        encrypted=removal.replace and layout_of(snapshot, removal).encrypted,
        commands=["update", "delete"],
    )


RESOURCE = OsdRemovalResource()
