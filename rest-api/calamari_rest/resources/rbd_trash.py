"""RBD images in the trash."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from calamari_rest.slashes import PATH
from cthulhu.resources.rbd_trash import RbdTrashRow


class RbdRestore(InputSerializer):
    name = serializers.CharField(max_length=255, required=False, help_text="By default its own")


class RbdPurge(InputSerializer):
    snapshots = serializers.BooleanField(
        required=False, help_text="Also if it has snapshots, protected ones too"
    )
    force = serializers.BooleanField(required=False, help_text="Also before `kept_until`")


FACE = ResourceFace(
    name="rbd_trash",
    scope=Scope.RBD,
    help="RBD images in the trash. Deleting one purges it: its data is gone for good.",
    row=RbdTrashRow,
    in_cluster=True,
    id_pattern=PATH,
    delete=True,
    bulk=False,
    commands=True,
    arguments={"restore": RbdRestore, "purge": RbdPurge},
    timeout=70.0,
)
