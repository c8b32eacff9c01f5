"""Which disks an OSD service of cephadm may take. In doubt, a disk counts as taken."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from ..orchestrator.drives import Device
from ..orchestrator.drives.disk import size_of
from ..orchestrator.drives.filters import refusal
from ..orchestrator.specs import DeviceSelection, SpecInvalid
from .state import Host, Service

NO_DISK = {"model": "no-disk-has-this-model"}
"""The `data_devices` of a service that is never to create an OSD."""
ROLES = ("data_devices", "db_devices", "wal_devices")


def applies_to(service: Service, host: Host) -> bool:
    takes_disks = service.type == "osd" and service.options.get("data_devices") != NO_DISK
    return takes_disks and not service.unmanaged and service.fitting([host], ignore_case=True) != []


def may_take(service: Service, disk: Device, role: str = "data_devices") -> bool:
    """As soon as the disk is empty."""
    selection = _selection(service, role)
    if selection is None or "actuators" in selection.filters:
        return True
    if selection.paths:
        # The inventory does not say where a link such as /dev/disk/by-path/… leads
        return any(path == disk.path or path.startswith("/dev/disk/") for path in selection.classes)
    logic = str(service.options.get("filter_logic", "AND")).upper()
    # `refusal` rejects ZFS volumes and network disks by their paths, but cephadm takes them
    variants = _as_compared(replace(disk, path=""))
    return any(refusal(selection, logic, variant) is None for variant in variants)


def formatted(service: Service, disks: Sequence[Device]) -> Iterator[Device]:
    """Of one host's disks. A path that the inventory lacks, such as a volume, has no identity."""
    roles = [role for role in ROLES if service.sets(role)]
    for disk in disks:
        if disk.available and any(may_take(service, disk, role) for role in roles):
            yield disk
    listed = {disk.path for disk in disks}
    for selection in filter(None, (_selection(service, role) for role in roles)):
        yield from (Device(path) for path in selection.classes if path not in listed)


def _selection(service: Service, role: str) -> DeviceSelection | None:
    try:
        return DeviceSelection.from_json(service.options.get(role) or {})
    except SpecInvalid:  # a later Ceph may have more fields
        return None


def _as_compared(disk: Device) -> list[Device]:
    """cephadm reads a size as it is printed, in binary units, but converts between units by 1000."""
    size = size_of(disk) or 0
    others = (size * 0.97, size * 1.03)
    return [disk, *(replace(disk, sys_api=disk.sys_api | {"size": each}) for each in others)]
