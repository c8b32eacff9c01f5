"""The interface's types for the disk inventory."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any, NamedTuple, Self

import msgspec

from ..drives import Device, Devices
from .errors import OrchestratorValidationError


class InventoryFilter:
    """Only hosts with one of the labels, and only these hosts. None: whatever they are."""

    def __init__(
        self, labels: Collection[str] | None = None, hosts: Collection[str] | None = None
    ) -> None:
        self.labels = labels
        self.hosts = hosts

    def takes(self, host: str, labels: Iterable[str]) -> bool:
        return (self.hosts is None or host in self.hosts) and (
            self.labels is None or not set(self.labels).isdisjoint(labels)
        )


class InventoryHost:
    """A host and its disks."""

    def __init__(
        self,
        name: str,
        devices: Devices | None = None,
        labels: list[str] | None = None,
        addr: str | None = None,
    ) -> None:
        self.name = name
        self.addr = addr or name
        self.devices = devices or Devices()
        self.labels = labels or []

    def to_json(self) -> dict[str, Any]:
        return {
            "name": self.name,
            "addr": self.addr,
            "devices": self.devices.to_json(),
            "labels": self.labels,
        }

    @classmethod
    def from_json(cls, data: dict[str, Any]) -> Self:
        """Raises OrchestratorValidationError."""
        unknown = data.keys() - {"name", "addr", "devices", "labels"}
        if unknown or not {"name", "devices"} <= data.keys():
            raise OrchestratorValidationError("A host has name, devices, labels and addr")
        try:
            devices = Devices(Device.from_json(device) for device in data["devices"])
        except msgspec.ValidationError as error:
            raise OrchestratorValidationError(f"Failed to read inventory: {error}") from None
        return cls(data["name"], devices, data.get("labels"), data.get("addr"))

    @staticmethod
    def get_host_names(hosts: Iterable[InventoryHost]) -> list[str]:
        return [host.name for host in hosts]

    def __repr__(self) -> str:
        return f"<InventoryHost>({self.name})"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, InventoryHost) and self.to_json() == other.to_json()

    __hash__ = None  # type: ignore[assignment]


class DeviceLightLoc(NamedTuple):
    """The disk whose light is meant."""

    host: str
    dev: str
    """Its id, such as `ABC1234DEF567-1R1234_ABC8DE0Q`"""
    path: str
