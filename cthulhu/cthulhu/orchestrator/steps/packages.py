"""Installs the cluster's version of Ceph's packages before a daemon needs them.

Where a security update has replaced that version, the host takes a later one of the same release.
"""

from __future__ import annotations

from calamari_agent.protocol.hosts import is_of_ceph

from ..daemon_types import type_of
from ..snapshot import ClusterSnapshot, HostState
from ..versions import numbers, plain
from .step import Step, on_host


def install(snapshot: ClusterSnapshot, host: HostState, kind: str) -> Step | None:
    """The step that installs the packages for this daemon type; None if none is missing."""
    assert host.report is not None
    missing = [name for name in type_of(kind).packages if name not in host.report.packages]
    # Packages from before an upgrade would give a daemon older than its cluster
    first = type_of(kind).packages[0]
    there = host.report.packages.get(first)
    if (
        there
        and snapshot.version
        and is_of_ceph(first)
        and numbers(there)[0] < numbers(snapshot.version)[0]
        and not host.daemons(snapshot.fsid)
    ):
        missing.append(first)
    if not missing:
        return None
    version = snapshot.version and plain(snapshot.version)
    given = {"types": [kind], "version": version, "or_newer": True}
    headline = f"Installing {', '.join(missing)} on {host.name}"
    return on_host(snapshot, host, "install", given, headline, key=f"install {kind} {host.name}")
