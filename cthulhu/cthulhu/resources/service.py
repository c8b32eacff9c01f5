"""The services of a cluster: which daemons should run, and where."""

from __future__ import annotations

import yaml

from calamari_api.resources.service import DaemonServiceRow, ServiceSpecInput
from cthulhu.base.clock import iso
from cthulhu.base.redaction import redacted
from cthulhu.base.yielding import Yielder
from cthulhu.errors import Invalid, MethodNotAllowed
from cthulhu.foreign_orchestrator.services import ForeignServices
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import daemons, services, specs
from cthulhu.orchestrator.snapshot import ClusterSnapshot
from cthulhu.orchestrator.specs import DriveGroupSpec
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource, UnmanagedRows
from cthulhu.resources.shared.ctl_commands import CtlResource
from cthulhu.resources.shared.dispatch import or_foreign

MAX_REASONS = 10


@or_foreign(ForeignServices)
class ServiceSpecResource(ListedResource, CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[DaemonServiceRow]:
        return _ROWS.of(manager, fsid or "")

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: None,
        caller: Caller,
    ) -> Result:
        if command not in ("restart", "redeploy"):
            return super().apply(manager, fsid, identifier, command, arguments, caller)
        row = self.get(manager, fsid, identifier)
        daemons.roll(manager.orchestrator, fsid or "", identifier, command, caller.override)
        return Result(200, row)

    def create(
        self, manager: Manager, fsid: str | None, attributes: ServiceSpecInput, caller: Caller
    ) -> Result:
        return self.replace(manager, fsid, None, attributes, caller)

    def replace(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str | None,
        attributes: ServiceSpecInput,
        caller: Caller,
    ) -> Result:
        """304 if the spec is unchanged. Without an `identifier`, it changes no existing service."""
        if fsid is None:
            raise MethodNotAllowed("Services belong to a cluster")
        spec = services.checked(attributes.spec)
        if identifier is not None and spec.service_name() != identifier:
            raise Invalid(f"This is the spec of {spec.service_name()}", field="spec")
        engine, override = manager.orchestrator, attributes.override
        if identifier is None:
            services.require_new(engine, fsid, spec, caller)
        ((_, name, outcome),) = specs.apply(engine, fsid, [spec], caller, override=override)
        if outcome in ("unchanged", "skipped"):
            return Result(304)
        return Result(201 if outcome == "added" else 200, self.get(manager, fsid, name))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        """Removes its daemons; OSDs stay. Raises Conflict for monitors and managers."""
        services.remove(manager.orchestrator, fsid or "", identifier, caller, caller.override)
        return Result(204)


def _row(
    manager: Manager, snapshot: ClusterSnapshot, name: str, found: services.ServiceStatus
) -> DaemonServiceRow:
    service, spec, there = found.stored, found.spec, found.daemons
    names = {daemon.name for _, daemon in there}
    waiting = manager.orchestrator.reconciler(snapshot.fsid).waiting.of(name, *names)
    stopped = [f"{d.name} is stopped" for host, d in there if host.online and d.state == "stopped"]
    reasons = [*dict.fromkeys(waiting.reasons + stopped)]
    more = len(reasons) - MAX_REASONS
    why = "; ".join(reasons[:MAX_REASONS]) + (f"; and {more} more" if more > 0 else "")
    status = "ok"
    if service and service.deleting:
        status = "leaving"
    elif snapshot.has_step(f"{name} "):
        status = "changing"
    elif why:
        status = "waiting"
    shown = redacted(service.spec if service else spec.to_json())
    return DaemonServiceRow(
        id=name,
        type=spec.service_type,
        service_id=spec.service_id or None,
        placement=spec.placement.pretty_str(),
        unmanaged=spec.unmanaged,
        running=found.running,
        size=None if service and isinstance(spec, DriveGroupSpec) else found.size,
        daemons=sorted(names),
        status=status,
        why=why,
        waiting_since=waiting.since,
        spec=shown,
        text=yaml.safe_dump(shown, sort_keys=False, allow_unicode=True),
        created_at=iso(service.created_at) if service else None,
        changed_at=iso(service.changed_at) if service else None,
        changed_by=service.changed_by if service else "",
        commands=[
            *(["restart"] if any(host.managed for host, _ in there) else []),
            *(["redeploy"] if there and all(daemon.ours for _, daemon in there) else []),
            *(["replace", "delete"] if service else ["replace"]),
        ],
    )


def _rows(manager: Manager, fsid: str) -> list[DaemonServiceRow]:
    pause, snapshot = Yielder(), manager.orchestrator.full_snapshot(fsid)
    pause()
    statuses = services.statuses(snapshot)
    pause()
    return [
        _row(manager, snapshot, name, status)
        for name, status in statuses.items()
        # DELETE must make a service disappear, though the OSDs that it has created stay
        if status.stored or not all(daemon.ours and host.managed for host, daemon in status.daemons)
    ]


_ROWS = UnmanagedRows(_rows)
RESOURCE = ServiceSpecResource()
