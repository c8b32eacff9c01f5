"""Atomic, private file writes on a managed host that never follow links.

Ceph's directories belong to the user `ceph`, who must not be able to make root write or chown files
elsewhere.
"""

from __future__ import annotations

import errno
import os
import pwd
import shutil
from dataclasses import dataclass
from pathlib import Path

from ..protocol.problems import refusal


@dataclass(frozen=True)
class Owner:
    uid: int
    gid: int


OURS = Owner(os.geteuid(), os.getegid())
"""The user that the agent runs as: root."""


def ceph() -> Owner:
    """The user that Ceph's packages create. Raises AgentError (`package_missing`)."""
    try:
        found = pwd.getpwnam("ceph")
    except KeyError:
        raise refusal(
            "package_missing",
            "Ceph is not installed on this host: there is no user ceph",
            "Install Ceph's packages (ceph_daemon.install, or apt-get install ceph-common)",
            errno.ENOENT,
        ) from None
    return Owner(found.pw_uid, found.pw_gid)


def write(path: Path, text: str | bytes, owner: Owner = OURS, mode: int = 0o600) -> None:
    """Write a file atomically."""
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    remove(temporary)
    flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW
    descriptor = os.open(temporary, flags, 0o600)
    with os.fdopen(descriptor, "wb") as target:
        target.write(text.encode() if isinstance(text, str) else text)
        os.fchown(target.fileno(), owner.uid, owner.gid)
        os.fchmod(target.fileno(), mode)
        target.flush()
        os.fsync(target.fileno())
    os.replace(temporary, path)


def make_directory(path: Path, owner: Owner = OURS, mode: int = 0o750) -> Path:
    """Create a directory and its parents, unless it exists."""
    if not path.is_dir():
        if not path.parent.is_dir():
            make_directory(path.parent, owner, mode)
        path.mkdir(mode=0o700, exist_ok=True)
        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        try:
            os.fchown(descriptor, owner.uid, owner.gid)
            os.fchmod(descriptor, mode)
        finally:
            os.close(descriptor)
    return path


def remove(path: Path) -> None:
    """Remove a file or directory tree, if it exists. Links are not followed."""
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)
