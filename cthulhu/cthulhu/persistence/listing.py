"""Applies a Listing (filters, sort order, paging) to a database table."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import reduce
from operator import or_
from typing import Any

from django.db.models import F, Model, Q, QuerySet
from django.db.models.expressions import OrderBy

from ..errors import Invalid
from ..listing.parameters import Cursor, Filter, Listing, finite, integer
from ..listing.rows import chosen
from .row_counts import RowCounts

MAX_UNPAGED = 1000
MAX_INTEGER = 2**63 - 1

_LOOKUPS = {"contains": "icontains", "startswith": "istartswith"}
"""Operators that Django names differently."""


@dataclass(frozen=True)
class Column:
    """The column behind a field. `kind`: text, number (integer), float, time or word.

    A `word` is an enum, which `words` maps to stored values. In big tables only indexed columns are
    `sortable`.
    """

    name: str
    kind: str = "text"
    words: Mapping[str, tuple[Any, ...]] = field(default_factory=dict)
    nullable: bool = False
    sortable: bool = True


@dataclass(frozen=True)
class Table:
    """`time` is the default sort field (newest first) and the first tie-breaker; `id` is the
    last."""

    model: type[Model]
    columns: Mapping[str, Column]
    time: str
    counts: RowCounts | None = None

    def rows(self, condition: Q) -> QuerySet[Any]:
        return self.model._default_manager.filter(condition)

    def count(self, condition: Q) -> int:
        return self.counts.count(condition) if self.counts else self.rows(condition).count()


@dataclass(frozen=True)
class Key:
    """One sort column. Null sorts last in both directions."""

    column: Column
    descending: bool

    @property
    def order(self) -> OrderBy:
        nulls = {"nulls_last": True} if self.column.nullable else {}
        name = F(self.column.name)
        return name.desc(**nulls) if self.descending else name.asc(**nulls)

    def is_at(self, value: Any) -> Q:
        name = self.column.name
        return Q(**{f"{name}__isnull": True}) if value is None else Q(**{name: value})

    def is_beyond(self, value: Any, backwards: bool) -> Q:
        name = self.column.name
        if value is None:
            return Q(**{f"{name}__isnull": False}) if backwards else Q(pk__in=[])
        found = Q(**{f"{name}__{'lt' if self.descending != backwards else 'gt'}": value})
        if self.column.nullable and not backwards:
            found |= Q(**{f"{name}__isnull": True})
        return found

    def write(self, record: Any) -> Any:
        """Its value, as a cursor keeps it."""
        value = getattr(record, self.column.name)
        return value.astimezone(UTC).isoformat() if isinstance(value, datetime) else value

    def read(self, value: Any) -> Any:
        """The value from a cursor. Raises ValueError, TypeError, OverflowError."""
        if value is None and self.column.nullable:
            return None
        if self.column.kind == "time":
            return moment(value)
        if self.column.kind == "float":
            if isinstance(value, bool) or not isinstance(value, int | float):
                raise TypeError
            return float(value)
        if isinstance(value, bool) or not isinstance(value, int | str):
            raise TypeError
        if isinstance(value, int) and abs(value) > MAX_INTEGER:
            raise OverflowError
        if self.column.kind in ("text", "number") and isinstance(value, str) != (
            self.column.kind == "text"
        ):
            raise TypeError
        return value


@dataclass(frozen=True)
class Page:
    """Records, their total count, and the cursors of the adjacent pages."""

    count: int
    records: Sequence[Any]
    next: str | None = None
    previous: str | None = None

    def reply(self, listing: Listing | None, row_of: Callable[[Any], Any]) -> Any:
        """The RPC reply: a list, a numbered page, or a page with cursors."""
        rows = [row_of(record) for record in self.records]
        if listing is not None and listing.fields:
            rows = chosen(listing, rows)
        if listing is None or (listing.page is None and listing.limit is None):
            return rows
        page = {"count": self.count, "results": rows}
        if listing.limit is not None:
            page |= {"next": self.next, "previous": self.previous}
        return page


def query_table(listing: Listing | None, table: Table, *conditions: Q) -> Page:
    """Return the page that the listing selects among the records which meet one of the conditions,
    or without a listing the newest MAX_UNPAGED. No record may meet two of them.

    Raises Invalid for an unknown field, a value of the wrong type or an unsupported sort order.
    """
    filters = filters_of(listing, table)
    listing = listing or Listing()
    keys = _keys(listing, table)
    parts = [each & filters for each in conditions]
    if listing.limit is None and listing.page is None:
        return Page(0, list(_first(table, parts, keys, MAX_UNPAGED)))
    counts = [table.count(part) for part in parts]
    # In the order of the page, a search that finds nothing would read all rows
    parts = [part for part, rows in zip(parts, counts, strict=True) if rows]
    count = sum(counts)
    if listing.page is None:
        return _around_cursor(listing, table, parts, keys, count)
    start = (listing.page - 1) * listing.page_size
    if listing.page > 1 and start >= count:
        raise Invalid("Invalid page.", field="page")
    return Page(count, list(_first(table, parts, keys, start + listing.page_size)[start:]))


def _first(
    table: Table, parts: Sequence[Q], keys: Sequence[Key], number: int, backwards: bool = False
) -> QuerySet[Any]:
    """Return the first records that meet one of the conditions, or with `backwards` the last ones.

    Each condition gets its own subquery and index. For their OR, a database would sort all rows.
    """

    def first_of(condition: Q) -> QuerySet[Any]:
        records = table.rows(condition).order_by(*(key.order for key in keys))
        return (records.reverse() if backwards else records)[:number]

    if len(parts) == 1:
        return first_of(parts[0])
    candidates = (Q(pk__in=first_of(part).values("pk")) for part in parts)
    return first_of(reduce(or_, candidates, Q(pk__in=[])))


def filters_of(listing: Listing | None, table: Table) -> Q:
    """Return the listing's filters as one condition. Raises Invalid."""
    return Q(*(_condition(each, table) for each in (listing.filters if listing else ())))


