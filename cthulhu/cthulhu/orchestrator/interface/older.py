"""The interface of Ceph 13 (Mimic), translated into today's.

It spoke of nodes instead of hosts, told reads from writes by their class, and took OSDs by their node.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from typing import Any, Generic, TypeVar

from ..drives import Device
from ..drives.disk import size_of
from ..specs import DeviceSelection, DriveGroupSpec, HostPlacementSpec, PlacementSpec, ServiceSpec
from .completion import Completion
from .descriptions import DaemonDescription
from .errors import OrchestratorValidationError
from .inventory import InventoryFilter as HostFilter
from .inventory import InventoryHost
from .orchestrator import Orchestrator
from .upgrades import UpgradeStatusSpec

T = TypeVar("T")


class _Older(Generic[T]):
    """A view of a completion."""

    is_read: bool

    def __init__(self, completion: Completion[T]) -> None:
        self.completion = completion

    @property
    def result(self) -> T | None:
        return self.completion.result

    @property
    def exception(self) -> Exception | None:
        return self.completion.exception

    @property
    def is_errored(self) -> bool:
        return self.completion.is_errored

    @property
    def is_complete(self) -> bool:
        return self.completion.is_finished

    @property
    def should_wait(self) -> bool:
        return self.completion.needs_result


class ReadCompletion(_Older[T]):
    """Complete when its result is there."""

    is_read = True


class WriteCompletion(_Older[T]):
    """First persistent, then effective, and only then complete. It is worth waiting for the first."""

    is_read = False

    @property
    def is_persistent(self) -> bool:
        return self.completion.has_result

    @property
    def is_effective(self) -> bool:
        return self.completion.is_effective

    @property
    def is_complete(self) -> bool:
        return self.is_errored or (self.is_persistent and self.is_effective)


@dataclass
class InventoryFilter:
    labels: Collection[str] | None = None
    nodes: Collection[str] | None = None


@dataclass
class InventoryDevice:
    """A disk. `size` is in bytes, `type` is `hdd` or `ssd`."""

    id: str
    type: str
    size: int | None
    blank: bool
    rotates: bool
    available: bool
    dev_id: str | None = None
    extended: dict[str, Any] = field(default_factory=dict)


@dataclass
class InventoryNode:
    name: str
    devices: list[InventoryDevice]


@dataclass
class ServiceLocation:
    """Where a daemon runs. `daemon_name` is the `a` of `mds.a`."""

    nodename: str | None
    daemon_name: str | None
    service_type: str | None
    container_id: str | None = None


@dataclass
class ServiceDescription:
    locations: list[ServiceLocation]


@dataclass
class OsdCreationSpec:
    """OSDs on one node: `drive_group` has the paths of its disks.

    `osd_id_claims` names, for each disk, the destroyed OSD that it replaces.
    """

    node: str
    drive_group: list[str]
    format: str = "bluestore"
    osd_id_claims: dict[str, int] = field(default_factory=dict)
    extended: dict[str, Any] = field(default_factory=dict)
    """Further fields of a DriveGroupSpec, such as `encrypted`"""

    def translated(self) -> DriveGroupSpec:
        """Raises OrchestratorValidationError, SpecInvalid."""
        claimed = [self.osd_id_claims.get(path) for path in sorted(self.drive_group)]
        if self.osd_id_claims and None in claimed:
            raise OrchestratorValidationError("Claim an OSD's id for each disk, or for none")
        claims = {self.node: [str(osd) for osd in claimed]} if self.osd_id_claims else {}
        return DriveGroupSpec(
            placement=PlacementSpec(hosts=[HostPlacementSpec(self.node)]),
            data_devices=DeviceSelection(paths=[*self.drive_group]),
            objectstore=self.format,  # type: ignore[arg-type]  # checked there
            osd_id_claims=claims,
            **self.extended,
        )


@dataclass
class StatelessServiceSpec:
    """Daemons such as MDS or RGW; `name` is that of the file system or zone."""

    name: str
    placement: PlacementSpec = field(default_factory=PlacementSpec)
    min_size: int = 1
    max_size: int = 1
    extended: dict[str, Any] = field(default_factory=dict)
    """Further fields of the service's specification"""


