"""Ids of subvolumes and groups, and the rule for new names."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from calamari_agent.protocol.subvolumes import NO_GROUP as NO_GROUP
from calamari_agent.protocol.subvolumes import NOT_NAMES
from calamari_agent.protocol.subvolumes import SubvolumeId as SubvolumeId

from ...errors import Invalid, NotFound

_NEW = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]{0,99}")
"""Ceph writes names into caps without quotes. It keeps those that begin with `_` for itself."""
_PARTS = {"subvolume_group": 2, "subvolume": 3, "subvolume_snapshot": 4}


def parts_of(resource: str, identifier: str) -> list[str]:
    """Raises NotFound."""
    parts = identifier.split("/")
    if len(parts) != _PARTS[resource] or any(part in NOT_NAMES for part in parts):
        raise NotFound.of(resource, identifier)
    return parts


def place_of(identifier: str) -> SubvolumeId:
    """Of a subvolume. Raises NotFound."""
    return SubvolumeId(*parts_of("subvolume", identifier))


def new_name(attributes: Mapping[str, Any]) -> str:
    """Raises Invalid."""
    name = attributes.get("name")
    if not isinstance(name, str) or not _NEW.fullmatch(name):
        raise Invalid(
            "Must be up to 100 ASCII letters, digits or _ . - and begin with a letter or digit",
            field="name",
        )
    return name
