"""Services: described, wanted, previewed and given up."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ...clock import from_epoch
from ...errors import NotFound
from ..actions import services
from ..interface import Completion, OrchestratorEvent, ServiceDescription
from ..preview import ServicePlanRow, preview
from ..scheduler import schedule
from ..snapshot import AppliedSpec, ClusterSnapshot, service_of
from ..specs import AnySpec, DriveGroupSpec, HostSpec, ServiceSpec
from .hosts import HostAdapter


class ServiceAdapter(HostAdapter):
    def describe_service(
        self,
        service_type: str | None = None,
        service_name: str | None = None,
        refresh: bool = False,
    ) -> Completion[list[ServiceDescription]]:
        """Also of daemons that nobody wants: their services are shown as unmanaged."""

        def describe() -> list[ServiceDescription]:
            snapshot = self._seen()
            specs = {wish.name: wish.spec for wish in snapshot.services}
            found = [
                _description(self._waits(), snapshot, name, specs.get(name) or _unmanaged(name))
                for name in sorted(specs.keys() | _found(snapshot))
            ]
            return [
                each
                for each in found
                if service_type in (None, each.spec.service_type)
                and service_name in (None, each.spec.service_name())
            ]

        return self._read(describe)

    def _waits(self) -> dict[str, str]:
        """Service to what it waits for."""
        waits = self._engine.reconciler(self.fsid).waits
        return {wait.about: wait.why for wait in waits}

    def apply(self, specs: Sequence[AnySpec], no_overwrite: bool = False) -> Completion[list[str]]:
        """All of them are checked before the first is written down. With `preview_only` in one,
        none is: `ceph orch apply --dry-run` calls this before `plan`, and does not mark hosts."""
        if any(isinstance(spec, ServiceSpec) and spec.preview_only for spec in specs):
            return self.plan(specs).then(lambda _: ["Nothing is changed by a preview"])
        names = [spec.service_name() for spec in specs if isinstance(spec, ServiceSpec)]

        def change() -> list[str]:
            checked = [
                spec if isinstance(spec, HostSpec) else services.checked(spec.to_json())
                for spec in specs
            ]
            coming = {spec.hostname for spec in checked if isinstance(spec, HostSpec)}
            for spec in checked:
                if isinstance(spec, ServiceSpec):
                    services.check_hosts(self._snapshot(), spec, coming)
            checked.sort(key=lambda spec: isinstance(spec, ServiceSpec))  # hosts can be refused
            there = {wish.name for wish in self._snapshot().services} if no_overwrite else set()
            return [self._apply(spec, there) for spec in checked]

        def progress() -> float:
            snapshot = self._snapshot()
            shares = [_share(snapshot, wish) for wish in snapshot.services if wish.name in names]
            return sum(shares) / len(shares) if shares else 1.0

        return self._write(f"Updating {', '.join(names) or 'hosts'}", change, progress)

    def _apply(self, spec: AnySpec, there: set[str]) -> str:
        if isinstance(spec, HostSpec):
            return self._add(spec)
        name = spec.service_name()
        if name in there:
            return f"Skipped {name}: it is there already, and shall not be overwritten"
        services.apply(self._engine, self.fsid, spec, self.caller)
        return f"Scheduled {name} update..."

    def apply_drivegroups(self, specs: list[DriveGroupSpec]) -> Completion[list[str]]:
        return self.apply(specs)

    def set_unmanaged_flag(
        self,
        unmanaged_flag: bool,
        service_type: str = "osd",
        service_name: str | None = None,
    ) -> Completion[str]:
        def change() -> str:
            wishes = [
                wish
                for wish in self._snapshot().services
                if wish.spec.service_type == service_type and service_name in (None, wish.name)
            ]
            if service_name and not wishes:
                raise NotFound.of("service", service_name)
            for wish in wishes:
                data = {**wish.spec.to_json(), "unmanaged": unmanaged_flag}
                spec = services.checked(data)
                services.apply(self._engine, self.fsid, spec, self.caller)
            names = ", ".join(wish.name for wish in wishes) or "nothing"
            return f"Set unmanaged to {unmanaged_flag} for {names}"

        return self._read(change)

    def set_unmanaged(self, service_name: str, value: bool) -> Completion[str]:
        """As Ceph 18 calls it."""
        return self.set_unmanaged_flag(value, service_name.partition(".")[0], service_name)

    def plan(self, spec: Sequence[AnySpec]) -> Completion[list[dict[str, Any]]]:
        """Of services; hosts change nothing by themselves."""

        def plans() -> list[dict[str, Any]]:
            wanted = [
                services.checked(each.to_json()) for each in spec if isinstance(each, ServiceSpec)
            ]
            return [_plan(each, preview(self._snapshot(), each)) for each in wanted]

        return self._read(plans)

    def preview_osdspecs(
        self, osdspec_name: str | None = "osd", osdspecs: list[DriveGroupSpec] | None = None
    ) -> Completion[list[dict[str, Any]]]:
        """Of these, or of the one that is wanted under that name; `osd` means all."""
        known = [wish.spec for wish in self._snapshot().services]
        groups = osdspecs or [
            spec
            for spec in known
            if isinstance(spec, DriveGroupSpec)
            and osdspec_name in (None, "osd", spec.service_id, spec.service_name())
        ]
        return self.plan(groups)

    def remove_service(self, service_name: str, force: bool = False) -> Completion[str]:
        """Nothing that holds data goes with it, so there is nothing to force."""

        def remove() -> str:
            if service_name.startswith("ingress."):
                # `ceph nfs cluster rm` removes one without asking whether there is any.
                return f"There is no service {service_name}"
            services.remove(self._engine, self.fsid, service_name, self.caller)
            return f"Removed service {service_name}"

        return self._write(
            f"Removing {service_name}",
            remove,
            lambda: float(self._snapshot().wish(service_name) is None),
        )


def _found(snapshot: ClusterSnapshot) -> set[str]:
    """The services of all daemons."""
    return {
        service_of(daemon) or daemon.type
        for host in snapshot.hosts.values()
        for daemon in host.daemons(snapshot.fsid)
    }


def _unmanaged(name: str) -> ServiceSpec:
    kind, _, identifier = name.partition(".")
    return ServiceSpec(service_type=kind, service_id=identifier or None, unmanaged=True)


def _description(
    waits: dict[str, str], snapshot: ClusterSnapshot, name: str, spec: ServiceSpec
) -> ServiceDescription:
    there = [
        (host, daemon)
        for host in snapshot.hosts.values()
        for daemon in host.daemons(snapshot.fsid)
        if (service_of(daemon) or daemon.type) == name
    ]
    wish = snapshot.wish(name)
    follows = not spec.unmanaged and not isinstance(spec, DriveGroupSpec)
    refreshed = [host.report.sent_at for host, _ in there if host.report]
    events = []
    if wish is not None and name in waits:
        since = wish.service.changed_at
        events.append(
            OrchestratorEvent(
                created=since, kind="service", subject=name, level="INFO", message=waits[name]
            )
        )
    return ServiceDescription(
        spec=spec,
        size=len(schedule(snapshot, spec).chosen) if follows else len(there),
        running=sum(host.online and daemon.state == "running" for host, daemon in there),
        ports=sorted({port for _, daemon in there for port in daemon.ports}),
        created=wish.service.created_at if wish else None,
        deleted=wish.service.changed_at if wish and wish.service.deleting else None,
        last_refresh=from_epoch(min(refreshed)) if refreshed else None,
        events=events,
    )


def _share(snapshot: ClusterSnapshot, wish: AppliedSpec) -> float:
    """How much of a service is as it is wanted."""
    plan = preview(snapshot, wish.spec)
    changes = len(plan.adds) + len(plan.removes) + len(plan.osds)
    daemons = snapshot.daemons(wish.name)
    running = sum(daemon.state == "running" for _, daemon in daemons)
    return running / (len(daemons) + changes) if daemons or changes else 1.0


def _plan(spec: ServiceSpec, row: ServicePlanRow) -> dict[str, Any]:
    """In the form that `ceph orch apply --dry-run` prints."""
    if not isinstance(spec, DriveGroupSpec):
        return {
            "service_type": spec.service_type,
            "service_name": row.service,
            "add": [placed.host for placed in row.adds],
            "remove": [placed.daemon for placed in row.removes],
        }
    hosts: dict[str, list[dict[str, Any]]] = {}
    for osd in row.osds:
        parts = {"data": osd.disk, "block_db": osd.db, "block_wal": osd.wal}
        hosts.setdefault(osd.host, []).append({k: v for k, v in parts.items() if v})
    data = {
        host: [{"osdspec": spec.service_id or "osd", "data": disks, "notes": []}]
        for host, disks in hosts.items()
    }
    return {
        "service_type": "osd",
        "data": data,
        **({"warning": "\n".join(row.notes)} if row.notes else {}),
    }
