from __future__ import annotations

from typing import Any

from rest_framework import serializers
from rest_framework.request import Request

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import Parameter, WholeNumber
from calamari_rest.problems import ProblemError
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.pg import PgDetail, PgListedRow


class PgViewSet(ResourceViewSet):
    """Below a pool, only the placement groups of that pool are found."""

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        super().initial(request, *args, **kwargs)
        pgid, pool = kwargs.get("id"), kwargs.get("parent")
        if pgid and pool and int(pgid.partition(".")[0]) != int(pool):
            raise ProblemError(404, "not_found", f"Object of type pg with id {pgid} not found")


FACE = ResourceFace(
    name="pg",
    scope=Scope.PG,
    help="Placement groups of the cluster or of one pool. Paginate on large clusters: pages are "
    "fetched pool by pool.",
    row=PgDetail,
    listed=PgListedRow,
    in_cluster=True,
    below={"pool": "pool"},
    id_pattern=r"[0-9]{1,10}\.[0-9a-f]{1,8}",
    commands=True,
    details={"query": dict[str, Any]},
    query=(
        Parameter("pool", WholeNumber(max_value=2**31 - 1), "Only PGs of the pool with this id"),
        Parameter(
            "state",
            serializers.RegexField(r"^[a-z_+]{1,255}\Z"),
            "Only PGs whose state includes this one (degraded), or is exactly this combination "
            "(active+clean)",
        ),
        Parameter(
            "osd",
            WholeNumber(max_value=2**31 - 1),
            "Only PGs with this OSD in their up or acting set",
        ),
        Parameter(
            "stuck",
            serializers.BooleanField(),
            "Only stuck PGs (`ceph pg dump_stuck`): inactive, unclean, stale, undersized or "
            "degraded for `mon_pg_stuck_threshold` seconds",
        ),
        Parameter(
            "stats",
            serializers.BooleanField(),
            "Include scrub times and usage, which is more expensive for the manager. Implied by "
            "sorting by, filtering by or selecting one of those fields",
        ),
    ),
    timeout=90,
    view=PgViewSet,
)
