"""`/var/lib/ceph/osd/<cluster>-<id>`: the tmpfs that ceph-volume fills from an OSD's volumes."""

from __future__ import annotations

import contextlib
from pathlib import Path

from . import tools


def read(directory: Path, name: str) -> str | None:
    """One of its one-line files (`fsid`, `ceph_fsid`); None when it is missing or unreadable."""
    try:
        return (directory / name).read_text(errors="replace").strip() or None
    except OSError:
        return None


def remove(directory: Path, uuid: str | None) -> None:
    """Unmount and remove it, unless it is another OSD's. Raises AgentError.

    No file is ever deleted: a directory that has content of its own (FileStore) stays as it is.
    """
    while _is_tmpfs(directory):
        if read(directory, "fsid") not in (None, uuid):
            return
        tools.run("umount", str(directory))
    with contextlib.suppress(OSError):
        directory.rmdir()


def _is_tmpfs(directory: Path) -> bool:
    """Whether the topmost mount at just this path is one."""
    mounts = [line.split() for line in Path("/proc/self/mounts").read_text().splitlines()]
    types = [mount[2] for mount in mounts if mount[1] == str(directory.resolve())]
    return types[-1:] == ["tmpfs"]
