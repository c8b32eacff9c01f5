"""Snapshots of CephFS subvolumes."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, Parameter
from calamari_rest.slashes import PATH
from cthulhu.resources.subvolume_snapshot import SubvolumeSnapshotRow


class SubvolumeSnapshotCreate(InputSerializer):
    subvolume = serializers.CharField(max_length=1024)
    name = serializers.CharField(max_length=255, help_text="ASCII letters, digits and `_ . -`")


FACE = ResourceFace(
    name="subvolume_snapshot",
    scope=Scope.CEPHFS,
    help="Snapshots of CephFS subvolumes.",
    row=SubvolumeSnapshotRow,
    in_cluster=True,
    id_pattern=PATH,
    create=SubvolumeSnapshotCreate,
    delete=True,
    bulk=False,
    query=(
        Parameter(
            "subvolume",
            serializers.CharField(max_length=1024),
            "Only those of the subvolume with this id. Required with more than 20 subvolumes",
        ),
    ),
    timeout=50.0,
)
