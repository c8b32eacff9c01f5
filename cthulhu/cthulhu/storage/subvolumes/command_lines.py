"""The `ceph fs` command lines that previews show."""

from __future__ import annotations

from .names import NO_GROUP, SubvolumeId


def line(command: str, place: SubvolumeId, *more: object, **options: object) -> list[str]:
    """`ceph fs <command>` about a subvolume. Options that are None or False are left out."""
    words = ["ceph", "fs", *command.split(), place.filesystem, place.name, *map(str, more)]
    options = {"group_name": place.group != NO_GROUP and place.group, **options}
    for name, value in options.items():
        if value is True:
            words.append(f"--{name.replace('_', '-')}")
        elif value is not None and value is not False:
            words += [f"--{name}", str(value)]
    return words
