from __future__ import annotations

from typing import Any

import msgspec
from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_api.resources.cephx_key import RESOURCE
from calamari_rest.base import json_response
from calamari_rest.faces import face_of
from calamari_rest.remote import rpc
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.rpc.cephx_keys import fetch_key


class CephxKeyViewSet(ResourceViewSet):
    def create(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        user = self.validated(request, self.endpoint.create)["user"]
        key = fetch_key(rpc(), user, **self._options(request, fsid))
        return json_response(msgspec.json.encode(key), headers={"Cache-Control": "no-store"})


FACE = face_of(RESOURCE, view=CephxKeyViewSet)
