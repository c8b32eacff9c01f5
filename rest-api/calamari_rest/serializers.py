"""Derives Django REST framework's serializers from the declared inputs.

Their fields describe an input in the schema, in OPTIONS and in the browsable API's forms. The body
is checked by `calamari_api.validation`, as it is for every other entry point.
"""

from __future__ import annotations

from functools import cache
from typing import Any, ClassVar

from django.http import QueryDict
from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError
from rest_framework.fields import empty

from calamari_api import declaration
from calamari_api.docstrings import texts_of
from calamari_api.fields import Field, field_of, fields_of
from calamari_api.inputs import Input, InvalidInput
from calamari_api.validation import validated

from .inputs import FiniteNumber, InputSerializer, Parameter, WholeNumber

_STRING = {"type": "string"}


@extend_schema_field({"oneOf": [_STRING, {"type": "object", "additionalProperties": {}}]})
class _Document(serializers.Field[Any, Any, Any, Any]):
    """It is no JSONField, which would wrap the text of a form in a class of its own."""


@extend_schema_field(
    {"oneOf": [_STRING | {"minLength": 1}, {"type": "array", "items": _STRING, "minItems": 1}]}
)
class _Words(serializers.Field[Any, Any, Any, Any]):
    pass


_PLAIN: dict[str, Any] = {
    "any": serializers.JSONField,
    "boolean": serializers.BooleanField,
    "date-time": serializers.DateTimeField,
    "document": _Document,
    "email": serializers.EmailField,
    "ip": serializers.IPAddressField,
    "uuid": serializers.UUIDField,
    "words": _Words,
}


class DeclaredSerializer(InputSerializer):
    input: ClassVar[type[Input]]

    def get_fields(self) -> dict[str, Any]:
        texts = texts_of(self.input)
        return {
            each.name: _field(each, required=each.required, help_text=texts.get(each.name))
            for each in fields_of(self.input)
            if not each.internal
        } | super().get_fields()

    def run_validation(self, data: Any = empty) -> Any:
        method = self.context["request"].method if "request" in self.context else "POST"
        try:
            return validated(self.input, self._as_json(data), method)
        except InvalidInput as error:
            errors: dict[str, Any] = {}
            for path, message, code in error.problems:
                place = errors
                for name in path[:-1]:
                    place = place.setdefault(name, {})
                place[path[-1] if path else "non_field_errors"] = [ErrorDetail(message, code)]
            raise ValidationError(errors) from None

    def _as_json(self, data: Any) -> Any:
        if not isinstance(data, QueryDict):
            return data
        unknown = {name: None for name in data if name not in self.fields}
        values = {name: field.get_value(data) for name, field in self.fields.items()}
        return unknown | {name: value for name, value in values.items() if value is not empty}


@cache
def serializer_of(kind: type[Input]) -> type[DeclaredSerializer]:
    return type(kind.__name__, (DeclaredSerializer,), {"input": kind, "__doc__": kind.__doc__})


def parameter_of(declared: declaration.Parameter) -> Parameter:
    field = field_of(declared.type)
    many = field.item is not None
    return Parameter(declared.name, _field(field.item or field), declared.help, many, declared.flag)


def _field(of: Field, **options: Any) -> Any:
    options |= {"allow_null": of.nullable, "write_only": of.secret}
    if of.input:
        return serializer_of(of.input)(**options)
    if of.item and of.kind == "dict":
        return serializers.DictField(child=_field(of.item), **options)
    if of.item:
        options |= {"min_length": of.least, "max_length": of.most}
        return serializers.ListField(child=_field(of.item), **options)
    if of.choices:
        return serializers.ChoiceField(of.choices, **options)
    if of.kind in ("integer", "number"):
        number = WholeNumber if of.kind == "integer" else FiniteNumber
        return number(min_value=of.least, max_value=of.most, **options)
    if plain := _PLAIN.get(of.format or of.kind):
        return plain(**options | ({"max_length": of.most} if of.most else {}))
    options |= {"max_length": of.most, "allow_blank": of.blank, "trim_whitespace": not of.exact}
    if of.pattern:
        return serializers.RegexField(rf"\A(?:{of.pattern})\Z", **options)
    return serializers.CharField(**options)
