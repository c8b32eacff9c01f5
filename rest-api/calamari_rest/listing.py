"""The words that every list understands: filters by field, sort, fields, and pages.

cthulhu carries them out (`cthulhu.listing`). Here they are told apart from the parameters that a
resource understands by itself, which always win, and from junk: old clients send `format=json`,
or `_=123` to pass by caches. A name is junk when it is no field of the resource and does not end
in an operator such as `__gt`; junk is ignored, as it always was.
"""

from __future__ import annotations

from functools import cache
from typing import Any
from urllib.parse import urlencode

from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from cthulhu.rpc.wire import LIST_OPERATORS, LIST_WORDS, MAX_PAGE_SIZE

from .inputs import Parameter, WholeNumber, read_parameters
from .rows import described

Pairs = list[tuple[str, str]]

MAX_NAME = 200
_COUNT = {"min_value": 1, "max_value": 10**9 - 1}

PAGES = (
    Parameter("page", WholeNumber(**_COUNT), "Number of the page, from 1"),
    Parameter(
        "page_size",
        WholeNumber(min_value=1, max_value=MAX_PAGE_SIZE),
        "Rows on a page, 10 by default",
    ),
)
CURSORS = (
    Parameter(
        "limit",
        WholeNumber(**_COUNT),
        "At most so many rows (1000 at most), and links to those before and after them. "
        "Unlike pages they stay right when rows come and go",
    ),
    Parameter(
        "cursor",
        serializers.CharField(max_length=4000),
        "Where to go on: take it from `next` or `previous` of a reply",
    ),
)
CHOICES = (
    Parameter(
        "sort",
        serializers.CharField(max_length=2000),
        "Names of fields, separated by commas; `-` before a name turns its order round",
    ),
    Parameter(
        "fields",
        serializers.CharField(max_length=2000),
        "Only these fields of each row, separated by commas",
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
    "Only rows in which this field is so (`null`: has no value). Other conditions: "
    "`{0}__ne`, `{0}__in` (several, separated by commas){1}"
)
_ORDERED = ", `{0}__lt`, `{0}__lte`, `{0}__gt`, `{0}__gte`"
_TEXT = ", `{0}__contains`, `{0}__startswith` (in any case)"


@cache
def _fields_of(row: Any) -> dict[str, serializers.Field[Any, Any, Any, Any]] | None:
    """None if rows are not objects, or are undocumented."""
    found = described(row)
    return dict(found.fields) if isinstance(found, serializers.Serializer) else None


def list_parameters(row: Any, declared: tuple[Parameter, ...]) -> tuple[Parameter, ...]:
    """What the list takes besides the parameters of the face itself, for the schema."""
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


def page_url(request: Request, word: str, value: str | None) -> str | None:
    """This request's URL with another page or cursor."""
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
    """Looks like a filter, but is none; the text says why."""


def _filter(name: str, fields: dict[str, Any] | None) -> str | None:
    """The filter as the RPC has it, `<field>__<operator>`; None for junk."""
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
    """The type of one value of the field, as a query parameter has it."""
    if isinstance(field, serializers.ListField):
        child = field.child
        return _plain(child) if isinstance(child, _KINDS) else serializers.CharField()
    if field.allow_null or isinstance(field, serializers.DateTimeField):
        return serializers.CharField()
    if isinstance(field, serializers.ChoiceField):
        return serializers.CharField()
    for kind in (serializers.BooleanField, serializers.IntegerField, serializers.FloatField):
        if isinstance(field, kind):
            return kind()
    return serializers.CharField()


def _help(name: str, field: Any) -> str:
    if isinstance(field, serializers.ListField):
        return "Only rows in which one of the values of this field is so"
    if isinstance(field, serializers.BooleanField):
        return _FILTER.format(name, "")
    if isinstance(field, serializers.IntegerField | serializers.FloatField):
        return _FILTER.format(name, _ORDERED.format(name))
    return _FILTER.format(name, _TEXT.format(name))
