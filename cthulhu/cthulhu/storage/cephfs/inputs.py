"""Fields of a body. calamari-ctl and cluster specs do not pass the API's serializers."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...errors import Invalid


def whole(attributes: Mapping[str, Any], field: str, least: int, most: int) -> int | None:
    """None: not given. Raises Invalid."""
    value = attributes.get(field)
    if value is not None and (type(value) is not int or not least <= value <= most):
        raise Invalid(f"Must be a whole number from {least} to {most}", field=field)
    return value
