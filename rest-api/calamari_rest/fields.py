"""Serializer fields that several views share."""

from __future__ import annotations

from typing import Any

from rest_framework import serializers


class Strings(serializers.ListField):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(child=serializers.CharField(), **kwargs)


class Integers(serializers.ListField):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(child=serializers.IntegerField(), **kwargs)
