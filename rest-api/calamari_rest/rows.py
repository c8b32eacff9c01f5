"""Describes cthulhu's rows as Django REST framework serializers.

A row is declared once, in `calamari_api.resources`. The API schema, the list filters and their
documentation are derived from its types and field docstrings. Row data never passes through a
serializer.
"""

from __future__ import annotations

from functools import cache
from typing import Any

import msgspec
from msgspec import inspect as types
from rest_framework import serializers

from calamari_api.docstrings import texts_of

AnyField = serializers.Field[Any, Any, Any, Any]

_PLAIN: dict[type[types.Type], type[AnyField]] = {
    types.BoolType: serializers.BooleanField,
    types.FloatType: serializers.FloatField,
    types.IntType: serializers.IntegerField,
    types.StrType: serializers.CharField,
}
_FORMATS = {
    "date-time": serializers.DateTimeField,
    "email": serializers.EmailField,
    "uuid": serializers.UUIDField,
}


def described(kind: Any, many: bool = False) -> Any:
    """The field that documents a type such as `PoolRow` or `dict[str, Any] | None`, or a list of
    it. Serializer and field classes are accepted too."""
    if isinstance(kind, type) and issubclass(kind, serializers.BaseSerializer):
        return kind(many=True) if many else kind()
    if isinstance(kind, type) and issubclass(kind, serializers.Field):
        return serializers.ListField(child=kind()) if many else kind()
    return _field(types.type_info(list[kind] if many else kind))


@cache
def _serializer_of(row: type[msgspec.Struct]) -> type[serializers.Serializer[Any]]:
    """`PoolRow` becomes the component `Pool` of the schema."""
    info = types.type_info(row)
    assert isinstance(info, types.StructType)
    texts = texts_of(row)
    omits = row.__struct_config__.omit_defaults
    members: dict[str, Any] = {}
    for member in info.fields:
        options: dict[str, Any] = {"help_text": texts.get(member.encode_name)}
        kind = member.type
        if omits and not member.required:
            options["required"] = False
            kind = _without_null(kind)
        members[member.encode_name] = _field(kind, **options)
    name = f"{row.__name__.removesuffix('Row')}Serializer"
    return type(name, (serializers.Serializer,), {**members, "__doc__": row.__doc__})


def _field(kind: types.Type, **options: Any) -> Any:
    match kind:
        case types.AnyType():
            return serializers.JSONField(allow_null=True, **options)
        case types.UnionType():
            return _field(_without_null(kind), allow_null=True, **options)
        case types.Metadata(type=inner, extra_json_schema=extra, extra=more):
            if more:
                options |= more
            if extra and "enum" in extra:
                return serializers.ChoiceField(extra["enum"], **options)
            if extra and "format" in extra:
                return _FORMATS[extra["format"]](**options)
            return _field(inner, **options)
        case types.StructType(cls=row):
            return _serializer_of(row)(**options)
        case types.ListType(item_type=types.StructType(cls=row)):
            return _serializer_of(row)(many=True, **options)
        case types.ListType(item_type=item) | types.VarTupleType(item_type=item):
            return serializers.ListField(child=_field(item), **options)
        case types.TupleType(item_types=items):
            size = len(items)
            return serializers.ListField(
                child=_field(items[0]), min_length=size, max_length=size, **options
            )
        case types.DictType(value_type=types.AnyType()):
            return serializers.DictField(**options)
        case types.DictType(value_type=value):
            return serializers.DictField(child=_field(value), **options)
    return _PLAIN[type(kind)](**options)


def _without_null(kind: types.Type) -> types.Type:
    if not isinstance(kind, types.UnionType):
        return kind
    (inner,) = (each for each in kind.types if not isinstance(each, types.NoneType))
    return inner
