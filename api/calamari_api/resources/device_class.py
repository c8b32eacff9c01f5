"""CRUSH device classes: hdd, ssd, nvme or custom ones."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import CRUSH_NAME
from calamari_api.inputs import UNSET, Input, Unset, at_most, matching
from calamari_api.scopes import Scope


class DeviceClassRow(msgspec.Struct):
    """A device class, the OSDs that have it, and the CRUSH rules that are limited to it."""

    id: str
    """The name"""
    name: str
    """Name of the device class"""
    osds: list[int]
    """Ids of the OSDs that have it"""
    crush_rules: list[int]
    """Ids of the CRUSH rules that are limited to it"""


class DeviceClassCreate(Input):
    name: Annotated[str, at_most(64), matching(CRUSH_NAME)]


class DeviceClassUpdate(Input):
    name: Annotated[str, at_most(64), matching(CRUSH_NAME)] | Unset = UNSET


RESOURCE = Resource(
    name="device_class",
    scope=Scope.CRUSH,
    help="Device classes, such as hdd and ssd, by which CRUSH rules select OSDs. A class that an "
    "OSD or a rule uses cannot be deleted.",
    row=DeviceClassRow,
    in_cluster=True,
    id_pattern=r"[A-Za-z0-9_.-]{1,64}",
    written="osds",
    unmeasured=True,
    create=Operation(
        "Create a device class",
        CREATE,
        WITH_KEY,
        DeviceClassCreate,
        harmless="No OSD or rule has a new class.",
    ),
    update=Operation(
        "Rename the device class",
        UPDATE,
        WITH_KEY,
        DeviceClassUpdate,
        harmless="OSDs and rules refer to a class by its id.",
    ),
    delete=Operation(
        "Delete the device class if nothing uses it",
        DELETE,
        WITH_KEY,
        harmless="A class that an OSD or a rule has is never deleted.",
    ),
)
