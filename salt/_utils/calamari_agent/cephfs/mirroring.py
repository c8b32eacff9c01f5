"""The state of CephFS snapshot mirroring, and the snapshots of mirrored directories."""

from __future__ import annotations

import errno
from typing import Any

from ..mon_client import MonClient
from ..own_commands import Arguments
from ..protocol.problems import CommandError
from ..reply_shapes import Descriptive, Omissible, read
from ..subvolumes.mgr import require_serving
from . import mount

READING_SECONDS = 5.0


def peers(client: MonClient, arguments: Arguments) -> dict[str, Any]:
    """Return the file system's id, and the names of those to which it is mirrored.

    The mirroring module keeps its peers in the monitors' map, so this needs no manager.
    """
    mirrored = {"peers": Omissible({str: {"remote": {"fs_name": str}}})}
    shape = {"id": int, "mdsmap": {"fs_name": str}, "mirror_info": Omissible(mirrored)}
    for system in read(client.json, "fs dump", {"filesystems": [shape]})["filesystems"]:
        if system["mdsmap"]["fs_name"] == arguments["filesystem"]:
            found = system.get("mirror_info", {}).get("peers", {}).values()
            return {"id": system["id"], "targets": [peer["remote"]["fs_name"] for peer in found]}
    raise CommandError(errno.ENOENT, f"There is no file system {arguments['filesystem']}")


def states(client: MonClient, arguments: Arguments) -> dict[str, str | None]:
    """Return the state of each path in `fs snapshot mirror dirmap`; None if it is not mirrored."""
    found: dict[str, str | None] = {}
    for path in arguments["paths"]:
        where = {"fs_name": arguments["filesystem"], "path": path}
        try:
            mapped = read(
                client.json, "fs snapshot mirror dirmap", {"state": Descriptive(str)}, **where
            )
            found[path] = mapped.get("state") or "unknown"
        except CommandError as error:
            if error.code != errno.ENOENT:
                raise
            found[path] = None
    return found


def snapshots(client: MonClient, arguments: Arguments) -> Any:
    """Return the snapshots of the first `paths`, and the file system that is mirrored to this one."""
    filesystem, paths = arguments["filesystem"], arguments["paths"]
    require_serving(client, filesystem)
    return mount.run(
        client, "mirror_snapshots", filesystem, "/", paths=paths, seconds=READING_SECONDS
    )


def files(client: MonClient, arguments: Arguments) -> Any:
    """Return the number of files in one snapshot of a `path`, and a checksum of their names."""
    filesystem = arguments["filesystem"]
    require_serving(client, filesystem)
    given = {"snapshot": arguments["snapshot"], "seconds": READING_SECONDS}
    return mount.run(client, "mirror_files", filesystem, arguments["path"], **given)
