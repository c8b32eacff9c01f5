"""The space and the load of each VM and Kubernetes namespace."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Parameter, Resource
from calamari_api.formats import PATH, one_of
from calamari_api.owners import PLATFORMS
from calamari_api.scopes import Scope


class OwnerUsageRow(msgspec.Struct, kw_only=True):
    """The volumes of a VM, of a Kubernetes namespace, or else of a whole platform."""

    id: str
    """Such as `proxmox:100`, `kubernetes:shop` or `cinder`"""
    kind: Annotated[str, one_of(*PLATFORMS)]
    """The platform"""
    label: str
    """Such as `the Kubernetes namespace shop`"""
    images: int = 0
    """The number of its images, without those in the trash"""
    subvolumes: int = 0
    """The number of its subvolumes"""
    size: int = 0
    """The sizes of its images and the quotas of its subvolumes, in bytes"""
    used_bytes: int = 0
    """What they hold, before replication and without snapshots"""
    unmeasured: int = 0
    """How many of them are missing in `used_bytes`, such as images without an object map"""
    ops: float | None = None
    """The operations per second of those that `load` lists. null: not asked for, or not known yet"""
    bytes: float | None = None
    """The bytes that they read and write per second"""


RESOURCE = Resource(
    name="owner_usage",
    scope=Scope.CLUSTER,
    combines=(Scope.RBD, Scope.CEPHFS),
    help="The space and the load of owned volumes, summed up by VM and by Kubernetes namespace.",
    row=OwnerUsageRow,
    in_cluster=True,
    list_only=True,
    id_pattern=PATH,
    timeout=70,
    query=(Parameter("load", bool, "Also measure the load. Ask again every few seconds"),),
)
