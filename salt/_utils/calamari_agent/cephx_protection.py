"""The cephx users that Ceph or Calamari needs. The server and the host both check it."""

from __future__ import annotations

import re
from collections.abc import Container
from typing import Literal

Protection = Literal["admin", "bootstrap", "calamari", "daemon"]

_DAEMONS = re.compile(
    r"(?!client\.).*|client\.(rbd-mirror-peer|(agent|ceph-exporter|cephfs-mirror|crash|iscsi|nfs|"
    r"fs-mirror|nfs-ganesha|node-proxy|nvmeof|osd-lockbox|radosgw|rbd-mirror|rgw|smb)(\..*)?)",
    re.DOTALL,
)


def protection_of(name: str, own: Container[str] = ()) -> Protection | None:
    """`own`: the agent's users, which may have any name."""
    if name in ("client.admin", "client.admin-rotator"):
        return "admin"
    if name.startswith("client.bootstrap-"):
        return "bootstrap"
    if name in own or name == "client.calamari" or f"{name}.".startswith("client.calamari-host."):
        return "calamari"
    return "daemon" if _DAEMONS.fullmatch(name) else None
