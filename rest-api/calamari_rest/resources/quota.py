from __future__ import annotations

from calamari_rest.faces import ResourceFace, Route, Scope
from cthulhu.resources.quota import QuotaRow

FACE = ResourceFace(
    name="quota",
    scope=Scope.CLUSTER,
    combines=(Scope.CEPHFS, Scope.S3),
    help="Subvolumes, buckets and S3 users that have a quota, with the days until it is full.",
    row=QuotaRow,
    in_cluster=True,
    urls=(Route("/quota", {"get": "list"}),),
)
