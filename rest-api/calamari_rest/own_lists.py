"""Lists of the REST API's own objects (users, tokens, the audit trail), with the same filters,
sorting and pagination as cthulhu's lists."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, ClassVar

import msgspec
from django.db.models import Q
from drf_spectacular.openapi import AutoSchema
from drf_spectacular.utils import OpenApiParameter
from rest_framework import serializers
from rest_framework.request import Request

from cthulhu.listing.parameters import Listing, parse
from cthulhu.listing.rows import query_rows
from cthulhu.persistence.listing import Table, query_table

from .faces import ResourceFace
from .listing import Pairs, linked_page
from .openapi import list_or_page, page_of


def listed(
    request: Request,
    endpoint: ResourceFace,
    rows: Sequence[msgspec.Struct],
    row_type: type[msgspec.Struct],
    id_of: Callable[[Any], Any],
) -> Any:
    """In-memory rows, ordered by `id_of`: a list, or a page of it."""
    listing = _listing(endpoint.list_query(request))
    if listing is None:
        return msgspec.to_builtins(rows)
    found = query_rows(listing, rows, id_of, row_type)
    if isinstance(found, dict):
        found = linked_page(request, found, listing.page, listing.page_size)
    return msgspec.to_builtins(found)


def listed_of_table(
    request: Request,
    endpoint: ResourceFace,
    table: Table,
    condition: Q,
    rows_of: Callable[[Sequence[Any]], Sequence[Any]],
) -> Any:
    """A page of a table: numbered, unless a cursor or a limit is given."""
    options = endpoint.list_query(request)
    if not any(name in ("limit", "cursor", "page") for name, _ in options):
        options.append(("page", "1"))
    listing = _listing(options)
    assert listing is not None
    page = query_table(listing, table, condition)
    made = {row["id"]: row for row in rows_of(page.records)}
    found = page.reply(listing, lambda record: made[record.pk])
    return linked_page(request, found, listing.page, listing.page_size)


def _listing(options: Pairs) -> Listing | None:
    query: dict[str, list[str]] = {}
    for name, text in options:
        query.setdefault(name, []).append(text)
    return parse(query)


class OwnListSchema(AutoSchema):
    """Documents the list of a view that has a ResourceFace as `own_list`."""

    tag: ClassVar[str]

    def get_tags(self) -> list[str]:
        return [self.tag]

    def get_operation_id(self) -> str:
        made: str = super().get_operation_id()
        if self._is_own_list and not self._endpoint.paginated:
            return made.removesuffix("_retrieve") + "_list"
        return made

    def get_override_parameters(self) -> list[Any]:
        if not self._is_own_list:
            return super().get_override_parameters()
        return [
            OpenApiParameter(each.name, _kind(each.field), description=each.help)
            for each in self._endpoint.parameters
        ]

    def get_response_serializers(self) -> Any:
        if not self._is_own_list:
            return super().get_response_serializers()
        if self._endpoint.paginated:
            return {"200": page_of(self._endpoint)}
        return {"200": list_or_page(self, self._endpoint)}

    @property
    def _endpoint(self) -> ResourceFace:
        endpoint: ResourceFace = getattr(self.view, "own_list")  # noqa: B009 - of our views only
        return endpoint

    @property
    def _is_own_list(self) -> bool:
        return self.method == "GET" and getattr(self.view, "action", "list") in ("list", None)

    def _is_list_view(self, serializer: Any = None) -> bool:
        # The superclass would wrap what we documented in one more list.
        return False if self._is_own_list else super()._is_list_view(serializer)


def _kind(field: Any) -> type:
    for kind, plain in (
        (serializers.BooleanField, bool),
        (serializers.IntegerField, int),
        (serializers.FloatField, float),
    ):
        if isinstance(field, kind):
            return plain
    return str
