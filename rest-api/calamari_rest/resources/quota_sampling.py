from __future__ import annotations

from calamari_rest.faces import ResourceFace, Route, Scope
from cthulhu.resources.quota_sampling import QuotaSamplingRow

FACE = ResourceFace(
    name="quota_sampling",
    scope=Scope.CLUSTER,
    combines=(Scope.CEPHFS, Scope.S3),
    help="For subvolumes, buckets and S3 users: whether `quota` lists all of them, or why not.",
    row=QuotaSamplingRow,
    in_cluster=True,
    urls=(Route("/quota_sampling", {"get": "list"}),),
)
