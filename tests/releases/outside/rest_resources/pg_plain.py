"""Placement groups."""

from __future__ import annotations

from cthulhu_resources.pg_plain import PgPlainRow

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import Parameter, WholeNumber

FACE = ResourceFace(
    name="pg_plain",
    scope=Scope.PG,
    help="Placement groups of the cluster or of one pool.",
    row=PgPlainRow,
    in_cluster=True,
    below={"pool": "pool"},
    id_pattern=r"[0-9]{1,10}\.[0-9a-f]{1,8}",
    commands=True,
    query=(Parameter("pool", WholeNumber(max_value=2**31 - 1), "Only those of this pool"),),
)
