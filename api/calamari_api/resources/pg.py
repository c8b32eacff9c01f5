"""Placement groups, from `pg dump pgs_brief` (with `?stats`: `pg ls`); scrubs and repairs."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Detail, Operation, Parameter, Resource
from calamari_api.formats import SOMETIMES
from calamari_api.inputs import Int32, matching
from calamari_api.scopes import Scope
from calamari_api.unclean_pgs import UncleanPgs


class PgRow(msgspec.Struct, gc=False):
    """A placement group."""

    id: str
    """Pool id and number, such as 1.2f"""
    pool: str
    """Name of the pool"""
    state: str
    """States joined by +, such as active+clean"""
    up: tuple[int, ...]
    """OSDs that CRUSH chose; 2147483647 stands for none"""
    acting: tuple[int, ...]
    """OSDs that serve it now; 2147483647 stands for none"""
    up_primary: int
    """Primary OSD of `up`, or -1 if there is none"""
    acting_primary: int
    """Primary OSD of `acting`, or -1 if there is none"""


class PgDetail(PgRow, gc=False):
    """A placement group with the result of `pg query`."""

    query: dict[str, Any] | None = None
    """The output of `ceph pg <id> query`"""
    query_error: str | None = None
    """Why the query failed, such as an unresponsive primary"""
    unclean: UncleanPgs | None = None
    """Why it is not clean, with the others that have this reason; null if it is clean, or if that
    is not known now"""


class PgListedRow(PgRow, gc=False):
    """A placement group; with `stats`, also its scrub times and size."""

    last_scrub: Annotated[str | None, SOMETIMES] = None
    """Time of the last scrub; only with `stats`"""
    last_deep_scrub: Annotated[str | None, SOMETIMES] = None
    """Time of the last deep scrub; only with `stats`"""
    objects: Annotated[int | None, SOMETIMES] = None
    """Objects that it holds; only with `stats`"""
    bytes: Annotated[int | None, SOMETIMES] = None
    """Their size; only with `stats`"""


RESOURCE = Resource(
    name="pg",
    scope=Scope.PG,
    help="Placement groups of the cluster or of one pool. Paginate on large clusters: pages are "
    "fetched pool by pool.",
    row=PgDetail,
    listed=PgListedRow,
    in_cluster=True,
    id_pattern=r"[0-9]{1,10}\.[0-9a-f]{1,8}",
    below={"pool": "pool"},
    timeout=90,
    query=(
        Parameter("pool", Int32, "Only PGs of the pool with this id"),
        Parameter(
            "state",
            Annotated[str, matching(r"[a-z_+]{1,255}")],
            "Only PGs whose state includes this one (degraded), or is exactly this combination "
            "(active+clean)",
        ),
        Parameter("osd", Int32, "Only PGs with this OSD in their up or acting set"),
        Parameter(
            "stuck",
            bool,
            "Only stuck PGs (`ceph pg dump_stuck`): inactive, unclean, stale, undersized or "
            "degraded for `mon_pg_stuck_threshold` seconds",
        ),
        Parameter(
            "stats",
            bool,
            "Include scrub times and usage, which is more expensive for the manager. Implied by "
            "sorting by, filtering by or selecting one of those fields",
        ),
    ),
    details={"query": Detail("The output of `ceph pg query`", dict[str, Any])},
    commands={
        "scrub": Operation(
            "Scrub the placement group",
            UPDATE,
            WITH_KEY,
            harmless="A scrub only reads and compares the replicas.",
        ),
        "deep_scrub": Operation(
            "Deep-scrub the placement group",
            UPDATE,
            WITH_KEY,
            harmless="A scrub only reads and compares the replicas.",
        ),
        "repair": Operation("Repair the placement group", UPDATE, WITH_KEY),
    },
)
