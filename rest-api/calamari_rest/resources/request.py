from __future__ import annotations

import msgspec
from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_api.resources.request import RESOURCE
from calamari_rest.faces import Scope, face_of
from calamari_rest.permissions import may_update
from calamari_rest.roles import role_of_request
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.rpc.client import Reply


class RequestViewSet(ResourceViewSet):
    def passed(self, request: Request, reply: Reply) -> HttpResponseBase:
        """Withholds output that can contain a secret from roles that may not see it."""
        is_output = self.action == "named_view" and reply.status == 200
        row = reply.decode() if is_output else {}
        if scope := row.get("secret_scope"):
            if not may_update(role_of_request(request), Scope.COMMAND, Scope(scope)):
                row |= {"text": "", "offset": row["total"], "next": row["total"], "withheld": True}
            reply = Reply(200, msgspec.json.encode(row), {"Cache-Control": "no-store"})
        return super().passed(request, reply)


FACE = face_of(RESOURCE, view=RequestViewSet)
