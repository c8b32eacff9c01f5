"""Types of CRUSH buckets: host, rack, root, ..."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class CrushTypeRow(msgspec.Struct):
    """A type of CRUSH bucket."""

    id: int
    """0 is an OSD; higher numbers are higher in the hierarchy"""
    name: str


RESOURCE = Resource(
    name="crush_type",
    scope=Scope.CRUSH,
    help="Types of CRUSH buckets, such as host, rack and root.",
    row=CrushTypeRow,
    in_cluster=True,
)
