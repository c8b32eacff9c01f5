"""Applies a Listing to rows in memory, without blocking other greenlets."""

from __future__ import annotations

import operator
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import islice
from typing import Any, Protocol, runtime_checkable

from ..base.yielding import BIG, Yielder, yield_now, yielding
from ..errors import Invalid
from .parameters import Cursor, Filter, Listing, Order, Path, finite, integer
from .row_types import FieldType, UnknownField, field_of, project, tree_of

MAX_ORDERS = 4
CHUNK = 100
COMPARISONS = {"lt": operator.lt, "lte": operator.le, "gt": operator.gt, "gte": operator.ge}

Orders = dict[str, Sequence[Any]]
"""Cache of immutable rows in the most recently requested sort orders."""
Predicate = Callable[[Any], bool]


@runtime_checkable
class Placed(Protocol):
    """Lazily fetched rows that can tell a row's position without fetching."""

    def place_of(self, identifier: Any) -> int:
        """Number of rows before the one with this id. Raises TypeError for an invalid id."""
        ...


class InMemory(Protocol):
    """All rows, fetched, and their cached sort orders."""

    @property
    def rows(self) -> Sequence[Any]: ...
    @property
    def orders(self) -> Orders: ...


@runtime_checkable
class Scanned(Protocol):
    """Lazily fetched rows that can also be fetched whole and cached."""

    def scan(self) -> InMemory: ...


class RowList(list[Any]):
    """Rows in the order of their ids, which keep their sort orders. Never change one."""

    def __init__(self, rows: Iterable[Any] = ()) -> None:
        super().__init__(rows)
        self.orders: Orders = {}

    def scan(self) -> InMemory:
        return self

    @property
    def rows(self) -> Sequence[Any]:
        return self[:]  # `orders` will refer to it, and must not keep this list alive


def query_rows(
    listing: Listing,
    rows: Sequence[Any],
    id_of: Callable[[Any], Any],
    row_type: type | None,
    orders: Orders | None = None,
) -> Any:
    """A list, or `{"count", "results"}` for a page, with `next` and `previous` for a cursor's.

    `row_type` is the Struct of the rows; None, or no rows: nothing is known about their fields.
    Raises Invalid for unknown fields and for values of the wrong type.
    """
    if row_type is None and rows:
        row_type = type(rows[0])
    predicates = (
        [] if row_type is None else [_predicate(each, row_type) for each in listing.filters]
    )
    _check_fields(listing, row_type)
    if listing.sort or listing.limit is not None:
        rows = _ordered(listing, rows, id_of, row_type, orders)
    for predicate in predicates:
        rows = [row for chunk in _chunks(rows) for row in filter(predicate, chunk)]
    if listing.limit is not None:
        page = _around_cursor(listing, rows, id_of, row_type)
    elif listing.page is not None:
        start = (listing.page - 1) * listing.page_size
        if listing.page > 1 and start >= len(rows):
            raise Invalid("Invalid page.", field="page")
        page = {"count": len(rows), "results": rows[start : start + listing.page_size]}
    else:
        return chosen(listing, rows)
    page["results"] = chosen(listing, page["results"])
    return page


def chosen(listing: Listing, rows: Sequence[Any]) -> Any:
    """The rows with only the listing's fields. Raises Invalid for an unknown field."""
    if not listing.fields or not rows:
        return rows
    _check_fields(listing, type(rows[0]))
    tree = tree_of(listing.fields)
    return [row for chunk in _chunks(rows) for row in project(chunk, tree)]


def _chunks(rows: Sequence[Any]) -> Iterator[list[Any]]:
    """Yields to other greenlets between chunks, which costs less than a generator step per row."""
    pause, rest = Yielder(), iter(rows)
    while chunk := list(islice(rest, CHUNK)):
        yield chunk
        pause()


def _check_fields(listing: Listing, row_type: type | None) -> None:
    if row_type is not None:
        for path in listing.fields:
            _field(row_type, path, "fields")


def _field(row_type: type, path: Path, parameter: str) -> FieldType:
    try:
        return field_of(row_type, path)
    except UnknownField as error:
        raise Invalid(f"There is no field {error}", field=parameter) from None


# Filtering


def _predicate(condition: Filter, row_type: type) -> Predicate:
    field = _field(row_type, condition.path, condition.name)
    test = _test(condition, field)
    get = field.get
    if not field.many:
        return lambda row: test(get(row))
    if condition.operator == "ne":
        return lambda row: all(test(value) for value in get(row) or ())
    return lambda row: any(test(value) for value in get(row) or ())


def _test(condition: Filter, field: FieldType) -> Predicate:
    if field.kind in ("struct", "dict"):
        raise Invalid(
            f"{'.'.join(condition.path)} is an object: name one of its fields", field=condition.name
        )
    operands = [_value(text, condition.name, field) for text in condition.values]
    first = operands[0] if operands else None
    same = _same if field.kind == "any" else operator.eq
    match condition.operator:
        case "eq":
            return partial(same, first)
        case "ne":
            return lambda value: not same(first, value)
        case "in" if field.kind != "any":
            return operands.__contains__
        case "in":
            return lambda value: any(_same(each, value) for each in operands)
        case "contains" | "startswith":
            return _text_test(condition, field)
    if first is None or field.kind == "bool":
        raise Invalid(
            f"{'.'.join(condition.path)} cannot be compared with lt or gt", field=condition.name
        )
    return _order_test(COMPARISONS[condition.operator], first)


