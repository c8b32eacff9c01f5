from __future__ import annotations

from typing import Any

import msgspec
from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_agent.protocol import cephx_hiding
from calamari_agent.protocol.sealing import OneTimeKey
from calamari_agent.protocol.secret_rule import hidden_text, scope_of_output
from calamari_api.resources.cli import RESOURCE, split_command
from calamari_rest.base import json_response
from calamari_rest.faces import Scope, face_of
from calamari_rest.permissions import may_update
from calamari_rest.remote import rpc
from calamari_rest.roles import role_of_request
from calamari_rest.viewsets import ResourceViewSet


class CliViewSet(ResourceViewSet):
    def create(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        """Output that can contain a secret travels sealed. Making a key pair takes a tenth of a
        second, so other commands get none."""
        role, body = role_of_request(request), self.validated(request, self.endpoint.create)
        scope = scope_of_output(*split_command(body["command"]))
        if scope is None:
            return super().create(request, fsid, **kwargs)
        ours = OneTimeKey()
        reply = rpc().create(
            "cli", {**body, "public_key": ours.public}, **self._options(request, fsid)
        )
        result = reply.decode()
        if "sealed" in result:
            for name, text in ours.unseal(result.pop("sealed")).items():
                if not may_update(role, Scope(scope)):
                    text = hidden_text(text)
                result[name] = (
                    text if may_update(role, Scope.CEPHX_KEY) else cephx_hiding.hidden(text)
                )
        return json_response(msgspec.json.encode(result), headers={"Cache-Control": "no-store"})


FACE = face_of(RESOURCE, view=CliViewSet)
