"""The registry that names the owner of an image or a subvolume, for features below `storage/`.

It answers from what was last listed, and never asks the cluster.
"""

from __future__ import annotations

from collections.abc import Callable

from calamari_api.owners import Owner

from .view import ClusterView

LOOKUPS: dict[str, Callable[[ClusterView, str], Owner | None]] = {}
"""By the name of the resource. Each takes the id of an object."""


def owner_label(view: ClusterView, resource: str, identifier: str) -> str | None:
    owner = LOOKUPS[resource](view, identifier) if resource in LOOKUPS else None
    return owner.label if owner else None
