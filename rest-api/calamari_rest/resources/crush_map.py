from __future__ import annotations

from collections.abc import Mapping
from typing import IO, Any

from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.exceptions import ParseError
from rest_framework.parsers import BaseParser
from rest_framework.request import Request

from calamari_api.resources.crush_map import RESOURCE
from calamari_rest.faces import face_of
from calamari_rest.inputs import Parameter, WholeNumber, read_parameters
from calamari_rest.openapi import EndpointSchema
from calamari_rest.remote import caller_of, rpc
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.rpc.client import Reply

TIMEOUT = 90.0
PRIOR_VERSION = Parameter(
    "prior_version",
    WholeNumber(max_value=2**31 - 1),
    "Version of the map that was edited (`version` of `crush_dump`); 409 if it is outdated",
)
ACCEPT_RISKS = Parameter(
    "accept_risks",
    serializers.CharField(trim_whitespace=False),
    "A risk to accept: its code, or an entry `accept` of a refusal's `risks`",
    many=True,
)


class PlainTextParser(BaseParser):
    """UTF-8 text, with or without a byte order mark."""

    media_type = "text/plain"

    def parse(
        self,
        stream: IO[bytes],
        media_type: str | None = None,
        parser_context: Mapping[str, Any] | None = None,
    ) -> Any:
        try:
            return stream.read().decode("utf-8-sig")
        except UnicodeDecodeError as error:
            raise ParseError(f"The body is not UTF-8: {error.reason}") from error


class CrushMapSchema(EndpointSchema):
    """The body is text; the other fields are query parameters."""

    def get_request_serializer(self) -> Any:
        return str if self.method == "POST" else None

    def get_override_parameters(self) -> list[Any]:
        parameters = super().get_override_parameters()
        if self.method == "POST":
            parameters += map(self._query_parameter, (PRIOR_VERSION, ACCEPT_RISKS))
        return parameters


class CrushMapViewSet(ResourceViewSet):
    """POST takes text only and, as in the original, answers 200 with the request's id."""

    parser_classes = (PlainTextParser,)
    schema = CrushMapSchema()

    def create(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        text = serializers.CharField(trim_whitespace=False).run_validation(_text(request.data))
        body: dict[str, Any] = {"text": text}
        for name, value in read_parameters(request, (PRIOR_VERSION,)):
            body[name] = int(value)
        if accepted := read_parameters(request, (ACCEPT_RISKS,)):
            body["accept_risks"] = [entry for _, entry in accepted]
        reply = rpc().create(
            self.endpoint.name, body, fsid=fsid, caller=caller_of(request), timeout=TIMEOUT
        )
        return self.passed(request, Reply(200, reply.body, reply.headers))


def _text(data: Any) -> str:
    """Without a body, REST framework passes an empty form."""
    return data if isinstance(data, str) else ""


FACE = face_of(RESOURCE, create=None, collection_actions={"post": "create"}, view=CrushMapViewSet)
