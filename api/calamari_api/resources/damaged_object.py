"""Inconsistent and unfound objects, with their images and owners."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import one_of
from calamari_api.scopes import Scope


class RadosObject(msgspec.Struct):
    """An object that a scrub has found inconsistent, or of which no OSD has the newest version."""

    pg: str
    """The id of its placement group"""
    pool: str
    """The name of its pool"""
    object: str
    """`name` or `namespace/name`"""
    problem: Annotated[str, one_of("inconsistent", "unfound")]
    image: str | None = None
    """The RBD image that it is a part of"""
    owner: str | None = None
    """The owner of that image, such as `the claim shop/postgres`"""


class DamagedObjectRow(msgspec.Struct):
    """The damaged objects of a cluster."""

    objects: list[RadosObject]
    """At most 100 of each placement group and problem"""
    gaps: list[str]
    """What could not be read, so the list may be incomplete"""


RESOURCE = Resource(
    name="damaged_object",
    scope=Scope.PG,
    combines=(Scope.RBD,),
    help="Inconsistent and unfound objects, with the images and owners that they belong to.",
    row=DamagedObjectRow,
    in_cluster=True,
    singleton=True,
    timeout=70,
)
