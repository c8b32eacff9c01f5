"""Base serializers and fields for input, with the original API's error messages."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import Any, ClassVar

from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError
from rest_framework.request import Request
from rest_framework.utils.serializer_helpers import BindingDict

from calamari_api.docstrings import texts_of
from calamari_api.inputs import MAX_INT64
from calamari_api.validation import unknown_fields


# The fields that one HTTP method accepts. An undeclared field is `Not allowed during POST`, a missing
# required one `Required during POST` (likewise PATCH and PUT). This is no docstring, because the
# schema would show it for every input that has none of its own.
class InputSerializer(serializers.Serializer[Any]):
    ignores_unknown = False
    """The original's clients send extra fields to a few calls."""

    row: ClassVar[Any] = None
    """Set by the ResourceFace. A field without `help_text` takes its description from this row."""

    @cached_property
    def fields(self) -> BindingDict:
        found = super().fields
        texts = texts_of(self.row) if self.row else {}
        for name, field in found.items():
            if field.help_text is None:
                field.help_text = texts.get(name)
        return found

    def to_internal_value(self, data: Any) -> Any:
        method = self.context["request"].method if "request" in self.context else "POST"
        errors: dict[str, Any] = {}
        if isinstance(data, dict) and not self.ignores_unknown:
            for name in unknown_fields(data, self.fields):
                errors[name] = [ErrorDetail(f"Not allowed during {method}", "not_allowed")]
        try:
            values = super().to_internal_value(data)
        except ValidationError as error:
            if not isinstance(error.detail, dict):
                raise
            for key, messages in error.detail.items():
                required = isinstance(messages, list) and any(
                    getattr(message, "code", "") == "required" for message in messages
                )
                errors[str(key)] = (
                    [ErrorDetail(f"Required during {method}", "required")] if required else messages
                )
        if errors:
            raise ValidationError(errors)
        return values


class WholeNumber(serializers.IntegerField):
    """A non-negative 64-bit integer by default; booleans and floats are rejected."""

    def __init__(self, **kwargs: Any) -> None:
        kwargs.setdefault("min_value", 0)
        kwargs.setdefault("max_value", MAX_INT64)
        super().__init__(**kwargs)

    def to_internal_value(self, data: Any) -> int:
        if isinstance(data, bool | float):
            self.fail("invalid")
        return super().to_internal_value(data)


class FiniteNumber(serializers.FloatField):
    """A float that is neither NaN nor infinite: comparisons with NaN let everything pass."""

    def to_internal_value(self, data: Any) -> float:
        if isinstance(data, bool):
            self.fail("invalid")
        try:
            value = super().to_internal_value(data)
        except OverflowError:
            self.fail("invalid")
        if not math.isfinite(value):
            self.fail("invalid")
        return value


@dataclass(frozen=True)
class Parameter:
    """One query parameter that a resource understands; others are ignored."""

    name: str
    field: serializers.Field[Any, Any, Any, Any]
    help: str
    many: bool = False
    flag: bool = False
    """Only its presence matters. It changes the shape of the reply, so OpenAPI mentions it only in
    the description."""


def read_parameters(request: Request, parameters: Iterable[Parameter]) -> list[tuple[str, str]]:
    """Validated name-value pairs for the RPC. Raises ValidationError."""
    pairs: list[tuple[str, str]] = []
    errors: dict[str, Any] = {}
    for parameter in parameters:
        values = request.query_params.getlist(parameter.name)
        if parameter.flag:
            if values:
                pairs.append((parameter.name, "1"))
            continue
        for value in values if parameter.many else values[-1:]:
            try:
                pairs.append((parameter.name, str(parameter.field.run_validation(value))))
            except ValidationError as error:
                errors[parameter.name] = error.detail
    if errors:
        raise ValidationError(errors)
    return pairs


def read_body(
    request: Request, kind: type[InputSerializer], *, partial: bool = False, **context: Any
) -> dict[str, Any]:
    """The validated body. Raises ValidationError."""
    serializer = kind(data=request.data, partial=partial, context={"request": request, **context})
    serializer.is_valid(raise_exception=True)
    return dict(serializer.validated_data)
