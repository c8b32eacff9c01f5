"""Ceph versions, and the valid upgrades between them."""

from __future__ import annotations

import re

from ..cluster.releases import RELEASES as RELEASES
from ..errors import Invalid
from .snapshot import ClusterSnapshot

MAX_JUMP = 2


def numbers(version: str) -> tuple[int, ...]:
    """Without what a distribution adds: `16.2.15-1.el9`."""
    return tuple(int(part) for part in re.findall(r"\d+", version)[:3])


def plain(version: str) -> str:
    """`16.2.15` of `16.2.15-1.el9`."""
    return ".".join(map(str, numbers(version)))


def running(snapshot: ClusterSnapshot) -> list[str]:
    """Oldest first."""
    found = {d.version for _, d in snapshot.all_daemons() if d.version}
    return sorted(found, key=numbers)


def check(snapshot: ClusterSnapshot, version: str, field: str) -> None:
    """Raises Invalid."""
    is_version = re.fullmatch(r"\d{2}\.\d{1,2}\.\d{1,3}", version, re.ASCII)
    if is_version and numbers(version)[0] > max(RELEASES):
        raise Invalid(
            f"This Calamari knows the prerequisites of Ceph up to {max(RELEASES)}, not those of"
            f" {version}: update Calamari first",
            field=field,
        )
    if not is_version or numbers(version)[0] not in RELEASES:
        raise Invalid(
            f"{version} is not a version of Ceph {min(RELEASES)} to {max(RELEASES)}:"
            " write it like 18.2.7",
            field=field,
        )
    for there in running(snapshot):
        if numbers(there) > numbers(version):
            newest = plain(running(snapshot)[-1])
            raise Invalid(
                f"Ceph {there} runs and cannot go back to {version}: ask for {newest} or later",
                field=field,
            )
        if numbers(version)[0] > (last := numbers(there)[0] + MAX_JUMP):
            raise Invalid(
                f"Ceph {there} cannot skip that many releases: go to {last} first", field=field
            )
