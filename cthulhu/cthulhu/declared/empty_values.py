"""Refuses keys without a value where the default would open or erase something.

Elsewhere such a key counts as left out. It is what remains when the lines below it are commented
out, or when a template's variable is empty.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from ..orchestrator.specs.errors import SpecInvalid
from ..orchestrator.specs.record import named

_DANGERS = {
    r"storage\.nfs_exports\.clients": "an existing export keeps all its clients",
    r"storage\.nfs_exports\.path": "the whole file system is exported",
    r"storage\.nfs_exports\.read_only": "a new export is writable",
    r"storage\.nfs_exports\.squash": "an existing export keeps its mapping of users",
    r"storage\.cephx_users\.namespace": "the user gets the whole pool",
    r"storage\.cephx_users\.path": "the user gets the whole file system",
    r"storage\.cephx_users\.subvolume_group": "the user gets the group csi",
    r"storage\.subvolumes\.group": "this is a subvolume of the default group",
    r"storage\.subvolumes\.mode": "every user may read a new subvolume",
    r"storage\.subvolumes\.namespace_isolated": "its users can reach the objects of others",
    r"storage\.buckets\.policy\..+": "the statement may apply to more requests",
    r"storage\.buckets\.lifecycle\.rules\.(prefix|filter.*)": "the rule applies to more objects",
    r"(osds|services)(\.spec)?\.encrypted": "new OSDs are not encrypted",
    r"services\.networks": "the daemons are not limited to a network",
    r"cleanup\.wipe_disks": "deleting the cluster wipes its disks",
}


def refuse_empty_values(document: Any) -> None:
    """Only for new versions: a stored one keeps its meaning. Raises SpecInvalid."""
    for field, value in _members(document, ""):
        place = re.sub(r"\[\d+\]", "", field)
        for pattern, danger in _DANGERS.items() if value is None else ():
            if re.fullmatch(pattern, place):
                raise SpecInvalid(
                    f"This key has no value, and without one {danger}",
                    "Give it a value, or remove the key if that is what you want",
                    field=field,
                )


def _members(value: Any, field: str) -> Iterator[tuple[str, Any]]:
    if isinstance(value, dict):
        for name, inner in named(value).items():
            yield from _members(inner, f"{field}.{name}" if field else name)
    elif isinstance(value, list):
        for at, inner in enumerate(value):
            yield from _members(inner, f"{field}[{at}]")
    else:
        yield field, value
