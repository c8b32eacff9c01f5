from __future__ import annotations

from typing import Any

from rest_framework.request import Request

from calamari_api.resources.orphan_search import RESOURCE
from calamari_rest.faces import face_of
from calamari_rest.inputs import InputSerializer
from calamari_rest.viewsets import ResourceViewSet


class OrphanSearchViewSet(ResourceViewSet):
    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        """Add what the role may not read, which only a GET passes on by itself."""
        hidden = [scope for _, scope in self._hidden_scopes(request)]
        return super().validated(request, serializer_class) | {"hidden_scopes": hidden}


FACE = face_of(RESOURCE, view=OrphanSearchViewSet)
