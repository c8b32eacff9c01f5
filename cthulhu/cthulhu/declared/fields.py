"""Errors in a cluster spec name their field as a path, such as `osds[0].data_devices`."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from ..errors import Invalid
from ..orchestrator.specs.errors import SpecInvalid


def read_each(field: str, given: list[Any], read: Any) -> list[Any]:
    found = []
    for at, each in enumerate(given):
        with inside(f"{field}[{at}]"):
            found.append(read(each))
    return found


def require(holds: object, field: str, cause: str, remedy: str) -> None:
    if not holds:
        raise SpecInvalid(cause, remedy, field=field)


@contextmanager
def inside(field: str) -> Iterator[None]:
    """Prefix the field of any Invalid raised inside."""
    try:
        yield
    except Invalid as error:
        error.field = f"{field}.{error.field}" if error.field else field
        raise
