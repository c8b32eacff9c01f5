"""`metrics/board`: saved sets of graphs."""

from __future__ import annotations

from datetime import datetime
from typing import Any, Final

import msgspec
from django.contrib.auth.models import User
from django.db import IntegrityError, transaction
from django.db.models import Q, QuerySet
from django.http import HttpResponse
from drf_spectacular.utils import extend_schema, extend_schema_view
from rest_framework import serializers
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.viewsets import ViewSet

from calamari_rest.base import CalamariView
from calamari_rest.faces import ResourceFace
from calamari_rest.inputs import InputSerializer, read_body
from calamari_rest.limits import Clusters, dump_clusters, parse_clusters, within
from calamari_rest.models import MetricsBoard
from calamari_rest.openapi import EMPTY
from calamari_rest.own_lists import OwnListSchema, listed
from calamari_rest.problems import ProblemError, conflict
from calamari_rest.roles import Role, clusters_of_request, role_of_request

from .catalogue import GRAPH
from .times import read_range

MAX_BOARDS: Final = 100
MAX_GRAPHS: Final = 48
MAX_VARIABLES: Final = 20
DEFAULTS: Final = {"from": "-24h", "until": "now", "compare": False, "variables": {}}
SAVED_WITH: Final = "saved_with"
"""In a board's content: the clusters that its author was limited to."""


class BoardGraph(InputSerializer):
    """One graph on a board."""

    graph = serializers.CharField(max_length=64, help_text="Its id in the catalogue")
    fsid = serializers.CharField(
        max_length=64, required=False, allow_null=True, help_text="null: the selected cluster"
    )
    object = serializers.CharField(
        max_length=255,
        required=False,
        allow_null=True,
        help_text="The graph's `object`; null: taken from the board's variables",
    )

    def validate_fsid(self, value: str | None) -> str | None:
        if value and not within(frozenset({value}), clusters_of_request(self.context["request"])):
            raise serializers.ValidationError("Must be the fsid of one of your clusters")
        return value

    def validate_graph(self, value: str) -> str:
        if value not in GRAPH:
            raise serializers.ValidationError(f"There is no graph {value}")
        return value


class _Board(serializers.Serializer[Any]):
    def get_fields(self) -> dict[str, Any]:
        return super().get_fields() | {
            "from": serializers.CharField(
                max_length=40,
                required=False,
                help_text="Start of the time range, as for a graph; -24h by default",
            ),
            "until": serializers.CharField(
                max_length=40, required=False, help_text="now by default"
            ),
        }


class BoardSerializer(_Board):
    id = serializers.IntegerField()
    name = serializers.CharField()
    owner = serializers.CharField(help_text="Username of the owner")
    mine = serializers.BooleanField()
    shared = serializers.BooleanField(help_text="Visible to all users")
    graphs = BoardGraph(many=True)
    compare = serializers.BooleanField(help_text="Overlay the previous period")
    variables = serializers.DictField(
        child=serializers.CharField(),
        help_text="The selected object for each variable, such as host, pool or osd",
    )
    created = serializers.DateTimeField()
    changed = serializers.DateTimeField()


class BoardCreate(_Board, InputSerializer):
    name = serializers.CharField(max_length=100)
    shared = serializers.BooleanField(required=False)
    graphs = serializers.ListField(
        child=BoardGraph(), max_length=MAX_GRAPHS, help_text="In display order"
    )
    compare = serializers.BooleanField(required=False)
    variables = serializers.DictField(
        child=serializers.CharField(max_length=255, allow_blank=True), required=False
    )

    def validate_variables(self, value: dict[str, str]) -> dict[str, str]:
        if len(value) > MAX_VARIABLES or any(not 0 < len(name) <= 64 for name in value):
            raise serializers.ValidationError(
                f"At most {MAX_VARIABLES}, with names of 1 to 64 characters"
            )
        return value

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        known: dict[str, Any] = self.context.get("known", {})
        params = {
            name: attrs.get(name, known.get(name, DEFAULTS[name])) for name in ("from", "until")
        }
        read_range(params)
        return attrs


class BoardUpdate(BoardCreate):
    """Omitted fields are unchanged."""


class BoardRow(msgspec.Struct):
    id: int
    name: str
    owner: str
    mine: bool
    shared: bool
    graphs: list[dict[str, Any]]
    compare: bool
    variables: dict[str, str]
    created: datetime
    changed: datetime
    from_: str = msgspec.field(name="from")
    until: str


BOARD_LIST = ResourceFace(name="metrics_board", help="Boards of graphs.", row=BoardSerializer)


class BoardSchema(OwnListSchema):
    tag = "metrics"


