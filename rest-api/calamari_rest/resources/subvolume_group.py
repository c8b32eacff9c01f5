"""Groups of CephFS subvolumes."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from calamari_rest.slashes import PATH
from cthulhu.resources.subvolume_group import SubvolumeGroupRow


class SubvolumeGroupCreate(InputSerializer):
    filesystem = serializers.CharField(max_length=255)
    name = serializers.CharField(max_length=255, help_text="ASCII letters, digits and `_ . -`")


class SubvolumeGroupRemove(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Delete it even if it is in use (see `used_by`), or may be"
    )


FACE = ResourceFace(
    name="subvolume_group",
    scope=Scope.CEPHFS,
    help="Groups of CephFS subvolumes. Only an empty one can be deleted.",
    row=SubvolumeGroupRow,
    in_cluster=True,
    id_pattern=PATH,
    create=SubvolumeGroupCreate,
    delete=True,
    commands=True,
    arguments={"remove": SubvolumeGroupRemove},
    bulk=False,
    timeout=70.0,
)
