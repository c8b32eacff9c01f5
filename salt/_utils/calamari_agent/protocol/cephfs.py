"""CephFS: paths, snapshot schedules, and the pools that belong to a file system."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Mapping

SCHEDULE_MODULE = "snap_schedule"


def normalized(path: str) -> str:
    """One leading slash, and no `.`, `..` or final slash."""
    return posixpath.normpath("/" + path.lstrip("/"))


def is_only_for(filesystem: str, pool: str, applications: Iterable[str]) -> bool:
    """Whether a pool is deleted with the file system. Ceph cannot tell what else is in a pool that
    existed before, so only pools named as Calamari and `fs volume create` name them qualify."""
    named = pool in (f"cephfs.{filesystem}.meta", f"cephfs.{filesystem}.data")
    return named and set(applications) <= {"cephfs"}


def spec_of(retention: Mapping[str, int]) -> str:
    return "".join(f"{count}{letter}" for letter, count in retention.items())
