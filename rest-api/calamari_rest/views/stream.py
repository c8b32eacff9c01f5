"""`GET /api/v2/stream`: server-sent events."""

from __future__ import annotations

from django.db import connections
from django.http import HttpResponse, StreamingHttpResponse
from drf_spectacular.types import OpenApiTypes
from drf_spectacular.utils import OpenApiParameter, extend_schema
from rest_framework.request import Request

from calamari_rest.base import CalamariView
from calamari_rest.negotiation import JsonForErrors
from calamari_rest.openapi import tagged
from calamari_rest.problems import ProblemError
from calamari_rest.roles import clusters_of_request, role_of_request
from calamari_rest.stream import TooManyStreams, hub
from calamari_rest.stream_permissions import filter_for, same_role

EVENT_STREAM = "text/event-stream; charset=UTF-8"


class StreamView(CalamariView):
    """Live changes as server-sent events; docs/dev/wire.md describes the messages. A custom role gets
    only those about resources that it may read, and a caller with some clusters only those about
    them."""

    resource = "stream"
    serves_limited = True
    content_negotiation_class = JsonForErrors
    schema = tagged("stream")

    @extend_schema(
        summary="Stream of changes",
        operation_id="stream",
        parameters=[
            OpenApiParameter(
                "Last-Event-ID",
                str,
                OpenApiParameter.HEADER,
                description="Resume after this message",
            ),
            OpenApiParameter(
                "last_event_id",
                str,
                description="Same as Last-Event-ID, for clients that cannot set headers",
            ),
        ],
        responses={(200, "text/event-stream"): OpenApiTypes.STR},
    )
    def get(self, request: Request) -> StreamingHttpResponse:
        after = request.headers.get("Last-Event-ID") or request.query_params.get("last_event_id")
        try:
            transform = filter_for(role_of_request(request), clusters_of_request(request))
            subscription = hub().subscribe(after, transform, same_role(request))
        except TooManyStreams as error:
            raise ProblemError(
                503, "too_many_streams", str(error), headers={"Retry-After": "10"}
            ) from error
        # The stream may live for minutes and needs no database.
        connections.close_all()
        self.headers["Cache-Control"] = "no-store"
        return StreamingHttpResponse(
            subscription,
            content_type=EVENT_STREAM,
            headers={"X-Accel-Buffering": "no"},
        )

    @extend_schema(exclude=True)
    def head(self, request: Request) -> HttpResponse:
        return HttpResponse(content_type=EVENT_STREAM)
