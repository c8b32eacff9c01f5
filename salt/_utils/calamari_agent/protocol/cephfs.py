"""CephFS: paths, snapshot schedules, and the pools that belong to a file system."""

from __future__ import annotations

import posixpath
import re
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


def letter_of_months(version: str) -> str:
    """Return what stands for months in the schedules of a manager of this version, such as `18.2.7`.
    Ceph has swapped it with the letter of minutes, without converting stored schedules."""
    number = tuple(int(part) for part in re.findall(r"\d+", version)[:3])
    return "M" if number >= (18, 2, 4) or (17, 2, 8) <= number < (18,) else "m"


def retention_in(spec: str) -> dict[str, int]:
    return {letter: int(count) for count, letter in re.findall(r"(\d+)([A-Za-z])", spec)}
