"""The OSDs that serve PGs in each state. The agent counts, so no PG has to be fetched."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class OsdPgStateRow(msgspec.Struct):
    """A PG state, and the OSDs that serve placement groups in it."""

    id: str
    """One state, such as degraded"""
    pgs: int
    """Placement groups in this state"""
    osd_count: int
    """OSDs that serve some of them"""
    osds: list[int]
    """Ids of these OSDs"""


RESOURCE = Resource(
    name="osd_pg_state",
    scope=Scope.OSD,
    help="Each current PG state, with the OSDs that hold PGs in it. Counts only: "
    "?fields=id,pgs,osd_count; selected states: ?id__in=degraded,stale.",
    row=OsdPgStateRow,
    in_cluster=True,
    id_pattern=r"[a-z_]{1,40}",
)
