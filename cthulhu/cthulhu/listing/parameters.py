"""Parses the query parameters of a list: filters, sort order, fields and page.

On the RPC a filter is always `<field>__<operator>=<value>`, so that it can never be taken for a
parameter that a resource handles itself (such as `pool` of the OSDs).
"""

from __future__ import annotations

import base64
import binascii
import math
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

import msgspec

from ..errors import Invalid
from ..wire import LIST_OPERATORS, LIST_WORDS, MAX_PAGE_SIZE

PAGE_SIZE = 10
"""The original's default."""
DEFAULT_LIMIT = 100
MAX_LIMIT = 1000
MAX_NAMES = 50

Path = tuple[str, ...]
"""A field, or a field within a field: `agent.state` is ("agent", "state")."""


@dataclass(frozen=True)
class Filter:
    """One condition. `name` is the parameter as it was given, for the error message."""

    name: str
    path: Path
    operator: str
    values: tuple[str, ...]


@dataclass(frozen=True)
class Order:
    path: Path
    descending: bool


@dataclass(frozen=True)
class Cursor:
    """A position between two rows: just after, or (`backwards`) just before the row of this key."""

    order: str
    key: tuple[Any, ...]
    backwards: bool = False

    def encode(self) -> str:
        text = msgspec.json.encode([self.order, self.key, self.backwards])
        return base64.urlsafe_b64encode(text).decode().rstrip("=")


@dataclass(frozen=True)
class Listing:
    """A parsed list query. `page` and `limit` exclude each other."""

    filters: tuple[Filter, ...] = ()
    sort: tuple[Order, ...] = ()
    fields: tuple[Path, ...] = ()
    page: int | None = None
    page_size: int = PAGE_SIZE
    limit: int | None = None
    cursor: Cursor | None = None

    @property
    def order(self) -> str:
        """The sort as text: a cursor belongs to one order."""
        return ",".join(
            ("-" if each.descending else "") + ".".join(each.path) for each in self.sort
        )


def integer(text: str, name: str, digits: int = 19) -> int:
    """Raises Invalid, naming the parameter."""
    number = text.removeprefix("-")
    if not (number.isascii() and number.isdigit() and len(number) <= digits):
        raise Invalid(f"{text!r:.80} is not an integer", field=name)
    return int(text)


def finite(text: str, name: str) -> float:
    """Raises Invalid, naming the parameter."""
    try:
        number = float(text)
    except ValueError:
        number = math.nan
    if not math.isfinite(number) or "_" in text:
        raise Invalid(f"{text!r:.80} is not a number", field=name)
    return number


def parse(query: dict[str, list[str]]) -> Listing | None:
    """None when the query has no list parameter. Raises Invalid, naming the parameter."""
    filters = tuple(_filters(query))
    if not filters and not any(param in query for param in LIST_WORDS):
        return None
    sort = tuple(
        Order(_path("sort", name.removeprefix("-")), name.startswith("-"))
        for name in _names(query, "sort")
    )
    paths = [order.path for order in sort]
    if len(set(paths)) < len(paths):
        raise Invalid("sort names a field twice", field="sort")
    fields = tuple(dict.fromkeys(_path("fields", name) for name in _names(query, "fields")))
    page = limit = cursor = None
    if "limit" in query or "cursor" in query:
        for param in ("page", "page_size"):
            if param in query:
                raise Invalid(f"{param} cannot be combined with limit or cursor", field=param)
        limit = min(_positive(query, "limit", DEFAULT_LIMIT), MAX_LIMIT)
        cursor = _cursor(query["cursor"][-1]) if "cursor" in query else None
    elif "page" in query or "page_size" in query:
        page = _positive(query, "page", 1)
    size = _positive(query, "page_size", PAGE_SIZE)
    if size > MAX_PAGE_SIZE:
        raise Invalid(f"page_size must be at most {MAX_PAGE_SIZE}", field="page_size")
    listing = Listing(filters, sort, fields, page, size, limit, cursor)
    if cursor is not None and cursor.order != listing.order:
        raise Invalid("cursor belongs to another sort", field="cursor")
    return listing


def between(query: dict[str, list[str]], field: str) -> dict[str, list[str]]:
    """The query with `since` (inclusive) and `until` (exclusive) as filters of a time."""
    filters = {"since": f"{field}__gte", "until": f"{field}__lt"}
    return {filters.get(name, name): texts for name, texts in query.items()}


def _filters(query: dict[str, list[str]]) -> Iterable[Filter]:
    for name, texts in query.items():
        plain = name.removesuffix("[]")
        field, _, operator = plain.rpartition("__")
        if not field or operator not in LIST_OPERATORS:
            continue
        # The REST API's `up=true` comes as `up__eq=true`: errors use the name the client sent.
        name = field if operator == "eq" else name
        path = _path(name, field)
        if operator != "in":
            yield from (Filter(name, path, operator, (text,)) for text in texts)
        elif name.endswith("[]"):  # `id__in[]=1&id__in[]=2`, the original's form
            yield Filter(name, path, operator, tuple(texts))
        else:
            yield from (Filter(name, path, operator, tuple(text.split(","))) for text in texts)


def _names(query: dict[str, list[str]], param: str) -> list[str]:
    """The comma-separated names in a parameter; an empty parameter is the same as none."""
    text = ",".join(query.get(param, []))
    names = [name.strip() for name in text.split(",")] if text else []
    if len(names) > MAX_NAMES:
        raise Invalid(f"{param} names more than {MAX_NAMES} fields", field=param)
    return names


def _path(param: str, text: str) -> Path:
    path = tuple(text.split("."))
    if not all(path) or len(path) > 5:
        raise Invalid(f"{text!r:.80} is not the name of a field", field=param)
    return path


def _positive(query: dict[str, list[str]], name: str, default: int) -> int:
    text = query.get(name, [str(default)])[-1]
    if not (text.isascii() and text.isdigit() and len(text) <= 9 and int(text) > 0):
        raise Invalid(f"{name} must be a positive number", field=name)
    return int(text)


def _cursor(text: str) -> Cursor:
    try:
        raw = base64.b64decode(text + "=" * (-len(text) % 4), altchars=b"-_", validate=True)
        order, key, backwards = msgspec.json.decode(raw, type=tuple[str, list[Any], bool])
    except (ValueError, binascii.Error, msgspec.DecodeError, RecursionError):
        raise Invalid("cursor is not valid for this list", field="cursor") from None
    return Cursor(order, tuple(_frozen(value) for value in key), backwards)


def _frozen(value: Any) -> Any:
    """JSON has lists where keys have tuples."""
    return tuple(_frozen(each) for each in value) if isinstance(value, list) else value
