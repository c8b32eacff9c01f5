"""The history of a mirrored image in one cluster: its mirror snapshots, or the tags of its journal."""

from __future__ import annotations

from typing import NamedTuple


class Role:
    """What the image was when a mark was made."""

    PRIMARY = "primary"
    DEMOTED = "demoted"
    COPY = "copy"
    DEMOTED_COPY = "demoted_copy"
    """A copy of the other cluster's demotion."""
    ORPHAN = "orphan"
    """A forced promotion has cut it off from its primary."""


class Mark(NamedTuple):
    role: str
    id: int
    time: int = 0
    """Epoch seconds by this cluster's clock; 0 if it is not known."""
    source: int | None = None
    """Of a copy: the id of the other cluster's mark."""
    is_complete: bool = True

    @property
    def is_own(self) -> bool:
        """Return whether it covers writes that clients have made in this cluster."""
        return self.role in (Role.PRIMARY, Role.DEMOTED)
