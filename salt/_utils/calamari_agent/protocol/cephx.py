"""cephx users: their caps, and which users are protected because Ceph or Calamari needs them."""

from __future__ import annotations

import re
from collections.abc import Container, Mapping
from typing import Literal

SERVICES = ("mon", "mgr", "osd", "mds")
OLD_KEY_TYPE = "aes"
KEY_TYPES = {1: OLD_KEY_TYPE, 2: "aes256k"}
"""By the number at the beginning of a key."""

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


def words_of(caps: Mapping[str, str]) -> list[str]:
    return [word for service, cap in caps.items() if cap for word in (service, cap)]
