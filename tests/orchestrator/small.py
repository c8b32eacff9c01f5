"""An orchestrator of three hosts that only remembers, and a manager that knows it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from cthulhu.orchestrator.interface import (
    Completion,
    DaemonDescription,
    Devices,
    InventoryFilter,
    InventoryHost,
    Orchestrator,
    OrchestratorError,
    ProgressReference,
)
from cthulhu.orchestrator.specs import AnySpec, DriveGroupSpec, HostSpec
from tests.fixtures.orchestrator.disks import disk


class SmallOrchestrator(Orchestrator):
    def __init__(self) -> None:
        self.hosts = {name: HostSpec(name) for name in ("n1", "n2", "n3")}
        self.wishes: list[Any] = []
        self.progress = 0.0

    def available(self) -> tuple[bool, str, dict[str, Any]]:
        return True, "", {"workers": 1}

    def get_hosts(self) -> Completion[list[HostSpec]]:
        return Completion(value=None, on_complete=lambda _: list(self.hosts.values()))

    def add_host(self, host_spec: HostSpec | str) -> Completion[str]:
        def add(_: None) -> str:
            spec = HostSpec(host_spec) if isinstance(host_spec, str) else host_spec
            if spec.hostname in self.hosts:
                raise OrchestratorError(f"{spec.hostname} is there already")
            self.hosts[spec.hostname] = spec
            return f"Added host '{spec.hostname}'"

        return Completion(value=None, on_complete=add)

    def get_inventory(
        self, host_filter: InventoryFilter | None = None, refresh: bool = False
    ) -> Completion[list[InventoryHost]]:
        wanted = host_filter or InventoryFilter()
        hosts = [host for host in self.hosts.values() if wanted.takes(host.hostname, host.labels)]
        disks = Devices([disk("/dev/sdb")])
        return Completion(
            value=None,
            on_complete=lambda _: [InventoryHost(host.hostname, disks) for host in hosts],
        )

    def list_daemons(self, *args: Any, **kwargs: Any) -> Completion[list[DaemonDescription]]:
        daemon = DaemonDescription(daemon_type="osd", daemon_id="3", hostname=kwargs["host"])
        return Completion(value=None, on_complete=lambda _: [daemon])

    def apply(self, specs: Sequence[AnySpec], no_overwrite: bool = False) -> Completion[list[str]]:
        return self._write(
            list(specs), [f"Scheduled {spec.service_type} update..." for spec in specs]
        )

    def create_osds(self, drive_group: DriveGroupSpec) -> Completion[str]:
        return self._write([drive_group], "Created osd(s)")

    def remove_osds(self, osd_ids: list[str], *args: Any, **kwargs: Any) -> Completion[str]:
        return self._write(osd_ids, "Scheduled OSD(s) for removal")

    def _write(self, wishes: list[Any], told: Any) -> Completion[Any]:
        """Persistent at once, effective when a test says so."""

        def write(_: None) -> Any:
            self.wishes += wishes
            return told

        progress = ProgressReference(
            "Updating",
            completion=lambda: Completion(value=None, on_complete=lambda _: self.progress),
        )
        return Completion(value=None, on_complete=write, progress_reference=progress)


class SmallManager:
    """Calls modules as ceph-mgr does."""

    def __init__(self, orchestrator: Orchestrator | None) -> None:
        self.orchestrator = orchestrator

    def remote(self, module: str, method: str, /, *args: Any, **kwargs: Any) -> Any:
        if module == "orchestrator":
            assert method == "_select_orchestrator"
            return "small" if self.orchestrator else None
        assert module == "small"
        try:
            return getattr(self.orchestrator, method)(*args, **kwargs)
        except Exception as error:
            raise RuntimeError(f"Remote method threw exception: {error!r}") from None