@dataclass
class UpgradeSpec:
    target_version: str | None = None


class OlderOrchestrator:
    """Adapts an Orchestrator for callers of the Mimic interface."""

    def __init__(self, orchestrator: Orchestrator) -> None:
        self._now = orchestrator

    def available(self) -> tuple[bool, str]:
        reachable, why, _ = self._now.available()
        return reachable, why

    def wait(self, completions: Iterable[ReadCompletion[Any] | WriteCompletion[Any]]) -> bool:
        """Take the operations further, without blocking. True when all are complete."""
        asked = list(completions)
        self._now.process([older.completion for older in asked])
        return all(older.is_complete for older in asked)

    def get_inventory(
        self, node_filter: InventoryFilter | None = None
    ) -> ReadCompletion[list[InventoryNode]]:
        wanted = node_filter or InventoryFilter()
        found = self._now.get_inventory(HostFilter(wanted.labels, wanted.nodes))
        return ReadCompletion(found.then(lambda hosts: [_node(host) for host in hosts]))

    def describe_service(
        self,
        service_type: str | None = None,
        service_id: str | None = None,
        node_name: str | None = None,
    ) -> ReadCompletion[ServiceDescription]:
        daemons = self._now.list_daemons(
            daemon_type=service_type, daemon_id=service_id, host=node_name
        )
        return ReadCompletion(
            daemons.then(lambda found: ServiceDescription([_location(one) for one in found]))
        )

    def create_osds(self, osd_spec: OsdCreationSpec) -> WriteCompletion[str]:
        return WriteCompletion(self._now.create_osds(osd_spec.translated()))

    def replace_osds(self, osd_spec: OsdCreationSpec) -> WriteCompletion[str]:
        """As `create_osds`, with an id claimed for each disk."""
        if not osd_spec.osd_id_claims:
            raise OrchestratorValidationError("`osd_id_claims` names the OSDs that are replaced")
        return self.create_osds(osd_spec)

    def remove_osds(self, node: str, osd_ids: list[str]) -> WriteCompletion[str]:
        """Of this node only; others are refused."""

        def remove(daemons: list[DaemonDescription]) -> Completion[str]:
            elsewhere = {str(osd) for osd in osd_ids} - {daemon.daemon_id for daemon in daemons}
            if elsewhere:
                raise OrchestratorValidationError(f"Not on {node}: osd.{', osd.'.join(elsewhere)}")
            return self._now.remove_osds(osd_ids)

        daemons = self._now.list_daemons(daemon_type="osd", host=node)
        return WriteCompletion(daemons.then(remove))

    def add_stateless_service(
        self, service_type: str, spec: StatelessServiceSpec
    ) -> WriteCompletion[list[str]]:
        fields = {"service_id": spec.name, "count": spec.max_size, **spec.extended}
        wanted = ServiceSpec(service_type=service_type, placement=spec.placement, **fields)
        return WriteCompletion(self._now.apply([wanted]))

    def remove_stateless_service(self, service_type: str, id_: str) -> WriteCompletion[str]:
        return WriteCompletion(self._now.remove_service(f"{service_type}.{id_}"))

    def upgrade_available(self) -> ReadCompletion[list[str]]:
        return ReadCompletion(self._now.upgrade_available())

    def upgrade_start(self, upgrade_spec: UpgradeSpec) -> WriteCompletion[str]:
        return WriteCompletion(self._now.upgrade_start(version=upgrade_spec.target_version))

    def upgrade_status(self) -> ReadCompletion[UpgradeStatusSpec]:
        return ReadCompletion(self._now.upgrade_status())


def _node(host: InventoryHost) -> InventoryNode:
    return InventoryNode(host.name, [_device(device) for device in host.devices.devices])


def _device(device: Device) -> InventoryDevice:
    size, free = size_of(device), bool(device.available)
    return InventoryDevice(
        id=device.path,
        type=device.human_readable_type,
        size=None if size is None else int(size),
        blank=free,
        rotates=device.human_readable_type == "hdd",
        available=free,
        dev_id=device.device_id,
    )


def _location(daemon: DaemonDescription) -> ServiceLocation:
    return ServiceLocation(daemon.hostname, daemon.daemon_id, daemon.daemon_type)
