"""`cluster/<fsid>/metrics` and `server/<fqdn>/metrics`."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any, Final, TypeVar

import msgspec
from django.conf import settings
from django.http.response import HttpResponseBase
from drf_spectacular.utils import OpenApiParameter, extend_schema
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_agent.protocol.rbd_load import component_of
from calamari_agent.protocol.rbd_spec import Spec
from calamari_rest.base import CalamariView, json_response
from calamari_rest.inputs import Parameter, WholeNumber, read_parameters
from calamari_rest.openapi import tagged
from calamari_rest.problems import ProblemError
from calamari_rest.remote import caller_of, rpc
from cthulhu.metrics.measures import (
    MEASURES,
    SCOPES,
    TOP_LIST,
    TOP_LISTS,
    Scope,
    TopList,
    measures_of,
)
from cthulhu.metrics.names import component
from cthulhu.metrics.readings import StoreUnavailable

from . import forecast, latest, schemas
from .catalogue import GRAPH, GRAPHS
from .graph_data import filled, graph_data
from .graphs.graph import Graph
from .missing import AGENT, NOTHING, missing_for
from .objects import Objects
from .times import RANGE_PARAMETERS, TimeRange, read_range

F = TypeVar("F", bound=Callable[..., Any])

MAX_ROWS: Final = 1000
DEFAULT_ROWS: Final = 10

_object = Parameter(
    "object",
    serializers.CharField(max_length=255),
    "Id of the pool, OSD or RBD image, FQDN of the host, name of the monitor or MDS; not for graphs"
    " of the cluster",
)
_window = Parameter(
    "window",
    WholeNumber(max_value=latest.WINDOWS[-1]),
    "Averaging window in seconds, rounded up to one of "
    f"{', '.join(map(str, latest.WINDOWS[1:]))}; 0: the newest point",
)
LIMIT: Final = Parameter(
    "limit",
    WholeNumber(min_value=1, max_value=MAX_ROWS),
    f"Maximum number of rows, {DEFAULT_ROWS} by default",
)
_scope = Parameter(
    "scope",
    serializers.ChoiceField([str(scope) for scope in SCOPES]),
    "Object type: cluster (the default), pool, osd or host",
)
_names = Parameter(
    "measures",
    serializers.CharField(max_length=500),
    "Comma-separated measures of that scope; all by default",
)


def documented(id: str, summary: str, reply: Any, *parameters: Parameter) -> Callable[[F], F]:
    """Describes a GET and its query parameters for OpenAPI."""
    query = [OpenApiParameter(it.name, _schema_of(it), description=it.help) for it in parameters]
    return extend_schema(operation_id=id, summary=summary, responses=reply, parameters=query)


def _schema_of(parameter: Parameter) -> dict[str, Any]:
    field = parameter.field
    if isinstance(field, serializers.ChoiceField):
        return {"type": "string", "enum": list(field.choices)}
    if isinstance(field, serializers.IntegerField):
        return {"type": "integer", "minimum": field.min_value, "maximum": field.max_value}
    if isinstance(field, serializers.BooleanField):
        return {"type": "boolean"}
    return {"type": "string"}


class MetricsView(CalamariView):
    """Encodes replies with msgspec, and returns 503 if the store cannot be read."""

    resource = "metrics"
    schema = tagged("metrics")

    def handle_exception(self, exc: Exception) -> Response:
        if isinstance(exc, StoreUnavailable):
            exc = unavailable(exc)
        return super().handle_exception(exc)

    def respond(self, request: Request, data: Any) -> HttpResponseBase:
        if request.accepted_renderer.format == "api":
            return Response(msgspec.to_builtins(data))
        return json_response(msgspec.json.encode(data))


class CatalogueView(MetricsView):
    """All graphs of this cluster and its objects, and the list of those objects."""

    @documented("cluster_metrics", "Catalogue", schemas.CatalogueSerializer)
    def get(self, request: Request, fsid: str) -> HttpResponseBase:
        objects = Objects.of_known_cluster(request, fsid)
        return self.respond(
            request,
            {
                "interval": settings.CALAMARI_METRICS_INTERVAL,
                "graphs": [_row(graph, {"fsid": component(fsid)}) for graph in GRAPHS],
                "measures": [
                    {name: getattr(measure, name) for name in ("name", "scope", "unit", "title")}
                    for measure in MEASURES
                ],
                "objects": {
                    "pool": objects.pools(),
                    "osd": [osd.id for osd in objects.osds().values()],
                    "host": objects.hosts(),
                    "mon": objects.mons(),
                    "mds": objects.mdss(),
                },
            },
        )


class GraphView(MetricsView):
    """The data of one graph. `state` and `message` explain missing data."""

    @documented(
        "cluster_metrics_graph",
        "Graph data",
        schemas.GraphDataSerializer,
        _object,
        *RANGE_PARAMETERS,
    )
    def get(self, request: Request, fsid: str, id: str) -> HttpResponseBase:
        params = dict(read_parameters(request, (_object, *RANGE_PARAMETERS)))
        times = read_range(params)
        objects = Objects.of_known_cluster(request, fsid)
        return self.respond(request, graph_of(objects, id, params.get("object"), times))


class HostCatalogueView(MetricsView):
    """All graphs of a host."""

    serves_limited = True

    @documented("server_metrics", "Catalogue", schemas.HostCatalogueSerializer)
    def get(self, request: Request, parent: str) -> HttpResponseBase:
        rpc().get("server", parent, caller=caller_of(request))
        names = {"host": component(parent)}
        graphs = [_row(graph, names) for graph in GRAPHS if graph.scope is Scope.HOST]
        interval = settings.CALAMARI_METRICS_INTERVAL
        return self.respond(request, {"interval": interval, "graphs": graphs})


class HostGraphView(MetricsView):
    """The data of one graph of a host."""

    serves_limited = True

    @documented(
        "server_metrics_graph", "Graph data", schemas.GraphDataSerializer, *RANGE_PARAMETERS
    )
    def get(self, request: Request, parent: str, id: str) -> HttpResponseBase:
        params = dict(read_parameters(request, RANGE_PARAMETERS))
        times = read_range(params)
        server = rpc().get("server", parent, caller=caller_of(request)).decode()
        graph, names = _graph(id, Scope.HOST), {"host": component(parent)}
        missing = AGENT if server.get("managed") is False else NOTHING
        return self.respond(request, graph_data(graph, names, parent, times, lambda: missing))


class LatestView(MetricsView):
    """The latest values of all objects of a scope, as one list per measure, compact enough for
    10,000 OSDs."""

    @documented(
        "cluster_metrics_latest", "Latest values", schemas.LatestSerializer, _scope, _names, _window
    )
    def get(self, request: Request, fsid: str) -> HttpResponseBase:
        params = dict(read_parameters(request, (_scope, _names, _window)))
        scope = Scope(params.get("scope", str(Scope.CLUSTER)))
        known = {measure.name: measure for measure in measures_of(scope)}
        names = params["measures"].split(",") if "measures" in params else list(known)
        unknown = [name for name in names if name not in known]
        if unknown:
            raise ValidationError(
                {"measures": [f"There is no {unknown[0]!r} of {scope}: {', '.join(known)}"]}
            )
        objects = Objects.of_known_cluster(request, fsid)
        window = latest.rounded(int(params.get("window", "0")))
        measures = [known[name] for name in dict.fromkeys(names)]
        return self.respond(request, latest.table(objects, scope, measures, window))


class TopListsView(MetricsView):
    """The available top lists."""

    @documented("cluster_metrics_top_lists", "Top lists", schemas.TopListSerializer(many=True))
    def get(self, request: Request, fsid: str) -> HttpResponseBase:
        Objects.of_known_cluster(request, fsid)
        return self.respond(request, [_top_row(each) for each in TOP_LISTS])


class TopView(MetricsView):
    """The objects with the highest values, such as the slowest OSDs; computed once per interval."""

    @documented("cluster_metrics_top", "Top list", schemas.TopSerializer, LIMIT, _window)
    def get(self, request: Request, fsid: str, id: str) -> HttpResponseBase:
        params = dict(read_parameters(request, (LIMIT, _window)))
        objects = Objects.of_known_cluster(request, fsid)
        return self.respond(request, top_of(objects, id, params))


class ForecastView(MetricsView):
    """When the cluster will be nearfull, from a linear fit of past usage."""

    @documented("cluster_metrics_forecast", "Capacity forecast", schemas.ForecastSerializer)
    def get(self, request: Request, fsid: str) -> HttpResponseBase:
        objects = Objects.of_known_cluster(request, fsid)
        return self.respond(request, forecast.forecast(objects))


def unavailable(error: StoreUnavailable) -> ProblemError:
    return ProblemError(503, "metrics_unavailable", str(error), headers={"Retry-After": "10"})


def graph_of(objects: Objects, id: str, given: str | None, times: TimeRange) -> dict[str, Any]:
    """The data of a graph; `given` is the object that the caller names.

    Raises ProblemError and RpcError (404), ValidationError, StoreUnavailable.
    """
    graph = _graph(id)
    identifier = _identifier(graph, given)
    names = {"fsid": component(objects.fsid)}
    if identifier is not None and graph.scope is Scope.RBD_IMAGE:
        # It need not exist: a removed image keeps its history.
        try:
            names[str(graph.scope)] = component_of(Spec.of_image(identifier))
        except ValueError as error:
            raise ProblemError(404, "not_found", str(error)) from error
    elif identifier is not None:
        identifier = objects.checked(graph.scope, identifier)
        names[str(graph.scope)] = component(identifier)
    series = [target.expression for target in graph.targets]
    why_empty = partial(missing_for, objects, graph.scope, series, [identifier or ""])
    return graph_data(graph, names, identifier, times, why_empty)


def top_of(objects: Objects, id: str, params: dict[str, str]) -> dict[str, Any]:
    """One top list. Raises ProblemError (404), StoreUnavailable."""
    found = TOP_LIST.get(id)
    if found is None:
        raise ProblemError(404, "not_found", f"There is no list {id}")
    window = latest.rounded(int(params["window"])) if "window" in params else found.window
    limit = int(params.get("limit", str(DEFAULT_ROWS)))
    return latest.top(objects, found, window, limit)


def _row(graph: Graph, names: dict[str, str]) -> dict[str, Any]:
    """Substitutes `names` in the targets and leaves other placeholders."""
    targets = [
        {"legend": target.legend, "target": filled(target.expression, names)}
        for target in graph.targets
    ]
    shown = "id", "scope", "title", "unit", "kind", "targets", "help", "sparse", "needs"
    return {name: getattr(graph, name) for name in shown} | {"targets": targets}


def _top_row(found: TopList) -> dict[str, Any]:
    return {
        "id": found.id,
        "title": found.title,
        "scope": found.measure.scope,
        "measure": found.measure.name,
        "unit": found.measure.unit,
        "window": found.window,
    }


def _graph(identifier: str, scope: Scope | None = None) -> Graph:
    found = GRAPH.get(identifier)
    if found is None or scope not in (None, found.scope):
        raise ProblemError(404, "not_found", f"There is no graph {identifier}")
    return found


def _identifier(graph: Graph, given: str | None) -> str | None:
    """Raises ValidationError for a missing or unexpected object."""
    if not graph.scope.has_objects:
        if given is not None:
            raise ValidationError({"object": [f"{graph.id} has no object"]})
        return None
    if given is None:
        raise ValidationError(
            {"object": [f"Required: the {graph.scope} that {graph.id} should show"]}
        )
    return given
