"""Who uses an object of any kind of storage."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Route, Scope
from calamari_rest.inputs import Parameter
from calamari_rest.slashes import PATH
from cthulhu.resources.used_by import UsedBy

KINDS = (
    *("pool", "rbd_image", "filesystem", "subvolume_group", "subvolume"),
    *("bucket", "s3_user", "s3_key", "cephx_user"),
)
FRESH = Parameter("fresh", serializers.BooleanField(), "Read the cluster now, as a deletion does")

FACE = ResourceFace(
    name="used_by",
    scope=Scope.CLUSTER,
    combines=(Scope.POOL, Scope.RBD, Scope.CEPHFS, Scope.NFS, Scope.S3, Scope.CEPHX),
    help="What is in an object, what uses it, and what deleting it would damage. It also needs the "
    "permission to read the object. The id of an S3 key is `<user>/<access key>`.",
    row=UsedBy,
    in_cluster=True,
    id_pattern=PATH,
    details=dict.fromkeys(KINDS, UsedBy),
    detail_query=dict.fromkeys(KINDS, (FRESH,)),
    urls=tuple(
        Route(f"/used_by/{kind}/(?P<id>{PATH})", {"get": "named_view"}, {"detail": kind})
        for kind in KINDS
    ),
    timeout=70.0,
)
