"""Field: what the annotations of an Input say, in the form that validation and generators read."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Union, get_args, get_origin

import msgspec

from .inputs import MAX_INT64, Input, Rule, Unset

_PLAIN: dict[Any, str] = {str: "string", float: "number", bool: "boolean"}


@dataclass(frozen=True)
class Field:
    kind: str
    """string, integer, number, boolean, list, dict, object, document, words or any"""
    name: str = ""
    """As in JSON"""
    required: bool = False
    default: Any = msgspec.UNSET
    nullable: bool = False
    least: Any = None
    most: Any = None
    """The range of a number, or the length of a string or list"""
    pattern: str | None = None
    choices: tuple[str, ...] = ()
    format: str | None = None
    """date-time, email, ip or uuid"""
    item: Field | None = None
    """Of a list or dict"""
    input: type[Input] | None = None
    """Of an object"""
    blank: bool = False
    exact: bool = False
    unpadded: bool = False
    secret: bool = False
    internal: bool = False
    unit: str | None = None
    deletes: bool = False
    names_cluster: bool = False
    """It takes a cluster's name in place of its fsid"""


@cache
def fields_of(kind: type[Input]) -> tuple[Field, ...]:
    return tuple(
        replace(
            field_of(each.type),
            name=each.encode_name,
            required=each.required,
            default=msgspec.UNSET if each.default is msgspec.NODEFAULT else each.default,
        )
        for each in msgspec.structs.fields(kind)
    )


def field_of(annotation: Any) -> Field:
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin is Annotated:
        attributes: dict[str, Any] = {}
        for each in arguments[1:]:
            attributes |= each.attributes if isinstance(each, Rule) else _of_row(each)
        inner = Field("") if "kind" in attributes else field_of(arguments[0])
        return replace(inner, **attributes)
    if origin in (Union, UnionType):
        (only,) = (each for each in arguments if each not in (NoneType, Unset))
        return replace(field_of(only), nullable=NoneType in arguments)
    if origin in (list, dict):
        return Field(origin.__name__, item=field_of(arguments[-1]))
    if annotation is Any:
        return Field("any", nullable=True)
    if annotation is int:
        return Field("integer", least=0, most=MAX_INT64)
    if issubclass(annotation, Input):
        return Field("object", input=annotation)
    return Field(_PLAIN[annotation])


def _of_row(meta: msgspec.Meta) -> dict[str, Any]:
    """The annotations of `formats`, which inputs share with rows."""
    schema = meta.extra_json_schema or {}
    return {"choices": tuple(schema["enum"])} if "enum" in schema else {"format": schema["format"]}
