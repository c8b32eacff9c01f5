"""The risks that a person has accepted for steps that the reconciler takes later.

They are annotations of the cluster, one for each subject: a service, a host or the upgrade. Each has
the entries of the very risks that the call was checked for, never a whole code. The step that needs
it last drops it.
"""

from __future__ import annotations

import json
from collections.abc import Iterable

from calamari_api.risks import Override, Risk

from ..persistence.orchestrator import DesiredCluster
from .daemon_types import TYPES

PREFIX = "risks accepted for "


def key_of(subject: str) -> str:
    return PREFIX + subject


def of_host(name: str) -> str:
    """Return the subject of a host, whose name could be that of a service."""
    return f"host {name}"


def services(cluster: DesiredCluster) -> list[str]:
    """Return the subjects that are services."""
    subjects = (key.removeprefix(PREFIX) for key in cluster.annotations if key.startswith(PREFIX))
    return [subject for subject in subjects if subject.partition(".")[0] in TYPES]


def of(cluster: DesiredCluster, subject: str) -> Override:
    return Override(accepted=tuple(json.loads(cluster.annotations.get(key_of(subject), "[]"))))


def keep(cluster: DesiredCluster, subject: str, risks: Iterable[Risk]) -> bool:
    """Add these risks, and return whether the cluster has changed, so that it has to be saved."""
    before = set(of(cluster, subject).accepted)
    after = before.union(*(risk.accept for risk in risks))
    if after != before:
        cluster.annotate(key_of(subject), json.dumps(sorted(after)))
    return after != before
