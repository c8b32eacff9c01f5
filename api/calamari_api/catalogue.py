"""Finds the declarations of all resources."""

from __future__ import annotations

import importlib
import pkgutil
from collections.abc import Iterator, Mapping
from functools import cache

from . import resources
from .declaration import Resource
from .fields import Field, fields_of


@cache
def declarations() -> Mapping[str, Resource]:
    """By name. A resource outside the source tree has none."""
    names = sorted(each.name for each in pkgutil.iter_modules(resources.__path__))
    return {
        name: importlib.import_module(f"{resources.__name__}.{name}").RESOURCE for name in names
    }


@cache
def secret_names() -> frozenset[str]:
    """The names of the input fields that are declared as `SECRET`."""
    inputs = {op.input for each in declarations().values() for op in each.operations.values()}
    return frozenset(name for kind in inputs for name in secrets_of(Field("object", input=kind)))


def secrets_of(field: Field) -> Iterator[str]:
    """The names of the secret fields at any depth."""
    if field.secret:
        yield field.name
    for inner in fields_of(field.input) if field.input else filter(None, [field.item]):
        yield from secrets_of(inner)
