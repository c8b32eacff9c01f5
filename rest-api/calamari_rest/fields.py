"""Serializer fields and constants that several endpoints share."""

from __future__ import annotations

from typing import Any

from drf_spectacular.utils import extend_schema_field
from rest_framework import serializers

from .inputs import InputSerializer

CRUSH_NAME = r"\A[A-Za-z0-9_.-]+\Z"
SEVERITIES = ("CRITICAL", "ERROR", "WARNING", "RECOVERY", "INFO")
ALERT_SEVERITIES = ("CRITICAL", "ERROR", "WARNING", "INFO")
"""Without RECOVERY, which marks the end of a problem."""


class Strings(serializers.ListField):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(child=serializers.CharField(), **kwargs)


class Integers(serializers.ListField):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(child=serializers.IntegerField(), **kwargs)


@extend_schema_field(
    {"oneOf": [{"type": "object", "additionalProperties": {}}, {"type": "string"}]}
)
class SpecField(serializers.Field[Any, Any, Any, Any]):
    """A spec as `ceph orch` takes it: an object, or a YAML string."""

    default_error_messages = {"invalid": "Expected an object or a YAML string"}

    def to_internal_value(self, data: Any) -> dict[str, Any] | str:
        if not isinstance(data, dict | str):
            self.fail("invalid")
        return data

    def to_representation(self, value: Any) -> Any:
        return value


class Place(InputSerializer):
    type = serializers.CharField(max_length=255)
    name = serializers.CharField(max_length=255)
