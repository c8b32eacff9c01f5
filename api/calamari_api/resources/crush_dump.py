"""The CRUSH map as `osd crush dump` prints it, with its version."""

from __future__ import annotations

from typing import Any

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class CrushDumpRow(msgspec.Struct):
    version: int
    """Version of the CRUSH map, for `crush_map?prior_version=`"""
    devices: list[dict[str, Any]]
    types: list[dict[str, Any]]
    buckets: list[dict[str, Any]]
    """Includes the shadow buckets of device classes (`default~ssd`)"""
    rules: list[dict[str, Any]]
    tunables: dict[str, Any]
    choose_args: dict[str, Any]
    """Weight sets, such as the balancer's"""


RESOURCE = Resource(
    name="crush_dump",
    scope=Scope.CRUSH,
    help="The CRUSH map as `ceph osd crush dump` prints it; weights are in units of 1/65536.",
    row=CrushDumpRow,
    in_cluster=True,
    singleton=True,
)
