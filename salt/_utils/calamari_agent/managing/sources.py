"""The Ceph versions in the host's package repositories, and which one a new daemon gets."""

from __future__ import annotations

import re
from typing import Any

from ..protocol import hosts
from ..protocol.problems import AgentError, refusal
from . import packages
from .host import Host
from .inputs import Switch, TypeNames, Version
from .packages import numbers


def versions(host: Host) -> dict[str, Any]:
    """`{"versions": [version]}`, oldest first: those available for all installed Ceph packages.

    Refreshes the repositories. An unreachable one is an error, since its versions are unknown.
    """
    with host.lock("packages"):
        there = _installed(host)
        return {"versions": _offered(there, list(there) or ["ceph-base"], strict=True)}


def install(
    host: Host, types: TypeNames, version: Version | None = None, or_newer: Switch = False
) -> dict[str, Any]:
    """`packages.install`. With `or_newer`, `version` is the monitors', which a security update may
    have superseded: a later one of the same release is accepted, unless it would replace Ceph
    packages on this host. Raises AgentError (`upgrade_needed`)."""
    if not or_newer or version is None:
        return packages.install(host, types, version)
    needed = [name for name in packages.names_of(types, some=False) if hosts.is_of_ceph(name)]
    there = _installed(host)
    desired = max([version, *there.values()], key=numbers)
    if needed and not _same_release(desired, version):
        raise _upgrade_needed(f"This host has the packages of Ceph {desired}", version, desired)
    try:
        return packages.install(host, types, desired)
    except AgentError as error:
        if error.problem["code"] != "package_missing" or not needed:
            raise
        with host.lock("packages"):
            offered = _offered(there, needed)
        newer = next((each for each in offered if numbers(each) > numbers(desired)), None)
        if newer is None or desired in offered:
            raise
    if there or not _same_release(newer, version):
        found = f"The package repositories of this host have Ceph {newer}, and not {desired}"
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
    return {name: version for name, version in found.items() if hosts.is_of_ceph(name)}


def _offered(there: dict[str, str], names: list[str], strict: bool = False) -> list[str]:
    """Versions in which all these packages are installed or available, oldest first."""
    found = packages.in_sources(names, strict)
    common = set.intersection(*({there.get(name, ""), *found.get(name, ())} for name in names))
    return sorted((each for each in common if re.fullmatch(r"\d+\.\d+\.\d+", each)), key=numbers)


def _same_release(one: str, other: str) -> bool:
    return numbers(one)[0] == numbers(other)[0]
