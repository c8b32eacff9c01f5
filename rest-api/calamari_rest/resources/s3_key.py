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
from cthulhu.resources.s3_key import S3Key
from cthulhu.rpc.s3_keys import fetch_key


class S3KeyInput(InputSerializer):
    user = serializers.CharField(max_length=1024, trim_whitespace=False)
    access_key = serializers.CharField(
        max_length=1024, required=False, help_text="By default the user's first own key"
    )


class S3KeyViewSet(ResourceViewSet):
    def create(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        body = self.validated(request, S3KeyInput)
        key = fetch_key(rpc(), body["user"], body.get("access_key"), **self._options(request, fsid))
        return json_response(msgspec.json.encode(key), headers={"Cache-Control": "no-store"})


FACE = ResourceFace(
    name="s3_key",
    scope=Scope.S3_KEY,
    help="Show the secret of an S3 key, with the endpoint and settings for aws and s3cmd. It "
    "changes nothing; it is a POST so that it is audited and needs more than the right to read.",
    row=S3Key,
    in_cluster=True,
    create=S3KeyInput,
    urls=(Route("/s3_key", {"post": "create"}),),
    replies={"create": {"200": S3Key}},
    timeout=60,
    view=S3KeyViewSet,
)
