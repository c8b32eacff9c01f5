from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import Parameter
from cthulhu.resources.load import LoadRow

SOURCES = ("rbd_image", "fs_client", "s3_user", "rados_client")

FACE = ResourceFace(
    name="load",
    scope=Scope.CLUSTER,
    combines=(Scope.RBD, Scope.CEPHFS, Scope.S3, Scope.POOL),
    help="Who causes the load: the busiest images, CephFS clients, S3 users and RADOS clients. "
    "Sources are measured while somebody reads them: ask again every few seconds.",
    row=LoadRow,
    in_cluster=True,
    singleton=True,
    query=(Parameter("source", serializers.ChoiceField(SOURCES), "Only this source"),),
)
