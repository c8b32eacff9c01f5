"""How full the cluster is, in the original's four numbers."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class StatsRow(msgspec.Struct):
    """How full the cluster is."""

    kb: int
    """KiB of raw space"""
    kb_used: int
    kb_avail: int
    num_objects: int
    """Objects in all pools, not counting replicas"""


RESOURCE = Resource(
    name="stats",
    scope=Scope.CLUSTER,
    help="Cluster usage totals; `df` has the details.",
    row=StatsRow,
    in_cluster=True,
    singleton=True,
)
