"""The fields of rows: how to reach one by its path, and what kind of value it holds."""

from __future__ import annotations

import enum
import types
import typing
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache, lru_cache
from operator import attrgetter
from typing import Any

import msgspec

from .parameters import Path

SCALARS = ("bool", "int", "float", "str")
MAX_CACHED = 5000


@dataclass(frozen=True)
class FieldType:
    """`kind`: one of SCALARS, `any` (decided by each value), `struct`, or `dict`.

    `many` fields hold several values: a list, or a field of the objects in a list.
    """

    kind: str
    many: bool
    nullable: bool
    get: Callable[[Any], Any]
    """Row to value; for `many` to a list of values."""


class UnknownField(Exception):
    """The rows have no such field; the message is its path."""


@lru_cache(MAX_CACHED)  # clients choose the paths into dicts, so it must be bounded
def field_of(row_type: type, path: Path) -> FieldType:
    """Raises UnknownField."""
    annotation: Any = row_type
    many = nullable = False
    steps: list[Callable[[Any], Any]] = []
    for number, name in enumerate(path):
        annotation, several, null = _unwrap(annotation)
        if several:
            many = True
            steps.append(_each)
        nullable = nullable or null
        if _is_struct(annotation):
            names = _encoded_names(annotation)
            if name not in names:
                raise UnknownField(".".join(path[: number + 1]))
            steps.append(_attribute(names[name]))
            annotation = typing.get_type_hints(annotation)[names[name]]
        elif typing.get_origin(annotation) is dict:
            steps.append(_item(name))
            annotation = typing.Optional[typing.get_args(annotation)[1]]  # noqa: UP045 - of any kind
        elif annotation in (Any, object, dict):
            steps.append(_item(name))
            annotation = Any
        else:
            raise UnknownField(".".join(path[: number + 1]))
    annotation, several, null = _unwrap(annotation)
    if several:
        many = True
        steps.append(_each)
    return FieldType(_kind(annotation), many, nullable or null, _chain(steps, many))


def _is_struct(annotation: Any) -> bool:
    return isinstance(annotation, type) and issubclass(annotation, msgspec.Struct)


def _unwrap(annotation: Any) -> tuple[Any, bool, bool]:
    """The type without `| None` and without the list around it: (type, was a list, had None)."""
    nullable = False
    origin = typing.get_origin(annotation)
    if origin in (types.UnionType, typing.Union):
        kept = [each for each in typing.get_args(annotation) if each is not types.NoneType]
        nullable = len(kept) < len(typing.get_args(annotation))
        annotation = kept[0] if len(kept) == 1 else Any
        origin = typing.get_origin(annotation)
    if origin in (list, tuple, set, frozenset, Sequence) or annotation in (list, tuple):
        arguments = typing.get_args(annotation)
        return (arguments[0] if arguments else Any), True, nullable
    if origin is typing.Annotated:
        return typing.get_args(annotation)[0], False, nullable
    return annotation, False, nullable or annotation is Any


def _kind(annotation: Any) -> str:
    if typing.get_origin(annotation) is typing.Literal:
        return "str"
    if typing.get_origin(annotation) is dict or annotation is dict:
        return "dict"
    if _is_struct(annotation):
        return "struct"
    if isinstance(annotation, type):
        if issubclass(annotation, enum.Enum):
            return "str"
        for kind in (bool, int, float, str):
            if issubclass(annotation, kind):
                return kind.__name__
    return "any"


def _attribute(name: str) -> Callable[[Any], Any]:
    return lambda value: getattr(value, name, None)


def _item(name: str) -> Callable[[Any], Any]:
    return lambda value: value.get(name) if isinstance(value, dict) else getattr(value, name, None)


def _each(value: Any) -> Any:
    raise AssertionError("a marker for the elements of a list in a chain of steps")


def _chain(steps: list[Callable[[Any], Any]], many: bool) -> Callable[[Any], Any]:
    if len(steps) == 1:
        return steps[0]
    if not many:

        def get_one(row: Any) -> Any:
            for step in steps:
                if row is None:
                    return None
                row = step(row)
            return row

        return get_one

    def get_all(row: Any) -> list[Any]:
        values = [row]
        for step in steps:
            if step is _each:
                values = [each for value in values if value is not None for each in value]
            else:
                values = [step(value) for value in values if value is not None]
        return values

    return get_all


def project(rows: Sequence[Any], tree: dict[str, Any]) -> list[Any]:
    """The rows with only the fields of the tree, in its order."""
    kinds = set(map(type, rows))
    if len(kinds) != 1 or not _is_struct(kind := kinds.pop()):
        return [_project(row, tree) for row in rows]
    # Column by column is several times faster than row by row.
    projected: list[dict[str, Any]] = [{} for _ in rows]
    for name, inner in tree.items():
        values = map(attrgetter(_encoded_names(kind)[name]), rows)
        for row, value in zip(projected, values, strict=True):
            row[name] = _project(value, inner) if inner else value
    return projected


def _project(value: Any, tree: dict[str, Any]) -> Any:
    """An empty tree selects the whole value."""
    if not tree:
        return value
    if isinstance(value, list | tuple):
        return project(value, tree)
    if isinstance(value, dict):
        return {name: _project(value.get(name), inner) for name, inner in tree.items()}
    return project([value], tree)[0] if isinstance(value, msgspec.Struct) else None


@cache
def _encoded_names(row_type: type[msgspec.Struct]) -> dict[str, str]:
    """Name in the JSON to name of the attribute."""
    return {field.encode_name: field.name for field in msgspec.structs.fields(row_type)}


def tree_of(paths: Sequence[Path]) -> dict[str, Any]:
    """Paths as a tree for `project`; `agent,agent.state` is the whole `agent`."""
    tree: dict[str, Any] = {}
    for path in paths:
        if any(path[:depth] in paths for depth in range(1, len(path))):
            continue
        here = tree
        for name in path:
            here = here.setdefault(name, {})
    return tree
