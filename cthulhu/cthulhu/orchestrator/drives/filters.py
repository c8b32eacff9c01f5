"""Matches disks against the filters of a DeviceSelection."""

from __future__ import annotations

from fnmatch import fnmatchcase

from ..specs import DeviceSelection
from ..specs.sizes import parse_range, readable
from .devices import Device
from .disk import is_local, size_of


def refusal(selection: DeviceSelection, logic: str, disk: Device) -> str | None:
    """Why the filters reject a disk; None if it matches.

    `logic` is AND (all filters must match) or OR (one is enough).
    """
    if not is_local(disk):
        return "it is not a local disk"
    if selection.all:
        return None
    wrong = [words for name in selection.filters if (words := _wrong(selection, name, disk))]
    enough = len(wrong) < len(selection.filters) if logic == "OR" else not wrong
    return None if enough else ", ".join(wrong)


def _wrong(selection: DeviceSelection, name: str, disk: Device) -> str | None:
    """What keeps the disk from passing one filter."""
    wanted = getattr(selection, name)
    if name == "size":
        size = size_of(disk)
        if size is None:
            return "its size is unknown"
        return None if parse_range(wanted).fits(size) else f"{readable(size)} is not {wanted}"
    if name == "rotational":
        kind = "hdd" if wanted else "ssd"
        found = disk.human_readable_type
        return None if found == kind else f"its type is {found}, not {kind}"
    found = str(disk.sys_api.get(name) or "")
    text, part = found.lower(), str(wanted).lower()
    if part in text or fnmatchcase(text, f"*{part}*"):
        return None
    return f"its {name} is {found or 'unknown'}, not {wanted}"
