"""Authorization and error replies for the Graphite API. graphite-web runs in engine.py."""

from __future__ import annotations

from typing import Any

from django.http import HttpResponse, QueryDict
from msgspec.structs import replace
from rest_framework.exceptions import NotFound
from rest_framework.parsers import BaseParser, FormParser
from rest_framework.permissions import BasePermission
from rest_framework.request import Request
from rest_framework.views import APIView

from calamari_rest.base import CalamariView
from calamari_rest.negotiation import JsonForErrors
from calamari_rest.permissions import permits
from calamari_rest.problems import ProblemError
from calamari_rest.remote import caller_of, rpc
from calamari_rest.roles import clusters_of_request, role_of_request
from calamari_web.middleware import accepts_gzip
from cthulhu.metrics.names import component

from .evaluate import MetricsError, ask
from .wire import Answer, Expand, Find, Functions, Index, Job, Render

GRAPHITE_VERSION = "1.1.10"


class MayRead(BasePermission):
    """Requires read permission on metrics, for POST too: clients send long targets in a form.

    With a session, a POST still needs the CSRF token.
    """

    def has_permission(self, request: Request, view: APIView) -> bool:
        return bool(request.user.is_authenticated) and permits(
            role_of_request(request), view, "GET"
        )


class _AlwaysJson(JsonForErrors):
    """`?format=` is graphite's here, not Django REST framework's."""

    def select_parser(self, request: Request, parsers: Any) -> BaseParser | None:
        kind = request.content_type.partition(";")[0].strip().lower()
        return next((parser for parser in parsers if parser.media_type == kind), None)


class GraphiteView(CalamariView):
    """One graphite-web URL."""

    resource = "metrics"
    serves_limited = True
    permission_classes = [MayRead]
    parser_classes = [FormParser]
    content_negotiation_class = _AlwaysJson
    schema = None

    def job(self, request: Request, **names: str) -> Job:
        """The engine's job for this request."""
        raise NotFound

    def get(self, request: Request, **names: str) -> HttpResponse:
        try:
            answer = ask(replace(self.job(request, **names), below=_roots(request)))
        except MetricsError as error:
            raise _problem(error) from error
        assert isinstance(answer, Answer)
        response = HttpResponse(answer.body, content_type=answer.content_type)
        if answer.encoding:
            response.headers["Content-Encoding"] = answer.encoding
            response.headers["Content-Length"] = str(len(answer.body))
        response.headers["Cache-Control"] = "private, no-cache"
        return response


class FormView(GraphiteView):
    """Takes the same parameters in the body of a POST."""

    def post(self, request: Request, **names: str) -> HttpResponse:
        return self.get(request, **names)


class RenderView(FormView):
    """`/render`."""

    def job(self, request: Request, **names: str) -> Job:
        return Render(_pairs(request), gzip=accepts_gzip(request))


class FindView(FormView):
    """`/metrics/find`."""

    def job(self, request: Request, **names: str) -> Job:
        return Find(_pairs(request))


class ExpandView(FormView):
    """`/metrics/expand`."""

    def job(self, request: Request, **names: str) -> Job:
        return Expand(_pairs(request))


class IndexView(FormView):
    """`/metrics/index.json`."""

    def job(self, request: Request, **names: str) -> Job:
        return Index()


class FunctionsView(GraphiteView):
    """`/functions` and `/functions/<name>`."""

    def job(self, request: Request, **names: str) -> Job:
        return Functions(_pairs(request), names.get("name"))


class TagsView(FormView):
    """`/tags…`: there are no tagged series, and Grafana's editor keeps asking for them."""

    def get(self, request: Request, **names: str) -> HttpResponse:
        tag = names.get("tag")
        body = f'{{"tag":"{tag}","values":[]}}' if tag else "[]"
        return HttpResponse(body, content_type="application/json")


class VersionView(GraphiteView):
    """`/version`: which graphite-web's functions these are."""

    def get(self, request: Request, **names: str) -> HttpResponse:
        return HttpResponse(GRAPHITE_VERSION, content_type="text/plain; charset=UTF-8")


class NotFoundView(FormView):
    """Every other graphite-web URL: 404 for authorized users."""


def _roots(request: Request) -> list[str] | None:
    """The names below which a limited caller's series are. Raises LostRemote, RpcError."""
    clusters = clusters_of_request(request)
    if clusters is None:
        return None
    servers = rpc().list("server", query=[("fields", "fqdn")], caller=caller_of(request)).decode()
    return [
        *(
            f"{top}.cluster.{component(fsid)}"
            for fsid in clusters
            for top in ("ceph", "calamari.cthulhu")
        ),
        *(f"servers.{component(server['fqdn'])}" for server in servers),
    ]


def _pairs(request: Request) -> list[tuple[str, str]]:
    """The query's parameters, then the form's."""
    sources: list[QueryDict] = [request.query_params]
    if request.method == "POST" and isinstance(request.data, QueryDict):
        sources.append(request.data)
    return [(name, value) for each in sources for name, values in each.lists() for value in values]


def _problem(error: MetricsError) -> ProblemError:
    return ProblemError(
        error.status,
        error.code,
        error.detail,
        errors={error.field: [error.detail]} if error.field else None,
        headers={"Retry-After": "5"} if error.status == 503 else None,
    )
