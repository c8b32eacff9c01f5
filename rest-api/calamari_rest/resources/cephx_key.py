from __future__ import annotations

from typing import Any

import msgspec
from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.request import Request

from calamari_rest.base import json_response
from calamari_rest.faces import ResourceFace, Route, Scope
from calamari_rest.inputs import InputSerializer
from calamari_rest.remote import rpc
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.cephx_key import CephxKey
from cthulhu.rpc.cephx_keys import fetch_key


class CephxKeyInput(InputSerializer):
    user = serializers.CharField(max_length=1024, help_text="Such as client.backup")


class CephxKeyViewSet(ResourceViewSet):
    def create(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        user = self.validated(request, CephxKeyInput)["user"]
        key = fetch_key(rpc(), user, **self._options(request, fsid))
        return json_response(msgspec.json.encode(key), headers={"Cache-Control": "no-store"})


FACE = ResourceFace(
    name="cephx_key",
    scope=Scope.CEPHX_KEY,
    help="Show a cephx user's key, with a keyring and a ceph.conf for its clients. It changes "
    "nothing; it is a POST so that it is audited and needs more than the right to read.",
    row=CephxKey,
    in_cluster=True,
    create=CephxKeyInput,
    urls=(Route("/cephx_key", {"post": "create"}),),
    replies={"create": {"200": CephxKey}},
    timeout=60,
    view=CephxKeyViewSet,
)
