"""The service methods of the orchestrator interface."""

from __future__ import annotations

import time
from collections.abc import Sequence
from typing import Any

from calamari_api.resources.service_plan import ServicePlanRow
from calamari_api.risks import NO_GATEWAY, Override

from ...base.clock import from_epoch
from ..actions import services
from ..actions.specs import apply, plan
from ..interface import Completion, OrchestratorEvent, ServiceDescription
from ..preview import preview
from ..snapshot import AppliedSpec, ClusterSnapshot
from ..specs import AnySpec, DriveGroupSpec, ServiceSpec
from .hosts import APPLY, HostAdapter

NEXT_CALL_WITHIN = 5.0
"""Seconds between two calls of one command of Ceph."""


class ServiceAdapter(HostAdapter):
    _emptied = "", 0.0
    """The NFS service whose ingress was removed last, and when. `ceph nfs cluster rm` does that after
    it has deleted all exports, so the gateways that it removes next serve nothing."""

    def describe_service(
        self,
        service_type: str | None = None,
        service_name: str | None = None,
        refresh: bool = False,
    ) -> Completion[list[ServiceDescription]]:
        """Daemons without a spec are shown as unmanaged services."""

        def describe() -> list[ServiceDescription]:
            waits = {it.about: it.why for it in self._engine.reconciler(self.fsid).waits}
            return [
                _description(status, waits.get(name))
                for name, status in services.statuses(self._full_snapshot()).items()
                if service_type in (None, status.spec.service_type) and service_name in (None, name)
            ]

        return self._read(describe)

    def apply(self, specs: Sequence[AnySpec], no_overwrite: bool = False) -> Completion[list[str]]:
        """Validates all specs before storing any. If one has `preview_only`, none is stored:
        `ceph orch apply --dry-run` calls this before `plan`, and does not mark host specs."""
        if any(isinstance(spec, ServiceSpec) and spec.preview_only for spec in specs):
            return self.plan(specs).then(lambda _: ["Nothing is changed by a preview"])
        given = [spec for spec in specs if isinstance(spec, ServiceSpec)]
        names = [spec.service_name() for spec in given]
        placeholders = {spec.service_name() for spec in given if spec.is_placeholder}

        def change() -> list[str]:
            with self._or_run(*APPLY):
                done = apply(
                    self._engine, self.fsid, specs, self.caller, overwrite=not no_overwrite
                )
            return [self._outcome(*each, kept=each[1] not in placeholders) for each in done]

        def progress() -> float:
            snapshot = self._snapshot()
            shares = [
                _share(snapshot, applied) for applied in snapshot.services if applied.name in names
            ]
            return sum(shares) / len(shares) if shares else 1.0

        return self._write(f"Updating {', '.join(names) or 'hosts'}", change, progress)

    def _outcome(self, kind: str, name: str, outcome: str, kept: bool) -> str:
        if kind == "host":
            return self._added(name)
        if outcome == "skipped":
            why = "it only stands for daemons that have no spec"
            return f"Skipped {name}: {'it exists, and --no-overwrite was given' if kept else why}"
        return f"Scheduled {name} update..."

    def apply_drivegroups(self, specs: list[DriveGroupSpec]) -> Completion[list[str]]:
        return self.apply(specs)

    def set_unmanaged_flag(
        self, unmanaged_flag: bool, service_type: str = "osd", service_name: str | None = None
    ) -> Completion[str]:
        def change() -> str:
            given = service_type, service_name, unmanaged_flag
            names = services.set_unmanaged(self._engine, self.fsid, *given, self.caller)
            return f"Set unmanaged to {unmanaged_flag} for {', '.join(names) or 'nothing'}"

        return self._read(change)

    def set_unmanaged(self, service_name: str, value: bool) -> Completion[str]:
        """As Ceph 18 calls it."""
        return self.set_unmanaged_flag(value, service_name.partition(".")[0], service_name)

    def plan(self, spec: Sequence[AnySpec]) -> Completion[list[dict[str, Any]]]:
        """Host specs have no plan of their own."""

        def rows() -> list[dict[str, Any]]:
            found = plan(self._engine, self.fsid, spec, self.caller)
            # Ceph leaves a row that has a warning out of its table, so the notes are a row apart
            others = [row for row in found if row.service.partition(".")[0] != "osd"]
            notes = "".join(f"{row.service}: {note}\n" for row in others for note in row.notes)
            return [*map(_plan, found), *([{"warning": notes}] if notes else [])]

        return self._read(rows)

    def preview_osdspecs(
        self, osdspec_name: str | None = "osd", osdspecs: list[DriveGroupSpec] | None = None
    ) -> Completion[list[dict[str, Any]]]:
        """Previews `osdspecs`, or else the stored spec of that name; `osd` means all."""
        known = [applied.spec for applied in self._snapshot().services]
        groups = osdspecs or [
            spec
            for spec in known
            if isinstance(spec, DriveGroupSpec)
            and osdspec_name in (None, "osd", spec.service_id, spec.service_name())
        ]
        return self.plan(groups)

    def remove_service(self, service_name: str, force: bool = False) -> Completion[str]:
        """In cephadm, `force` only confirms that a service's OSDs stay, so it accepts no risk."""

        def remove() -> str:
            if service_name.startswith("ingress."):
                # `ceph nfs cluster rm` removes one without asking whether there is any.
                self._emptied = service_name.removeprefix("ingress."), time.monotonic()
                return f"There is no service {service_name}"
            name, since = self._emptied
            is_emptied = name == service_name and time.monotonic() - since < NEXT_CALL_WITHIN
            override = Override(accepted=(NO_GATEWAY,) if is_emptied else ())
            with self._or_run("service", "remove", service_name):
                services.remove(self._engine, self.fsid, service_name, self.caller, override)
            return f"Removed service {service_name}"

        return self._write(
            f"Removing {service_name}",
            remove,
            lambda: float(self._snapshot().service(service_name) is None),
        )


