"""The ViewSet behind every endpoint: validates input, calls cthulhu and forwards its reply."""

from __future__ import annotations

from typing import Any, ClassVar

import msgspec
from django.http import HttpResponse, HttpResponseNotModified
from django.http.response import HttpResponseBase
from msgspec.structs import asdict
from rest_framework.exceptions import PermissionDenied, UnsupportedMediaType
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.viewsets import ViewSet

from calamari_api.formats import CLUSTER
from calamari_api.risks import DATA_LOST, DELETES_COPY, RisksOnly
from calamari_api.scopes import Permission
from cthulhu import wire
from cthulhu.rpc.client import Options, Reply

from .base import CalamariView, json_response
from .bulk import BULK_TIMEOUT, validated_objects
from .cluster_names import resolved
from .faces import ResourceFace
from .inputs import InputSerializer, read_body, read_parameters
from .listing import Pairs, linked_page
from .openapi import EndpointSchema
from .permissions import permits
from .problems import ProblemError
from .remote import caller_of, rpc
from .roles import GrantedRole, role_of_request
from .serializers import serializer_of

DEFAULT_PAGE_SIZE = "10"

DELETING_RISKS = DATA_LOST, DELETES_COPY
"""An update that accepts one of these risks needs the permission to delete."""

PAGING = frozenset({"page", "page_size", "limit", "cursor"})


class _Page(msgspec.Struct):
    """A page from cthulhu, with cursors if requested; the rows are not decoded."""

    count: int
    results: msgspec.Raw
    next: str | None = None
    previous: str | None = None


