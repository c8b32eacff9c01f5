"""RBD pools and their namespaces."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from calamari_rest.slashes import PATH
from cthulhu.resources.rbd_namespace import RbdNamespaceRow


class RbdNamespaceCreate(InputSerializer):
    pool = serializers.CharField(max_length=1024, help_text="Name of the pool")
    name = serializers.CharField(max_length=255, help_text="Without `/` and `@`")


class RbdNamespaceUpdate(InputSerializer):
    mirroring = serializers.ChoiceField(("disabled", "image", "pool"), required=False)
    force = serializers.BooleanField(
        required=False,
        help_text="Disable the mode `pool`, although the other cluster then deletes its images",
    )


FACE = ResourceFace(
    name="rbd_namespace",
    scope=Scope.RBD,
    help="The namespaces of RBD pools, with their totals, mirroring and problems of access.",
    row=RbdNamespaceRow,
    in_cluster=True,
    id_pattern=PATH,
    create=RbdNamespaceCreate,
    update=RbdNamespaceUpdate,
    delete=True,
    bulk=False,
    deleting=("force",),
)
