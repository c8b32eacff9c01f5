"""Ceph versions, and the valid upgrades between them."""

from __future__ import annotations

import re

from calamari_api.risks import RISKY_VERSION, Risk

from ..cluster import advisories
from ..cluster.releases import RELEASES as RELEASES
from ..cluster.releases import numbers as numbers
from ..errors import Conflict, Invalid
from .snapshot import ClusterSnapshot

MAX_JUMP = 2


class RiskyVersion(Conflict):
    code, title = "risky_version", "The version has known risks"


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


def risks(snapshot: ClusterSnapshot, version: str) -> list[str]:
    """Return what an upgrade to this version would bring about: the bugs and vulnerabilities that the
    oldest running version does not have, and what is known against that very step. An old cluster
    can reach a maintained release only through others that have ended, so that is no risk."""
    oldest = next(iter(running(snapshot)), None)
    types = {daemon.type for _, daemon in snapshot.all_daemons()}
    flaws = [
        it for it in advisories.against(version, types) if not (oldest and it.repaired_in(oldest))
    ]
    step = numbers(oldest or version)[0], numbers(version)[0]
    paths = [it for it in advisories.known().paths if (it.old, it.new) == step]
    return [
        *(f"{it.summary} ({it.source})" for it in flaws),
        *(f"{it.summary} ({it.source})" for it in paths),
    ]


def as_risks(snapshot: ClusterSnapshot, version: str) -> list[Risk]:
    return [
        Risk.of(RISKY_VERSION, f"Ceph {version} has a known risk: {each}", [each])
        for each in risks(snapshot, version)
    ]
