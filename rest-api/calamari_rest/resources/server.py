from __future__ import annotations

from typing import Any

from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.request import Request

from calamari_rest.faces import HOST, ResourceFace, Route, Scope
from calamari_rest.inputs import InputSerializer, read_parameters
from calamari_rest.logs import LINES
from calamari_rest.openapi import RequestAcceptedSerializer
from calamari_rest.remote import caller_of, rpc
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.server import Doctor, Lines, PluginResultRow, ServerRow


class DebugJob(InputSerializer):
    cmd = serializers.CharField(
        max_length=100, help_text="A function of the agent that starts with ceph.selftest"
    )
    args = serializers.ListField(
        child=serializers.JSONField(), required=False, max_length=20, help_text="Its arguments"
    )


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


FACE = ResourceFace(
    name="server",
    scope=Scope.HOST,
    help="Hosts that run Ceph daemons. DELETE removes a host and its services from Calamari's "
    "records; it reappears when its agent reports again.",
    row=ServerRow,
    is_global=True,
    serves_limited=True,
    in_cluster=True,
    id_pattern=HOST,
    details={
        "doctor": Doctor,
        "grains": dict[str, Any],
        "log": list[str],
        "plugin": list[PluginResultRow],
    },
    detail_query={"log_file": (LINES,)},
    posts=("debug_job",),
    arguments={"debug_job": DebugJob},
    more_routes=(
        Route(rf"/(?P<id>{HOST})/log/(?P<path>.{{1,1024}})", {"get": "log_file"}),
        # Old clients post to it with a trailing slash.
        Route(rf"/(?P<id>{HOST})/debug_job/", {"post": "apply"}, {"command": "debug_job"}),
    ),
    replies={
        "log_file": {"200": Lines},
        "debug_job": {"202": RequestAcceptedSerializer},
    },
    view=ServerViewSet,
    delete=True,
    read_only_in_cluster=True,
)
