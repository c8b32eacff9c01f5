"""Parses the ids of subvolumes, groups and snapshots."""

from __future__ import annotations

from calamari_agent.protocol.subvolumes import NO_GROUP as NO_GROUP
from calamari_agent.protocol.subvolumes import NOT_NAMES
from calamari_agent.protocol.subvolumes import SubvolumeId as SubvolumeId

from ...errors import NotFound

_PARTS = {"subvolume_group": 2, "subvolume": 3, "subvolume_snapshot": 4}


def parts_of(resource: str, identifier: str) -> list[str]:
    """Raises NotFound."""
    parts = identifier.split("/")
    if len(parts) != _PARTS[resource] or any(part in NOT_NAMES for part in parts):
        raise NotFound.of(resource, identifier)
    return parts


def parse_subvolume(identifier: str) -> SubvolumeId:
    """Raises NotFound."""
    return SubvolumeId(*parts_of("subvolume", identifier))
