"""Monitors: the mon map, with the quorum according to their newest reports."""

from __future__ import annotations

from typing import Any

import msgspec

from calamari_api.declaration import Detail, Resource
from calamari_api.formats import HOST
from calamari_api.scopes import Scope


class MonRow(msgspec.Struct):
    """A monitor."""

    name: str
    rank: int
    in_quorum: bool
    leader: bool
    server: str | None
    """FQDN of the host"""
    addr: str


RESOURCE = Resource(
    name="mon",
    scope=Scope.CLUSTER,
    help="Monitors of the cluster.",
    row=MonRow,
    in_cluster=True,
    id_pattern=HOST,
    details={"status": Detail("The monitor's own status", dict[str, Any] | None)},
)
