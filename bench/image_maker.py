"""Fills a pool with RBD images for a benchmark."""

from __future__ import annotations

import struct
from collections.abc import Callable, Sequence
from typing import Any

import rados
import rbd

SIZE = 10 << 30
ORIGINAL = "plain"
SAMPLES = 20


def make_mixed(ioctx: Any, count: int) -> None:
    """Of 2,000, 10 are templates and 400 their clones, 500 have metadata, and 200 two snapshots."""
    librbd = rbd.RBD()
    librbd.pool_init(ioctx, False)

    def create(name: str) -> Any:
        librbd.create(ioctx, name, SIZE)
        return rbd.Image(ioctx, name)

    templates = [f"base-{9000 + number}-disk-0" for number in range(max(1, count // 200))]
    for name in templates:
        with create(name) as image:
            image.write(b"x" * 4096, 0)
            image.create_snap("__base__")
            image.protect_snap("__base__")
    for number in range(count // 5):
        template = templates[number % len(templates)]
        librbd.clone(ioctx, template, "__base__", ioctx, f"vm-{100 + number}-disk-0")
    for number in range(count // 4):
        with create(f"claimed-{number}") as image:
            image.metadata_set("csi.storage.k8s.io/pvc/name", f"data-{number}")
            image.metadata_set("csi.storage.k8s.io/pvc/namespace", f"team-{number % 20}")
    for number in range(count // 10):
        with create(f"with-snapshots-{number}") as image:
            image.create_snap("monday")
            image.create_snap("tuesday")
    librbd.create(ioctx, ORIGINAL, SIZE)
    fill_up(ioctx, count)


def fill_up(
    ioctx: Any, count: int, name_of: Callable[[int], str] = f"{ORIGINAL}-{{}}".format
) -> None:
    """Add copies of a plain image's RADOS objects, which is much faster than librbd."""
    with rbd.Image(ioctx, ORIGINAL, read_only=True) as image, rados.ReadOpCtx() as read:
        entries, _ = ioctx.get_omap_vals(read, "", "", 1000)
        ioctx.operate_read_op(read, f"rbd_header.{image.id()}")
        header = {key: value or b"" for key, value in entries}
        object_map = ioctx.read(f"rbd_object_map.{image.id()}", 1 << 20)
    existing = len(rbd.RBD().list(ioctx))
    ids = {name_of(number): f"c0de{number:08x}" for number in range(existing, count)}
    for name, image_id in ids.items():
        prefix = _encoded(f"rbd_data.{image_id}")
        set_omap(ioctx, f"rbd_header.{image_id}", {**header, "object_prefix": prefix})
        ioctx.write_full(f"rbd_object_map.{image_id}", object_map)
        ioctx.write_full(f"rbd_id.{name}", _encoded(image_id))
        entry = {f"name_{name}": _encoded(image_id), f"id_{image_id}": _encoded(name)}
        set_omap(ioctx, "rbd_directory", entry)
    _check(ioctx, list(ids.items())[:: max(1, len(ids) // SAMPLES)])


def _check(ioctx: Any, copies: Sequence[tuple[str, str]]) -> None:
    """The first write loads the object map, and flags it if it is invalid."""
    for name, image_id in copies:
        with rbd.Image(ioctx, name) as image:
            image.write(b"x", 0)
            image.flush()
            found = image.block_name_prefix(), image.size(), image.flags(), image.read(0, 1)
        if found != (f"rbd_data.{image_id}", SIZE, 0, b"x"):
            raise RuntimeError(f"librbd does not accept the copy {name}: {found}")


def _encoded(text: str) -> bytes:
    return struct.pack("<I", len(text)) + text.encode()


def set_omap(ioctx: Any, name: str, values: dict[str, bytes]) -> None:
    with rados.WriteOpCtx() as write:
        ioctx.set_omap(write, tuple(values), tuple(values.values()))
        ioctx.operate_write_op(write, name)
