"""Snapshots of RBD images."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, Parameter
from calamari_rest.slashes import PATH
from cthulhu.resources.rbd_snapshot import RbdSnapshotRow


class RbdSnapshotCreate(InputSerializer):
    image = serializers.CharField(max_length=1024)
    name = serializers.CharField(max_length=255, help_text="Without `/` and `@`")


class RbdSnapshotUpdate(InputSerializer):
    name = serializers.CharField(
        max_length=4096, required=False, trim_whitespace=False, help_text="Without `/` and `@`"
    )
    protected = serializers.BooleanField(required=False, help_text="It cannot be deleted")


class RbdRollback(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Also if a client has the image open"
    )


FACE = ResourceFace(
    name="rbd_snapshot",
    scope=Scope.RBD,
    help="Snapshots of RBD images.",
    row=RbdSnapshotRow,
    in_cluster=True,
    id_pattern=PATH,
    create=RbdSnapshotCreate,
    update=RbdSnapshotUpdate,
    delete=True,
    bulk=False,
    commands=True,
    arguments={"rollback": RbdRollback},
    query=(
        Parameter(
            "image", serializers.CharField(max_length=1024), "Only those of the image with this id"
        ),
    ),
    timeout=70.0,
)
