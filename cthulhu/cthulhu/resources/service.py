"""Services of a cluster: which daemons shall run, and where."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec
import yaml

from cthulhu.clock import iso
from cthulhu.ctl_commands import TypedResource
from cthulhu.errors import Invalid, MethodNotAllowed
from cthulhu.formats import Time, one_of
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import services
from cthulhu.orchestrator.scheduler import schedule
from cthulhu.orchestrator.snapshot import AppliedSpec, ClusterSnapshot
from cthulhu.orchestrator.specs import DriveGroupSpec
from cthulhu.redaction import redacted
from cthulhu.resource import Caller, Query, Result


class DaemonServiceRow(msgspec.Struct):
    """A service: daemons of one kind for one purpose."""

    id: str
    """Type and name, such as `mds.cephfs`"""
    type: str
    service_id: str | None
    placement: str
    """Where it belongs, in the short form of `ceph orch`"""
    unmanaged: bool
    """Its daemons neither come nor go by themselves"""
    running: int
    size: int | None
    """How many there shall be; null: as many as there are disks"""
    daemons: list[str]
    status: Annotated[str, one_of("ok", "changing", "waiting", "leaving")]
    why: str
    """What is waited for, or has failed"""
    spec: dict[str, Any]
    """The whole specification, as `ceph orch` writes it; secrets read `(hidden)`, and stay when they
    come back so"""
    text: str
    """The same in YAML"""
    created_at: Time | None
    changed_at: Time | None
    changed_by: str


class ServiceSpecResource(TypedResource):
    name = "service"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[DaemonServiceRow]:
        snapshot = manager.orchestrator.snapshot(fsid or "")
        return [_row(manager, snapshot, wish) for wish in snapshot.services]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> DaemonServiceRow:
        wish = manager.orchestrator.service(fsid or "", identifier)
        return _row(manager, manager.orchestrator.snapshot(fsid or ""), wish)

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        """The same specification once more changes nothing: 304."""
        return self._apply(manager, fsid, None, attributes, caller)

    def replace(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        return self._apply(manager, fsid, identifier, attributes, caller)

    def _apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str | None,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        if fsid is None:
            raise MethodNotAllowed("Services are those of one cluster")
        spec = services.checked(attributes["spec"])
        if identifier is not None and spec.service_name() != identifier:
            raise Invalid(f"This is the specification of {spec.service_name()}", field="spec")
        services.check_hosts(manager.orchestrator.snapshot(fsid), spec)
        there = any(
            wish.name == spec.service_name() for wish in manager.orchestrator.services(fsid)
        )
        wish, changed = services.apply(manager.orchestrator, fsid, spec, caller)
        if not changed:
            return Result(304)
        return Result(
            200 if there else 201, _row(manager, manager.orchestrator.snapshot(fsid), wish)
        )

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        """Its daemons go; OSDs stay. Raises Conflict for monitors and managers."""
        services.remove(manager.orchestrator, fsid or "", identifier, caller)
        return Result(204)


def _row(manager: Manager, snapshot: ClusterSnapshot, wish: AppliedSpec) -> DaemonServiceRow:
    service, spec = wish.service, wish.spec
    there = snapshot.daemons(wish.name)
    names = {daemon.name for _, daemon in there}
    waits = manager.orchestrator.reconciler(snapshot.fsid).waits
    reasons = [wait.why for wait in waits if wait.about == wish.name or wait.about in names]
    reasons += [f"{d.name} is stopped" for host, d in there if host.online and d.state == "stopped"]
    why = "; ".join(dict.fromkeys(reasons))
    status = "ok"
    if service.deleting:
        status = "leaving"
    elif any(key.startswith(f"{wish.name} ") for key in snapshot.doing):
        status = "changing"
    elif why:
        status = "waiting"
    shown = redacted(service.spec)
    is_osds = isinstance(spec, DriveGroupSpec)
    return DaemonServiceRow(
        id=wish.name,
        type=spec.service_type,
        service_id=spec.service_id or None,
        placement=spec.placement.pretty_str(),
        unmanaged=spec.unmanaged,
        running=sum(daemon.state == "running" for _, daemon in there),
        size=None if is_osds else len(there if spec.unmanaged else schedule(snapshot, spec).chosen),
        daemons=sorted(names),
        status=status,
        why=why,
        spec=shown,
        text=yaml.safe_dump(shown, sort_keys=False, allow_unicode=True),
        created_at=iso(service.created_at),
        changed_at=iso(service.changed_at),
        changed_by=service.changed_by,
    )


RESOURCE = ServiceSpecResource()
