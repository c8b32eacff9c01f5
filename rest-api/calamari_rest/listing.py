"""The query parameters of every list: field filters, sort, fields and pagination.

`cthulhu.listing` applies them. This module separates them from a resource's own parameters, which
take precedence, and from noise such as the `format=json` or `_=123` of old clients. A name that is
not a field and does not end in an operator such as `__gt` is ignored.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from typing import Any
from urllib.parse import urlencode

from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from cthulhu.wire import LIST_OPERATORS, LIST_WORDS, MAX_PAGE_SIZE

from .inputs import Parameter, WholeNumber, read_parameters
from .rows import described

Pairs = list[tuple[str, str]]

MAX_NAME = 200
_COUNT = {"min_value": 1, "max_value": 10**9 - 1}

PAGES = (
    Parameter("page", WholeNumber(**_COUNT), "Page number, starting at 1"),
    Parameter(
        "page_size",
        WholeNumber(min_value=1, max_value=MAX_PAGE_SIZE),
        "Rows per page, 10 by default",
    ),
)
CURSORS = (
    Parameter(
        "limit",
        WholeNumber(**_COUNT),
        "Maximum number of rows (up to 1000), with cursor links to the next and previous ones. "
        "Unlike page numbers, cursors stay valid when rows are added or removed",
    ),
    Parameter(
        "cursor",
        serializers.CharField(max_length=4000),
        "Cursor from `next` or `previous` of a reply",
    ),
)
CHOICES = (
    Parameter(
        "sort",
        serializers.CharField(max_length=2000),
        "Comma-separated fields to sort by; prefix `-` for descending order",
    ),
    Parameter(
        "fields",
        serializers.CharField(max_length=2000),
        "Comma-separated fields to return",
    ),
)
_COMMON = PAGES + CURSORS + CHOICES

_KINDS = (
    serializers.BooleanField,
    serializers.IntegerField,
    serializers.FloatField,
    serializers.ChoiceField,
    serializers.CharField,
    serializers.DateTimeField,
    serializers.ListField,
)
_FILTER = (
    "Only rows in which this field has this value (`null`: unset). Other operators: `{0}__ne`, "
    "`{0}__in` (comma-separated){1}"
)
_ORDERED = ", `{0}__lt`, `{0}__lte`, `{0}__gt`, `{0}__gte`"
_TEXT = ", `{0}__contains`, `{0}__startswith` (case-insensitive)"


@cache
def _fields_of(row: Any) -> dict[str, serializers.Field[Any, Any, Any, Any]] | None:
    """None if rows are not objects, or are undocumented."""
    found = described(row)
    return dict(found.fields) if isinstance(found, serializers.Serializer) else None


def list_parameters(row: Any, declared: tuple[Parameter, ...]) -> tuple[Parameter, ...]:
    """The list's parameters other than the `declared` ones, for the schema."""
    own = {parameter.name for parameter in declared}
    filters = tuple(
        Parameter(name, _plain(field), _help(name, field))
        for name, field in (_fields_of(row) or {}).items()
        if isinstance(field, _KINDS) and name not in LIST_WORDS
    )
    return tuple(each for each in (*filters, *_COMMON) if each.name not in own)


def read_list_query(request: Request, row: Any, declared: tuple[Parameter, ...]) -> Pairs:
    """Name-value pairs for the RPC. Raises ValidationError, with the parameter as the field."""
    own = {parameter.name for parameter in declared}
    pairs = read_parameters(request, [word for word in _COMMON if word.name not in own])
    fields = _fields_of(row)
    errors: dict[str, list[str]] = {}
    for word, text in pairs:
        if word in ("sort", "fields") and fields is not None:
            unknown = [name for name in text.split(",") if _top(name) not in fields]
            if unknown:
                errors[word] = [f"There is no field {unknown[0].strip()}"]
    for name in request.query_params:
        if name in own or name in LIST_WORDS or len(name) > MAX_NAME:
            continue
        try:
            found = _filter(name, fields)
        except _NoSuchFilter as error:
            errors[name] = [str(error)]
            continue
        if found is not None:
            pairs += [(found, text) for text in request.query_params.getlist(name)]
    if errors:
        raise ValidationError(errors)
    return pairs


def linked_page(
    request: Request, page: Mapping[str, Any], number: int | None, size: int
) -> dict[str, Any]:
    """The page with the URLs of its neighbours. `number` is None for a page with cursors."""
    word, following, preceding = "cursor", page.get("next"), page.get("previous")
    if number is not None:
        word = "page"
        following = str(number + 1) if number * size < page["count"] else None
        preceding = str(number - 1) if number > 1 else None
    return {
        "count": page["count"],
        "next": _page_url(request, word, following),
        "previous": _page_url(request, word, preceding),
        "results": page["results"],
    }


def _page_url(request: Request, word: str, value: str | None) -> str | None:
    """The request's URL with a different page or cursor."""
    if value is None:
        return None
    query = [
        (name, text)
        for name, texts in request.query_params.lists()
        if name != word
        for text in texts
    ]
    query.append((word, value))
    return request.build_absolute_uri(f"{request.path}?{urlencode(query)}")


class _NoSuchFilter(Exception):
    """The name looks like a filter but is not a valid one."""


def _filter(name: str, fields: dict[str, Any] | None) -> str | None:
    """The filter in RPC form, `<field>__<operator>`; None if the name is to be ignored."""
    plain = name.removesuffix("[]")
    field, separator, operator = plain.rpartition("__")
    if separator and operator in LIST_OPERATORS and field:
        if fields is not None and _top(field) not in fields:
            raise _NoSuchFilter(f"There is no field {field}")
        if plain != name and operator != "in":
            raise _NoSuchFilter("Only __in takes []")
        return name
    if fields is None or plain != name:
        return None
    if _top(name) in fields:
        return f"{name}__eq"
    if separator and _top(field) in fields:
        raise _NoSuchFilter(f"There is no operator {operator}: use {', '.join(LIST_OPERATORS)}")
    return None


def _top(name: str) -> str:
    return name.strip().removeprefix("-").partition(".")[0]


def _plain(field: Any) -> serializers.Field[Any, Any, Any, Any]:
    """The query parameter type for one value of the field."""
    if isinstance(field, serializers.ListField):
        child = field.child
        return _plain(child) if isinstance(child, _KINDS) else serializers.CharField()
    for kind in (serializers.BooleanField, serializers.IntegerField, serializers.FloatField):
        if isinstance(field, kind) and not field.allow_null:
            return kind()
    return serializers.CharField()


def _help(name: str, field: Any) -> str:
    if isinstance(field, serializers.ListField):
        return "Only rows in which this list contains the value"
    if isinstance(field, serializers.BooleanField):
        return _FILTER.format(name, "")
    if isinstance(field, serializers.IntegerField | serializers.FloatField):
        return _FILTER.format(name, _ORDERED.format(name))
    return _FILTER.format(name, _TEXT.format(name))
