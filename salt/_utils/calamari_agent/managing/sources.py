"""Which versions of Ceph the host's package sources offer, and which of them a new daemon gets."""

from __future__ import annotations

import re
from typing import Any

from ..problems import AgentError
from . import packages
from .host import Host
from .inputs import Switch, TypeNames, Version
from .packages import numbers
from .refusals import refusal


def versions(host: Host) -> dict[str, Any]:
    """`{"versions": [version]}`, the oldest first: those that all of Ceph's packages here can have.

    The sources are read again. One that cannot be reached is an error: what it offers is not known.
    """
    with host.alone("packages"):
        there = _installed(host)
        return {"versions": _offered(there, list(there) or ["ceph-base"], strict=True)}


def install(
    host: Host, types: TypeNames, version: Version | None = None, or_newer: Switch = False
) -> dict[str, Any]:
    """`packages.install`. With `or_newer`, `version` is that of the monitors, which a security update
    may have left behind: a later one of the same release will do, unless that replaced Ceph's
    packages on this host. Raises AgentError (`upgrade_needed`)."""
    if not or_newer or version is None:
        return packages.install(host, types, version)
    needed = [name for name in packages.names_of(types, some=False) if packages.is_of_ceph(name)]
    there = _installed(host)
    wanted = max([version, *there.values()], key=numbers)
    if needed and not _same_release(wanted, version):
        raise _upgrade_needed(f"This host has the packages of Ceph {wanted}", version, wanted)
    try:
        return packages.install(host, types, wanted)
    except AgentError as error:
        if error.problem["code"] != "package_missing" or not needed:
            raise
        with host.alone("packages"):
            offered = _offered(there, needed)
        newer = next((each for each in offered if numbers(each) > numbers(wanted)), None)
        if newer is None or wanted in offered:
            raise
    if there or not _same_release(newer, version):
        found = f"The package sources of this host have Ceph {newer}, and not {wanted}"
        raise _upgrade_needed(found, version, newer)
    return packages.install(host, types, newer)


def _upgrade_needed(found: str, running: str, newer: str) -> AgentError:
    return refusal(
        "upgrade_needed",
        f"{found}; the monitors run {running}",
        f"Upgrade the cluster first: `calamari-ctl upgrade start {newer}`",
    )


def _installed(host: Host) -> dict[str, str]:
    found = packages.installed(host.settings)
    return {name: version for name, version in found.items() if packages.is_of_ceph(name)}


def _offered(there: dict[str, str], names: list[str], strict: bool = False) -> list[str]:
    """Versions in which each of these packages is `there` or in the sources, the oldest first."""
    found = packages.in_sources(names, strict)
    common = set.intersection(*({there.get(name, ""), *found.get(name, ())} for name in names))
    return sorted((each for each in common if re.fullmatch(r"\d+\.\d+\.\d+", each)), key=numbers)


def _same_release(one: str, other: str) -> bool:
    return numbers(one)[0] == numbers(other)[0]