def _text_test(condition: Filter, field: FieldType) -> Predicate:
    if field.kind not in ("str", "any"):
        raise Invalid(f"{'.'.join(condition.path)} is not a text field", field=condition.name)
    part = condition.values[0].casefold()
    if condition.operator == "startswith":
        return lambda value: isinstance(value, str) and value.casefold().startswith(part)
    return lambda value: isinstance(value, str) and part in value.casefold()


def _order_test(compare: Callable[[Any, Any], bool], limit: Any) -> Predicate:
    def test(value: Any) -> bool:
        other = _coerce(value, limit)
        return value is not None and other is not None and compare(value, other)

    return test


class _Unparsed(str):
    """An operand for an untyped field: it is converted to the type of each value."""


def _coerce(value: Any, operand: Any) -> Any:
    """`operand` as the type of `value`; None if it does not convert."""
    if not isinstance(operand, _Unparsed):
        return operand
    if isinstance(value, bool):
        return {"true": True, "false": False}.get(operand.lower())
    if isinstance(value, int | float):
        try:
            return float(operand)
        except ValueError:
            return None
    return str(operand) if isinstance(value, str) else None


def _same(operand: Any, value: Any) -> bool:
    if value is None or operand is None:
        return value is operand
    return bool(value == _coerce(value, operand))


def _value(text: str, name: str, field: FieldType) -> Any:
    """The text as the field's type; `null` is None for a nullable field."""
    if text == "null" and field.nullable:
        return None
    match field.kind:
        case "bool":
            value = {"true": True, "1": True, "false": False, "0": False}.get(text.lower())
            if value is None:
                raise Invalid(f"{text!r:.80} is neither true nor false", field=name)
            return value
        case "int":
            return integer(text, name)
        case "float":
            return finite(text, name)
        case "any":
            return _Unparsed(text)
    return text


# Sorting


def _ordered(
    listing: Listing,
    rows: Sequence[Any],
    id_of: Callable[[Any], Any],
    row_type: type | None,
    orders: Orders | None,
) -> Sequence[Any]:
    """By the sort, then by id, so that the order is always the same; null comes last."""
    known = None if orders is None else orders.get(listing.order)
    if known is not None:
        return known
    found = _sorted(rows, id_of, False)
    for order in reversed(listing.sort):
        if len(rows) > BIG:
            yield_now()
        found = _sorted(found, _sort_key(order, row_type), order.descending)
    if orders is not None:
        orders[listing.order] = found
        while len(orders) > MAX_ORDERS:
            del orders[next(iter(orders))]
    return found


def _sort_key(order: Order, row_type: type | None) -> Callable[[Any], Any]:
    if row_type is None:
        return lambda row: None
    field = _field(row_type, order.path, "sort")
    if field.many or field.kind in ("struct", "dict"):
        raise Invalid(f"{'.'.join(order.path)} has no order", field="sort")
    return field.get


def _sorted(rows: Sequence[Any], key: Callable[[Any], Any], descending: bool) -> list[Any]:
    """Stable. The keys are bare values, which the interpreter compares fastest."""
    if not isinstance(rows, list):
        rows = list(yielding(rows))  # indexing lazily fetched rows is slow
    keys = [key(row) for row in yielding(rows)]
    there = [number for number, value in enumerate(keys) if value is not None]
    try:
        there.sort(key=keys.__getitem__, reverse=descending)
    except TypeError:
        raise Invalid("The values of this field have no common order", field="sort") from None
    if len(there) < len(keys):
        there += [number for number, value in enumerate(keys) if value is None]
    return [rows[number] for number in there]


# Pages by cursor


def _around_cursor(
    listing: Listing, rows: Sequence[Any], id_of: Callable[[Any], Any], row_type: type | None
) -> dict[str, Any]:
    assert listing.limit is not None
    getters = [*(_sort_key(order, row_type) for order in listing.sort), id_of]

    def key_of(row: Any) -> tuple[Any, ...]:
        return tuple(get(row) for get in getters)

    start, end = 0, listing.limit
    if listing.cursor is not None:
        place = _position(listing.cursor, rows, key_of, listing.sort)
        start, end = place, place + listing.limit
        if listing.cursor.backwards:
            start, end = max(0, place - listing.limit), place
    page = rows[start:end]
    after = before = None
    if page and end < len(rows):
        after = Cursor(listing.order, key_of(page[-1])).encode()
    if start > 0 and listing.cursor is not None:
        first = key_of(page[0]) if page else listing.cursor.key
        before = Cursor(listing.order, first, backwards=True).encode()
    return {"count": len(rows), "next": after, "previous": before, "results": page}


def _position(
    cursor: Cursor,
    rows: Sequence[Any],
    key_of: Callable[[Any], tuple[Any, ...]],
    sort: Sequence[Order],
) -> int:
    """Number of rows that come before the cursor; the row of the key itself need not exist."""
    if len(cursor.key) != len(sort) + 1:
        raise Invalid("cursor is not valid for this list", field="cursor")
    try:
        if isinstance(rows, Placed) and not sort:
            return rows.place_of(cursor.key[0]) + (not cursor.backwards)
        bisect = bisect_left if cursor.backwards else bisect_right
        return bisect(rows, 0, key=lambda row: _compare(key_of(row), cursor.key, sort))
    except TypeError:
        raise Invalid("cursor is not valid for this list", field="cursor") from None


def _compare(one: tuple[Any, ...], other: tuple[Any, ...], sort: Sequence[Order]) -> int:
    """-1, 0 or 1, as `_ordered` puts them."""
    directions = [*(order.descending for order in sort), False]
    for left, right, descending in zip(one, other, directions, strict=True):
        if left is None or right is None:
            if left is not right:
                return 1 if left is None else -1
        elif left != right:
            return -1 if (left < right) != descending else 1
    return 0