class ResourceViewSet(CalamariView, ViewSet):
    """Implements all that a ResourceFace can declare. Subclass it for custom behaviour."""

    endpoint: ClassVar[ResourceFace]
    parent_parameter: str | None = None
    """Set on routes below another resource: the query parameter its id becomes."""
    schema = EndpointSchema()
    forwards_conditions = True

    @property
    def resource(self) -> str:
        return self.endpoint.name

    @property
    def serves_limited(self) -> bool:
        return self.endpoint.serves_limited

    def input_serializers(self) -> dict[str, type[InputSerializer]]:
        found = {
            "POST": self.endpoint.create,
            "PATCH": self.endpoint.update,
            "PUT": self.endpoint.replace,
        }
        return {method: serializer for method, serializer in found.items() if serializer}

    def list(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        query = read_parameters(request, self.endpoint.query)
        if self.parent_parameter:
            query = [pair for pair in query if pair[0] != self.parent_parameter]
            query.append((self.parent_parameter, kwargs["parent"]))
        options = [
            (name, resolved(request, text, "fsid") if name == "fsid__eq" else text)
            for name, text in self.endpoint.list_query(request)
        ]
        if self.endpoint.paginated or any(name in PAGING for name, _ in options):
            return self._page(request, fsid, query, options)
        return self.passed(request, self._listed(request, fsid, query + options))

    def retrieve(
        self, request: Request, id: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        return self._get(request, id, fsid, None)

    def named_view(
        self, request: Request, id: str, detail: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        return self._get(request, id, fsid, detail)

    def create(self, request: Request, fsid: str | None = None, **kwargs: Any) -> HttpResponseBase:
        body = self.validated(request, self.endpoint.create)
        if self.parent_parameter:
            body[self.parent_parameter] = kwargs["parent"]
        reply = rpc().create(self.endpoint.name, body, **self._options(request, fsid))
        return self.passed(request, reply)

    def partial_update(
        self, request: Request, id: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        body = self.validated(request, self.endpoint.update)
        reply = rpc().update(self.endpoint.name, id, body, **self._options(request, fsid))
        return self.passed(request, reply)

    def replace(
        self, request: Request, id: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        body = self.validated(request, self.endpoint.replace)
        reply = rpc().replace(self.endpoint.name, id, body, **self._options(request, fsid))
        return self.passed(request, reply)

    def update_singleton(self, request: Request, fsid: str | None = None) -> HttpResponseBase:
        body = self.validated(request, self.endpoint.update)
        reply = rpc().update(self.endpoint.name, None, body, **self._options(request, fsid))
        return self.passed(request, reply)

    def destroy(
        self, request: Request, id: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        body = self._optional_body(request, self.endpoint.deletion)
        reply = rpc().delete(self.endpoint.name, id, body, **self._options(request, fsid))
        return self.passed(request, reply)

    def bulk_update(
        self, request: Request, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        return self._bulk(request, fsid, self.endpoint.update)

    def bulk_destroy(
        self, request: Request, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        return self._bulk(request, fsid, self.endpoint.deletion)

    def _bulk(
        self, request: Request, fsid: str | None, update: type[InputSerializer] | None
    ) -> HttpResponseBase:
        objects = validated_objects(request, self.endpoint, update, kwargs=self.kwargs)
        for each in objects if request.method == "PATCH" else ():
            self._require_may_delete(request, each)
        for each in objects if self.endpoint.id_pattern == CLUSTER else ():
            each["id"] = resolved(request, str(each["id"]), "id")
        options = self._options(request, fsid) | {"timeout": BULK_TIMEOUT}
        reply = rpc().bulk(self.endpoint.name, request.method or "", objects, **options)
        return self.passed(request, reply)

    def commands(
        self, request: Request, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        reply = rpc().commands(self.endpoint.name, **self._options(request, fsid))
        return self.passed(request, reply)

    def valid_commands(
        self, request: Request, id: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        reply = rpc().valid_commands(self.endpoint.name, id, **self._options(request, fsid))
        return self.passed(request, reply)

    def command_is_valid(
        self, request: Request, id: str, command: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        reply = rpc().valid_commands(self.endpoint.name, id, **self._options(request, fsid))
        valid = any(
            command in commands for entry in reply.decode().values() for commands in entry.values()
        )
        return Response({"valid": valid})

    def apply(
        self, request: Request, id: str, command: str, fsid: str | None = None, **kwargs: Any
    ) -> HttpResponseBase:
        body = self._optional_body(request, self.endpoint.arguments.get(command))
        if self.endpoint.hides_objects and self._hidden_scopes(request):
            self._get(request, id, fsid, None)  # raises 404 if the role cannot see it
        reply = rpc().apply(self.endpoint.name, id, command, body, **self._options(request, fsid))
        return self.passed(request, reply)

    def _optional_body(
        self, request: Request, serializer: type[InputSerializer] | None
    ) -> dict[str, Any] | None:
        """Return the body of a command or DELETE. The original ignores it, so a call that takes only
        `accept_risks` may still have one that is not JSON."""
        try:
            return self.validated(request, serializer) if serializer else None
        except UnsupportedMediaType:
            if serializer is not serializer_of(RisksOnly):
                raise
            return None

    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        assert serializer_class is not None, (
            f"{self.endpoint.name} routes a verb without a serializer"
        )
        partial = request.method == "PATCH"
        body = read_body(request, serializer_class, partial=partial, kwargs=self.kwargs)
        if partial:
            self._require_may_delete(request, body)
        return body

    def _require_may_delete(self, request: Request, update: dict[str, Any]) -> None:
        """Raise PermissionDenied if the update deletes data, and the caller's role may not."""
        codes = [entry.partition(":")[0] for entry in update.get("accept_risks", ())]
        deleting = [f"`{name}`" for name in self.endpoint.deleting if update.get(name)]
        deleting += [f"Accepting `{code}`" for code in DELETING_RISKS if code in codes]
        if deleting and not permits(role_of_request(request), self, "DELETE"):
            raise PermissionDenied(f"{deleting[0]} deletes data, which this role may not")

    def passed(self, request: Request, reply: Reply) -> HttpResponseBase:
        """Forward cthulhu's reply byte for byte, except to the browsable API."""
        headers = dict(reply.headers)
        if reply.status == 304:
            return HttpResponseNotModified(headers=headers)
        if _wants_html(request):
            headers.pop(wire.ETAG, None)
            headers.pop(wire.ETAG_FIELDS, None)
            data = reply.decode() if reply.body else None
            return Response(data, status=reply.status, headers=headers)
        if not reply.body:
            return HttpResponse(status=reply.status, headers=headers)
        return json_response(reply.body, reply.status, headers)

    def _get(
        self, request: Request, id: str, fsid: str | None, detail: str | None
    ) -> HttpResponseBase:
        query = read_parameters(request, self.endpoint.detail_query.get(detail or "", ()))
        if self.parent_parameter:
            query.append((self.parent_parameter, self.kwargs["parent"]))
        reply = rpc().get(
            self.endpoint.name, id, detail=detail, **self._options(request, fsid, query)
        )
        return self.passed(request, reply)

    def _listed(self, request: Request, fsid: str | None, query: Pairs) -> Reply:
        return rpc().list(self.endpoint.name, **self._options(request, fsid, query))

    def _options(self, request: Request, fsid: str | None, query: Pairs | None = None) -> Options:
        """RPC options; `query` is for reads."""
        options = Options(fsid=fsid, caller=caller_of(request), timeout=self.endpoint.timeout)
        if query is not None:
            query = query + self._hidden_scopes(request)
            options |= {"query": query, "if_none_match": _if_none_match(request)}
        elif self.parent_parameter and wire.IF_MATCH in request.headers:
            options["query"] = [(self.parent_parameter, self.kwargs["parent"])]
        return options

    def _hidden_scopes(self, request: Request) -> Pairs:
        role = role_of_request(request)
        return [
            (wire.HIDDEN_SCOPES, scope.value)
            for scope in self.endpoint.combines
            if isinstance(role, GrantedRole) and Permission.READ not in role.grants.get(scope, ())
        ]

    def _page(
        self, request: Request, fsid: str | None, query: Pairs, options: Pairs
    ) -> HttpResponseBase:
        """A numbered or cursor page: cthulhu's reply with links added."""
        given = dict(options)
        by_cursor = "limit" in given or "cursor" in given
        number = int(given.get("page", "1"))
        size = int(given.get("page_size", DEFAULT_PAGE_SIZE))
        if not by_cursor:
            options = [pair for pair in options if pair[0] not in ("page", "page_size")]
            options += [("page", str(number)), ("page_size", str(size))]
        reply = self._listed(request, fsid, query + options)
        if reply.status == 304:
            return self.passed(request, reply)
        page = msgspec.json.decode(reply.body, type=_Page)
        if not by_cursor and number > (last := max(1, -(-page.count // size))):
            raise _no_such_page(number, last)
        linked = linked_page(request, asdict(page), None if by_cursor else number, size)
        body = msgspec.json.encode(linked)
        return self.passed(request, Reply(reply.status, body, dict(reply.headers)))


def _no_such_page(number: int, last: int) -> ProblemError:
    return ProblemError(
        400,
        "invalid_page",
        f"There is no page {number}: the last one is {last}",
        errors={"page": [f"The last page is {last}"]},
    )


def _wants_html(request: Request) -> bool:
    return bool(request.accepted_renderer.format == "api")


def _if_none_match(request: Request) -> str | None:
    """If-None-Match with cthulhu's ETags: compressed replies carry weak ones."""
    given = request.META.get("HTTP_IF_NONE_MATCH")
    if not given or _wants_html(request):
        return None
    return str(given).replace("W/", "")