def _keys(listing: Listing, table: Table) -> list[Key]:
    keys: list[Key] = []
    for order in listing.sort:
        name = ".".join(order.path)
        column = table.columns.get(name)
        if column is None:
            raise Invalid(f"There is no field {name}", field="sort")
        if not column.sortable:
            possible = ", ".join(name for name, each in table.columns.items() if each.sortable)
            raise Invalid(f"This list can only be sorted by {possible}", field="sort")
        keys.append(Key(column, order.descending))
    time, identifier = table.columns[table.time], table.columns["id"]
    newest_first = next((key.descending for key in keys if key.column is time), True)
    for column in (time, identifier):
        if all(key.column is not column for key in keys):
            keys.append(Key(column, newest_first))
    return keys


def _around_cursor(
    listing: Listing, table: Table, parts: Sequence[Q], keys: Sequence[Key], count: int
) -> Page:
    """Reads one extra record to find out whether there is another page."""
    assert listing.limit is not None
    cursor, limit = listing.cursor, listing.limit
    backwards = cursor is not None and cursor.backwards
    if cursor is not None:
        beyond = _beyond(cursor, keys)
        parts = [part & beyond for part in parts]
    found = list(_first(table, parts, keys, limit + 1, backwards))
    more, found = len(found) > limit, found[:limit]
    if backwards:
        found.reverse()
        has_next, has_previous = True, more
    else:
        has_next, has_previous = more, cursor is not None

    def at(record: Any, backwards: bool) -> str:
        key = tuple(key.write(record) for key in keys)
        return Cursor(listing.order, key, backwards).encode()

    return Page(
        count,
        found,
        at(found[-1], False) if found and has_next else None,
        at(found[0], True) if found and has_previous else None,
    )


def _beyond(cursor: Cursor, keys: Sequence[Key]) -> Q:
    """Equal in the first keys, and beyond the cursor in the one after them."""
    try:
        values = [key.read(value) for key, value in zip(keys, cursor.key, strict=True)]
    except (ValueError, TypeError, AttributeError, OverflowError):
        raise Invalid("cursor is not valid for this list", field="cursor") from None
    found, equal = Q(pk__in=[]), Q()
    for key, value in zip(keys, values, strict=True):
        found |= equal & key.is_beyond(value, cursor.backwards)
        equal &= key.is_at(value)
    return found


def _condition(condition: Filter, table: Table) -> Q:
    name = ".".join(condition.path)
    column = table.columns.get(name)
    if column is None:
        raise Invalid(f"There is no field {name}", field=condition.name)
    operator = condition.operator
    if operator in ("contains", "startswith") and column.kind != "text":
        raise Invalid(f"{name} is not a text field", field=condition.name)
    if operator in ("lt", "lte", "gt", "gte") and column.kind == "word":
        raise Invalid(f"{name} cannot be compared with lt or gt", field=condition.name)
    if operator in ("eq", "ne", "in"):
        choices = [_equal(text, column, condition.name) for text in condition.values]
        wanted = reduce(or_, choices) if choices else Q(pk__in=[])
        return ~wanted if operator == "ne" else wanted
    value = _value(condition.values[0], column, condition.name)
    return Q(**{f"{column.name}__{_LOOKUPS.get(operator, operator)}": value})


def _equal(text: str, column: Column, name: str) -> Q:
    if text == "null" and column.nullable:
        return Q(**{f"{column.name}__isnull": True})
    value = _value(text, column, name)
    if column.kind == "word":
        return Q(**{f"{column.name}__in": value})
    return Q(**{column.name: value})


def _value(text: str, column: Column, name: str) -> Any:
    match column.kind:
        case "word":
            if text not in column.words:
                raise Invalid(f"{name} must be one of {', '.join(column.words)}", field=name)
            return column.words[text]
        case "number":
            return integer(text, name, digits=18)
        case "float":
            return finite(text, name)
        case "time":
            try:
                return moment(text)
            except (ValueError, OverflowError):
                raise Invalid(f"{text!r:.80} is not an ISO 8601 time", field=name) from None
    return text


def moment(text: Any) -> datetime:
    """A time; one without a zone is UTC. Raises ValueError, OverflowError."""
    # "+" in a query string that was not escaped arrives as a space.
    when = datetime.fromisoformat(text.replace(" ", "+") if "T" in text else text)
    return (when if when.tzinfo else when.replace(tzinfo=UTC)).astimezone(UTC)
