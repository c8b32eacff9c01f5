"""Paths in a file system, and the ids `<file system>/<path>` of directories and schedules."""

from __future__ import annotations

import re

from calamari_agent.protocol.cephfs import normalized

from ...errors import Invalid, NotFound

_SUBVOLUME = re.compile(
    r"/volumes/(?!_(?:deleting|index|legacy)/)([^/]+/[^/]+)(/[0-9a-f-]{36}(?:/.*)?)?", re.DOTALL
)


def checked(path: str, field: str) -> str:
    """The path without repeated and trailing slashes. Raises Invalid."""
    if not path.startswith("/") or ".." in path.split("/") or not path.isprintable():
        raise Invalid(
            "Must be an absolute path such as /home/ann, without .. or control characters",
            field=field,
        )
    return normalized(path)


def id_of(filesystem: str, path: str) -> str:
    return filesystem + path.rstrip("/")


def split(identifier: str) -> tuple[str, str]:
    """File system and path. Raises NotFound."""
    filesystem, _, path = identifier.partition("/")
    if ".." in path.split("/"):
        raise NotFound(f"{identifier} is not a valid id, because it contains ..")
    return filesystem, normalized(path)


def subvolume_at(filesystem: str, path: str) -> str | None:
    """The id of the subvolume that the path is, or is in, judged by its form."""
    match = _SUBVOLUME.fullmatch(path)
    return match and f"{filesystem}/{match[1]}"
