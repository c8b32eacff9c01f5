"""The cephx users that Calamari neither changes nor shows the key of."""

from __future__ import annotations

from collections.abc import Container

from calamari_agent.protocol.cephx import Protection
from calamari_agent.protocol.cephx import protection_of as protection_of

from ...errors import CalamariError

_OWNERS: dict[Protection, str] = {
    "admin": "the cluster's administrator",
    "bootstrap": "the tools that create daemons",
    "calamari": "Calamari's agents",
    "daemon": "a daemon",
}


class Protected(CalamariError):
    status, code, title = 403, "protected", "Protected cephx user"


def require_unprotected(name: str, own: Container[str] = (), field: str | None = None) -> None:
    if protection := protection_of(name, own):
        raise Protected(f"{name} is protected: it is for {_OWNERS[protection]}", field=field)
