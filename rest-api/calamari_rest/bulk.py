"""PATCH and DELETE of several objects of a collection in one call.

The body is a list of objects that each name an `id`. All of it is checked before anything is
done; then each object has its own outcome, which the summary tells.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from typing import Any

from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from cthulhu.rpc.wire import MAX_BULK

from .faces import NUMBER, ResourceFace
from .inputs import InputSerializer, WholeNumber
from .problems import ProblemError

BULK_TIMEOUT = 120.0
"""Each object is written to the journal by itself."""


class TextId(serializers.RegexField):
    """An id that is a text. Numbers are taken, too: `1` and `"1"` are one id in a URL."""

    def to_internal_value(self, data: Any) -> str:
        if isinstance(data, bool):
            self.fail("invalid")
        return super().to_internal_value(data)


@cache
def bulk_serializer(
    endpoint: ResourceFace, update: type[InputSerializer] | None
) -> type[InputSerializer]:
    """One object of the list: what a PATCH of one takes, and `id`; for DELETE only `id`."""
    identifier: serializers.Field[Any, Any, Any, Any]
    if endpoint.id_pattern == NUMBER:
        identifier = WholeNumber(max_value=9_999_999_999)
    else:
        identifier = TextId(rf"\A(?:{endpoint.id_pattern})\Z")
    base = update or InputSerializer
    title = f"{endpoint.title}Bulk{'Update' if update else 'Delete'}"
    return type(title, (base,), {"id": identifier, "__doc__": base.__doc__ if update else ""})


def validated_objects(
    request: Request, serializer: type[InputSerializer], context: Mapping[str, Any]
) -> list[dict[str, Any]]:
    """The objects of the body. Raises ProblemError or ValidationError, which name indices."""
    given = request.data
    if not isinstance(given, list):
        raise ProblemError(400, "invalid", "Bulk changes must be given as a list")
    if len(given) > MAX_BULK:
        raise ProblemError(400, "invalid", f"At most {MAX_BULK} objects can be given at once")
    objects: list[dict[str, Any]] = []
    errors: dict[str, Any] = {}
    places: dict[str, int] = {}
    for index, each in enumerate(given):
        one = serializer(data=each, partial=True, context={"request": request, **context})
        if not one.is_valid():
            errors[str(index)] = one.errors
            continue
        found = dict(one.validated_data)
        if "id" not in found:
            errors[str(index)] = {"id": [f"Required during {request.method}"]}
            continue
        first = places.setdefault(str(found["id"]), index)
        if first != index:
            errors[str(index)] = {"id": [f"The same as that of object {first}"]}
        if isinstance(each["id"], int):
            found["id"] = each["id"]  # the summary names it as it was given
        objects.append(found)
    if errors:
        raise ValidationError(errors)
    return objects
