"""The busiest RBD images."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import one_of
from calamari_api.scopes import Scope


class RbdImageLoad(msgspec.Struct):
    """What the OSDs did for one image in the last few seconds."""

    id: str
    """pool/name or pool/namespace/name; in each part %, / and @ are percent-encoded"""
    pool: str
    """The image's own pool, not its data pool"""
    namespace: str
    """Empty: the default one"""
    name: str
    """Name of the image"""
    read_ops: float
    """Reads per second"""
    write_ops: float
    """Writes per second"""
    read_bytes: float
    """Bytes read per second"""
    write_bytes: float
    """Bytes written per second"""
    read_latency: float | None
    """Mean seconds of a read; null without reads"""
    write_latency: float | None
    """Mean seconds of a write; null without writes"""
    owner: str | None = None
    """Such as `the claim shop/postgres`"""


class RbdLoadRow(msgspec.Struct):
    """The images that have I/O now."""

    state: Annotated[str, one_of("busy", "idle", "measuring", "no_pools", "no_manager")]
    """busy; idle: no image has I/O; measuring: not known yet, ask again; no_pools: no pool has the
    application rbd; no_manager: no manager is active"""
    images: list[RbdImageLoad]
    """The top 64 by each of the four rates, most operations first; empty unless busy"""


RESOURCE = Resource(
    name="rbd_load",
    scope=Scope.RBD,
    help="The busiest RBD images now: operations, throughput and latency.",
    row=RbdLoadRow,
    in_cluster=True,
    singleton=True,
)
