"""Bulk PATCH and DELETE on a collection.

The body is a list of objects, each with an `id`. All are validated before any is applied; the
summary reports each object's outcome.
"""

from __future__ import annotations

from functools import cache
from typing import Any

from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from cthulhu.wire import MAX_BULK

from .faces import NUMBER, ResourceFace
from .inputs import InputSerializer, WholeNumber
from .problems import ProblemError

BULK_TIMEOUT = 120.0
"""Each object is journaled separately."""


class TextId(serializers.RegexField):
    """A string id. Numbers are accepted too: `1` and `"1"` are the same id in a URL."""

    def to_internal_value(self, data: Any) -> str:
        if isinstance(data, bool):
            self.fail("invalid")
        return super().to_internal_value(data)


def _id_field(endpoint: ResourceFace) -> serializers.Field[Any, Any, Any, Any]:
    if endpoint.id_pattern == NUMBER:
        return WholeNumber(max_value=9_999_999_999)
    return TextId(rf"\A(?:{endpoint.id_pattern})\Z", trim_whitespace=False)


@cache
def bulk_serializer(
    endpoint: ResourceFace, update: type[InputSerializer] | None
) -> type[InputSerializer]:
    """Describes one list element: `id`, plus the fields of `update`, the body of a single call."""
    base = update or InputSerializer
    title = f"{endpoint.title}Bulk{'Update' if update and update is endpoint.update else 'Delete'}"
    return type(
        title, (base,), {"id": _id_field(endpoint), "__doc__": base.__doc__ if update else ""}
    )


def validated_objects(
    request: Request, endpoint: ResourceFace, update: type[InputSerializer] | None, **context: Any
) -> list[dict[str, Any]]:
    """Raises ProblemError, or ValidationError keyed by list index."""
    given = request.data
    if not isinstance(given, list):
        raise ProblemError(400, "invalid", "Bulk changes must be given as a list")
    if len(given) > MAX_BULK:
        raise ProblemError(400, "invalid", f"At most {MAX_BULK} objects can be given at once")
    objects: list[dict[str, Any]] = []
    errors: dict[str, Any] = {}
    places: dict[str, int] = {}
    with_id = bulk_serializer(endpoint, None)
    context["request"] = request
    for index, each in enumerate(given):
        if update and isinstance(each, dict):
            fields = {name: value for name, value in each.items() if name != "id"}
            parts = [
                with_id(data={name: each[name] for name in each.keys() & {"id"}}, context=context),
                update(data=fields, partial=True, context=context),
            ]
        else:
            parts = [with_id(data=each, context=context)]
        if invalid := [part for part in parts if not part.is_valid()]:
            errors[str(index)] = {name: it for part in invalid for name, it in part.errors.items()}
            continue
        found = {name: it for part in parts for name, it in part.validated_data.items()}
        first = places.setdefault(str(found["id"]), index)
        if first != index:
            errors[str(index)] = {"id": [f"Duplicate of object {first}"]}
        if isinstance(each["id"], int):
            found["id"] = each["id"]  # the summary echoes the id as given
        objects.append(found)
    if errors:
        raise ValidationError(errors)
    return objects
