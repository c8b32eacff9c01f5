"""`cluster/<fsid>/metrics/batch`: all metrics of a page in one reply."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, Final

from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_rest.inputs import Parameter, read_parameters
from calamari_rest.problems import ProblemError, exception_handler
from cthulhu.metrics.readings import StoreUnavailable
from cthulhu.rpc.client import LostRemote, RpcError

from . import forecast, schemas
from .objects import Objects
from .times import RANGE_PARAMETERS, read_range
from .views import LIMIT, MetricsView, documented, graph_of, top_of, unavailable

MAX_PARTS: Final = 60
_TEXT: Final = 8000

_graphs = Parameter(
    "graphs",
    serializers.CharField(max_length=_TEXT),
    "Comma-separated graph ids; `<id>:<object>` for a graph of an object, such as `osd_ops:3`",
)
_lists = Parameter(
    "lists",
    serializers.CharField(max_length=_TEXT),
    "Comma-separated ids of top lists",
)
_forecast = Parameter("forecast", serializers.BooleanField(), "Include the capacity forecast")


class BatchView(MetricsView):
    """Several graphs over one time range, top lists and the forecast in one call. Each part has
    either `data` or its own `problem`."""

    @documented(
        "cluster_metrics_batch",
        "Batch query",
        schemas.BatchSerializer,
        _graphs,
        *RANGE_PARAMETERS,
        _lists,
        LIMIT,
        _forecast,
    )
    def get(self, request: Request, fsid: str) -> HttpResponseBase:
        parameters = (_graphs, _lists, _forecast, LIMIT, *RANGE_PARAMETERS)
        params = dict(read_parameters(request, parameters))
        times = read_range(params)
        graphs = _names(params, "graphs")
        lists = _names(params, "lists")
        if len(graphs) + len(lists) > MAX_PARTS:
            raise ValidationError({"graphs": [f"More than {MAX_PARTS} parts in one request"]})
        objects = Objects.of_known_cluster(request, fsid)

        def graph(text: str) -> dict[str, Any]:
            id, colon, object_id = text.partition(":")
            given = object_id if colon else None
            # The list is split at commas and trimmed, so a name has these two characters escaped
            named = given and given.replace("%2C", ",").replace("%20", " ")
            work = partial(graph_of, objects, id, named, times)
            return {"graph": id, "object": given, **_part(request, work)}

        found: dict[str, Any] = {
            "graphs": [graph(text) for text in graphs],
            "lists": [
                {"list": id, **_part(request, partial(top_of, objects, id, params))} for id in lists
            ],
            "forecast": None,
        }
        if params.get("forecast") == str(True):
            found["forecast"] = _part(request, partial(forecast.forecast, objects))
        return self.respond(request, found)


def _names(params: dict[str, Any], name: str) -> Sequence[str]:
    """Unique ids, in order. Raises ValidationError for an empty one."""
    if name not in params:
        return ()
    found = [each.strip() for each in params[name].split(",")]
    if not all(found):
        raise ValidationError({name: ["Contains an empty id; separate ids with single commas"]})
    return list(dict.fromkeys(found))


def _part(request: Request, work: Callable[[], dict[str, Any]]) -> dict[str, Any]:
    try:
        return {"data": work(), "problem": None}
    except StoreUnavailable as error:
        failure: Exception = unavailable(error)
    except (ProblemError, ValidationError, RpcError, LostRemote) as error:
        failure = error
    return {"data": None, "problem": exception_handler(failure, {"request": request}).data}
