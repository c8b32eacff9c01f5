from __future__ import annotations

from typing import Any

import msgspec
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.osd_config import OsdConfigRow


class OsdConfigUpdate(InputSerializer):
    def get_fields(self) -> dict[str, Any]:
        names = (member.encode_name for member in msgspec.structs.fields(OsdConfigRow))
        return {name: serializers.BooleanField(required=False) for name in names}


class OsdConfigViewSet(ResourceViewSet):
    """The original answers 403, not 400, to a body that is not a set of flags."""

    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        try:
            return super().validated(request, serializer_class)
        except ValidationError as error:
            error.status_code = 403
            raise


FACE = ResourceFace(
    name="osd_config",
    scope=Scope.CONFIG,
    help="Cluster-wide flags of the OSD map.",
    row=OsdConfigRow,
    in_cluster=True,
    singleton=True,
    update=OsdConfigUpdate,
    view=OsdConfigViewSet,
)
