"""Errors in a cluster spec name their field as a path, such as `osds[0].data_devices`."""

from __future__ import annotations

from typing import Any

from ..orchestrator.specs.errors import SpecInvalid
from ..orchestrator.specs.errors import inside as inside


def read_each(field: str, given: list[Any], read: Any) -> list[Any]:
    found = []
    for at, each in enumerate(given):
        with inside(f"{field}[{at}]"):
            found.append(read(each))
    return found


def require(holds: object, field: str, cause: str, remedy: str) -> None:
    if not holds:
        raise SpecInvalid(cause, remedy, field=field)
