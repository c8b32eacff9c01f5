"""Writes RBD images, their snapshots, clones and the trash, through librbd."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

import rbd

from .lab import MIB, Lab, filling

Extent = tuple[int, int]
"""Offset and length"""


def create_pool(lab: Lab, name: str, size: int = 3) -> None:
    lab.create_pool(name, "rbd", size)
    with lab.client.open_ioctx(name) as io:
        rbd.RBD().pool_init(io, False)


@dataclass
class Image:
    lab: Lab
    pool: str
    name: str
    namespace: str = ""
    data_pool: str | None = None
    order: int = 22
    """Its objects have 2 ** order bytes"""
    has_object_map: bool = True
    is_compressible: bool = False

    def create(self, size: int = 256 * MIB, parent: Image | None = None, snap: str = "") -> Image:
        """Create it empty, or as a clone of that snapshot of the parent."""
        features = rbd.RBD_FEATURE_LAYERING
        if self.has_object_map:
            features |= rbd.RBD_FEATURE_EXCLUSIVE_LOCK | rbd.RBD_FEATURE_DEEP_FLATTEN
            features |= rbd.RBD_FEATURE_OBJECT_MAP | rbd.RBD_FEATURE_FAST_DIFF
        options = {"order": self.order, "features": features, "data_pool": self.data_pool}
        with self._io() as io:
            if self.namespace and not rbd.RBD().namespace_exists(io, self.namespace):
                rbd.RBD().namespace_create(io, self.namespace)
            if parent:
                # It would inherit a stripe unit that can be larger than its own objects
                options |= {"stripe_unit": 1 << self.order, "stripe_count": 1}
                with parent._io() as source:
                    rbd.RBD().clone(source, parent.name, snap, io, self.name, **options)
            else:
                rbd.RBD().create(io, self.name, size, old_format=False, **options)
        return self

    def write(self, extents: Iterable[Extent]) -> None:
        with self.opened() as image:
            for offset, length in extents:
                image.write(filling(length, self.is_compressible), offset)

    def discard(self, extents: Iterable[Extent]) -> None:
        with self.opened() as image:
            for offset, length in extents:
                image.discard(offset, length)

    def snapshot(self, name: str) -> None:
        with self.opened() as image:
            image.create_snap(name)

    def move_to_trash(self) -> None:
        with self._io() as io:
            rbd.RBD().trash_move(io, self.name, 0)

    @contextmanager
    def opened(self) -> Iterator[Any]:
        with self._io() as io, rbd.Image(io, self.name) as image:
            yield image

    @contextmanager
    def _io(self) -> Iterator[Any]:
        with self.lab.client.open_ioctx(self.pool) as io:
            io.set_namespace(self.namespace)
            yield io
