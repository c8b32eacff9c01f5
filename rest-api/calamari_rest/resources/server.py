from __future__ import annotations

from typing import Any

from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_api.resources import log
from calamari_api.resources.server import RESOURCE
from calamari_rest.faces import HOST, Route, face_of
from calamari_rest.inputs import read_parameters
from calamari_rest.remote import caller_of, rpc
from calamari_rest.serializers import parameter_of
from calamari_rest.viewsets import ResourceViewSet

LINES = parameter_of(log.LINES)


class ServerViewSet(ResourceViewSet):
    """Adds a host's log files, which belong to the `log` scope."""

    @property
    def resource(self) -> str:
        is_log = "path" in self.kwargs or self.kwargs.get("detail") == "log"
        return "server_log" if is_log else super().resource

    def log_file(self, request: Request, id: str, path: str, **kwargs: Any) -> HttpResponseBase:
        query = read_parameters(request, (LINES,))
        caller = caller_of(request)
        reply = rpc().get("server", id, detail=f"log/{path}", query=query, caller=caller)
        return self.passed(request, reply)


FACE = face_of(
    RESOURCE,
    detail_query={"log_file": (LINES,)},
    more_routes=(
        Route(rf"/(?P<id>{HOST})/log/(?P<path>.{{1,1024}})", {"get": "log_file"}),
        # Old clients post to it with a trailing slash.
        Route(rf"/(?P<id>{HOST})/debug_job/", {"post": "apply"}, {"command": "debug_job"}),
    ),
    replies={"log_file": {"200": log.Lines}},
    view=ServerViewSet,
)
