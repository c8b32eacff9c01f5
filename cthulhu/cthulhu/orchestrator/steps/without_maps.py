"""Holds all steps while Calamari has no maps of a cluster: it is new, or has been forgotten.

Without them there would seem to be no monitor and no OSD, and so nothing that a step could harm.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..snapshot import ClusterSnapshot
from . import maintenance
from .step import Finding, Step, Wait

WHY = "No monitor has reported the cluster's maps yet"


def is_due(snapshot: ClusterSnapshot) -> bool:
    return not snapshot.mons or snapshot.osd_map is None


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    """A host that leaves maintenance starts its daemons: they may include the missing monitors."""
    yield Wait("", WHY)
    leaving = {name: host for name, host in snapshot.hosts.items() if not host.desired.maintenance}
    for finding in maintenance.steps(replace(snapshot, hosts=leaving)):
        if isinstance(finding, Step | Wait):  # only the OSD map shows flags that are left
            yield finding
