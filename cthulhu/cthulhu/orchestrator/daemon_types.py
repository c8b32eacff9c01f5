"""The daemon types that hosts can run, as the agent declares them."""

from __future__ import annotations

from calamari_agent.managing.daemon_type import CephDaemonType, DaemonType
from calamari_agent.managing.types import TYPES

from ..errors import Invalid

__all__ = ["TYPES", "CephDaemonType", "DaemonType", "type_of"]


def type_of(name: str) -> DaemonType:
    """Raises Invalid."""
    try:
        return TYPES[name]
    except KeyError:
        known = ", ".join(sorted(TYPES))
        raise Invalid(
            f"Calamari cannot run {name!r}: it knows {known}", field="service_type"
        ) from None
