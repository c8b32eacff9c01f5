"""Volumes that belong to Kubernetes, Proxmox or OpenStack."""

from __future__ import annotations

from collections.abc import Iterator

from calamari_api.owners import PLATFORMS
from calamari_api.scopes import Scope

from ..check import DOCS, INFO, Found, check
from ..facts import OwnedVolumes


@check(
    INFO,
    "Scripts can change owned volumes",
    "A script that resizes, renames or deletes such a volume through Calamari gets only a warning. "
    "Its platform does not learn of the change, and may then cut off or lose its data.",
    f"{DOCS}rbd/rbd-integrations/",
    Scope.RBD,
)
def owned_volumes_unprotected(volumes: OwnedVolumes) -> Iterator[Found]:
    if volumes.by_platform and not volumes.is_protected:
        counts = [f"{count} of {PLATFORMS[kind]}" for kind, count in volumes.by_platform.items()]
        yield Found(
            f"The cluster has owned volumes: {', '.join(counts)}",
            "Turn the protection on: `calamari cluster protect CLUSTER`. A script then has to "
            "accept the risk `owned`.",
        )
