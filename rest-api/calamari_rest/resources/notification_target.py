from __future__ import annotations

from typing import Any

from rest_framework.request import Request

from calamari_api.resources.notification_target import RESOURCE
from calamari_rest.faces import face_of
from calamari_rest.inputs import InputSerializer
from calamari_rest.links import public_url
from calamari_rest.viewsets import ResourceViewSet


class NotificationTargetViewSet(ResourceViewSet):
    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        body = super().validated(request, serializer_class)
        if serializer_class is self.endpoint.create:
            body.setdefault("calamari_url", public_url(request, "/"))
        return body


FACE = face_of(RESOURCE, view=NotificationTargetViewSet)
