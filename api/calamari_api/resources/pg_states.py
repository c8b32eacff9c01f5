"""The states of all placement groups, run-length encoded by pool, for the UI's PG map."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope

Runs = list[tuple[int, int]]


class PgStatesRow(msgspec.Struct):
    """The states of a pool's placement groups."""

    id: int
    """Id of the pool"""
    name: str
    """Name of the pool"""
    pg_num: int
    """Number of placement groups"""
    states: list[str]
    """States that occur, such as active+clean; unknown: not reported yet"""
    runs: Runs
    """Run-length encoding from PG 0 on: pairs of an index into `states` and a count. The counts add
    up to `pg_num`"""


RESOURCE = Resource(
    name="pg_states",
    scope=Scope.PG,
    help="The states of all PGs by pool, in a compact form for drawing a map. X-Calamari-Age is "
    "the age of the oldest data.",
    row=PgStatesRow,
    in_cluster=True,
    timeout=90,
)
