from __future__ import annotations

from typing import Any

from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_api.resources.osd_config import RESOURCE
from calamari_rest.faces import face_of
from calamari_rest.inputs import InputSerializer
from calamari_rest.viewsets import ResourceViewSet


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


FACE = face_of(RESOURCE, view=OsdConfigViewSet)