@extend_schema_view(
    list=extend_schema(operation_id="metrics_board_list", summary="List boards"),
    create=extend_schema(
        operation_id="metrics_board_create",
        request=BoardCreate,
        responses={201: BoardSerializer},
        summary="Create a board",
    ),
    retrieve=extend_schema(
        operation_id="metrics_board_retrieve", responses=BoardSerializer, summary="Get a board"
    ),
    partial_update=extend_schema(
        operation_id="metrics_board_update",
        request=BoardUpdate,
        responses=BoardSerializer,
        summary="Update a board",
    ),
    destroy=extend_schema(
        operation_id="metrics_board_destroy", responses={204: EMPTY}, summary="Delete a board"
    ),
)
class BoardViewSet(CalamariView, ViewSet):
    """Boards of graphs: your own and shared ones. Only the owner or a superuser can change a
    board."""

    resource = "metrics_board"
    serves_limited = True
    schema = BoardSchema()
    own_list = BOARD_LIST

    def input_serializers(self) -> dict[str, type[InputSerializer]]:
        return {"POST": BoardCreate, "PATCH": BoardUpdate}

    def list(self, request: Request) -> Response:
        boards = _visible(request).select_related("owner").order_by("id")
        clusters = clusters_of_request(request)
        shown = (board for board in boards if within(_clusters_of(board), clusters))
        rows = [msgspec.convert(_row(board, request), BoardRow) for board in shown]
        return Response(listed(request, BOARD_LIST, rows, BoardRow, lambda row: row.id))

    def create(self, request: Request) -> Response:
        values = read_body(request, BoardCreate)
        owner = _user(request)
        if MetricsBoard.objects.filter(owner=owner).count() >= MAX_BOARDS:
            raise ProblemError(409, "too_many", f"A user may have {MAX_BOARDS} boards at most")
        board = MetricsBoard(owner=owner, content=dict(DEFAULTS))
        _save(request, board, values)
        return Response(_row(board, request), status=201)

    def retrieve(self, request: Request, id: str) -> Response:
        return Response(_row(_found(request, id), request))

    def partial_update(self, request: Request, id: str) -> Response:
        board = _changeable(request, id)
        _save(request, board, read_body(request, BoardUpdate, partial=True, known=board.content))
        return Response(_row(board, request))

    def destroy(self, request: Request, id: str) -> HttpResponse:
        _changeable(request, id).delete()
        return HttpResponse(status=204)


def _user(request: Request) -> User:
    user = request.user
    assert isinstance(user, User)
    return user


def _visible(request: Request) -> QuerySet[MetricsBoard]:
    if role_of_request(request) is Role.SUPERUSER:
        return MetricsBoard.objects.all()
    return MetricsBoard.objects.filter(Q(owner=_user(request)) | Q(shared=True))


def _clusters_of(board: MetricsBoard) -> Clusters:
    """Those that it may name. An object without an fsid may be of any that its author had."""
    graphs = board.content["graphs"]
    named = frozenset(graph["fsid"] for graph in graphs if graph["fsid"])
    loose = [graph["object"] for graph in graphs if not graph["fsid"]]
    if not any([*loose, *board.content["variables"].values()]):
        return named
    authors = parse_clusters(board.content.get(SAVED_WITH))
    return None if authors is None else authors | named


def _found(request: Request, identifier: str) -> MetricsBoard:
    board = _visible(request).select_related("owner").filter(pk=int(identifier)).first()
    if board is None or not within(_clusters_of(board), clusters_of_request(request)):
        raise ProblemError(404, "not_found", f"There is no board {identifier}")
    return board


def _changeable(request: Request, identifier: str) -> MetricsBoard:
    board = _found(request, identifier)
    if board.owner != request.user and role_of_request(request) is not Role.SUPERUSER:
        raise ProblemError(403, "permission_denied", "Only its owner may change a board")
    return board


def _save(request: Request, board: MetricsBoard, values: dict[str, Any]) -> None:
    """Raises a 409 problem when the owner has another board of that name."""
    board.name = values.pop("name", board.name)
    board.shared = values.pop("shared", board.shared)
    if "graphs" in values:
        values["graphs"] = [{"fsid": None, "object": None, **each} for each in values["graphs"]]
    board.content = {
        **board.content,
        **values,
        SAVED_WITH: dump_clusters(clusters_of_request(request)),
    }
    try:
        with transaction.atomic():
            board.save()
    except IntegrityError as error:
        raise conflict("name", "You have a board with that name already") from error


def _row(board: MetricsBoard, request: Request) -> dict[str, Any]:
    return {
        "id": board.pk,
        "name": board.name,
        "owner": board.owner.get_username(),
        "mine": board.owner == request.user,
        "shared": board.shared,
        **{name: value for name, value in board.content.items() if name != SAVED_WITH},
        "created": board.created,
        "changed": board.changed,
    }


BOARDS: Final[dict[str, Any]] = {"get": "list", "post": "create"}
BOARD: Final[dict[str, Any]] = {
    "get": "retrieve",
    "patch": "partial_update",
    "delete": "destroy",
}
