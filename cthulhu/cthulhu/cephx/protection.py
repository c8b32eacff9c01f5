"""The cephx users that Calamari neither changes nor shows the key of."""

from __future__ import annotations

import re
from collections.abc import Container
from typing import Literal

from ..errors import CalamariError

Protection = Literal["admin", "bootstrap", "calamari", "daemon"]

_DAEMONS = re.compile(
    r"(?!client\.).*|client\.(rbd-mirror-peer|(agent|ceph-exporter|cephfs-mirror|crash|iscsi|nfs|"
    r"node-proxy|nvmeof|osd-lockbox|radosgw|rbd-mirror|rgw|smb)(\..*)?)",
    re.DOTALL,
)
_OWNERS: dict[Protection, str] = {
    "admin": "the cluster's administrator",
    "bootstrap": "the tools that create daemons",
    "calamari": "Calamari's agents",
    "daemon": "a daemon",
}


class Protected(CalamariError):
    status, code, title = 403, "protected", "Protected cephx user"


def protection_of(name: str, own: Container[str] = ()) -> Protection | None:
    """`own`: the agent's users, which may have any name. The host checks this again."""
    if name == "client.admin":
        return "admin"
    if name.startswith("client.bootstrap-"):
        return "bootstrap"
    if name in own or name == "client.calamari" or f"{name}.".startswith("client.calamari-host."):
        return "calamari"
    return "daemon" if _DAEMONS.fullmatch(name) else None


def require_unprotected(name: str, own: Container[str] = (), field: str | None = None) -> None:
    if protection := protection_of(name, own):
        raise Protected(f"{name} is protected: it is for {_OWNERS[protection]}", field=field)