def _description(status: services.ServiceStatus, wait: str | None) -> ServiceDescription:
    stored, events = status.stored, []
    if stored and wait is not None:
        events = [
            OrchestratorEvent(
                created=stored.changed_at,
                kind="service",
                subject=stored.name,
                level="INFO",
                message=wait,
            )
        ]
    refreshed = [host.report.sent_at for host, _ in status.daemons if host.report]
    return ServiceDescription(
        spec=status.spec,
        size=status.size,
        running=status.running,
        ports=sorted({port for _, daemon in status.daemons for port in daemon.ports}),
        created=stored.created_at if stored else None,
        deleted=stored.changed_at if stored and stored.deleting else None,
        last_refresh=from_epoch(min(refreshed)) if refreshed else None,
        events=events,
    )


def _share(snapshot: ClusterSnapshot, applied: AppliedSpec) -> float:
    """The fraction of a service that matches its spec."""
    plan = preview(snapshot, applied.spec)
    changes = len(plan.adds) + len(plan.removes) + len(plan.osds)
    daemons = snapshot.daemons(applied.name)
    running = sum(daemon.state == "running" for _, daemon in daemons)
    return running / (len(daemons) + changes) if daemons or changes else 1.0


def _plan(row: ServicePlanRow) -> dict[str, Any]:
    """In the form that `ceph orch apply --dry-run` prints."""
    kind, _, identifier = row.service.partition(".")
    if kind != "osd":
        return {
            "service_type": kind,
            "service_name": row.service,
            "add": [placed.host for placed in row.adds],
            "remove": [placed.daemon for placed in row.removes],
        }
    hosts: dict[str, list[dict[str, Any]]] = {}
    for osd in row.osds:
        parts = {"data": osd.disk, "block_db": osd.db, "block_wal": osd.wal}
        hosts.setdefault(osd.host, []).append({k: v for k, v in parts.items() if v})
    data = {
        host: [{"osdspec": identifier or "osd", "data": disks, "notes": []}]
        for host, disks in hosts.items()
    }
    return {
        "service_type": "osd",
        "data": data,
        **({"warning": "\n".join(row.notes)} if row.notes else {}),
    }
