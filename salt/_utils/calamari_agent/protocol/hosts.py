"""Managed hosts: their reports, addresses and packages, and Calamari's mgr module."""

from __future__ import annotations

import hashlib
import ipaddress
import json
from typing import Any

MGR_MODULE = "calamari"
BACKEND_OPTION = "mgr/orchestrator/orchestrator"
VOLATILE_FIELDS = frozenset(
    {"sent_at", "disks_at", "memory", "memory_free_kb", "memory_available_kb", "system_uptime"}
)
"""Fields of a report that change constantly, and are left out of its digest."""


def report_digest(report: dict[str, Any]) -> str:
    """A hash of a host's report, so that the server knows whether its copy is current."""
    text = json.dumps(_stable(report), sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def _stable(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _stable(item) for key, item in value.items() if key not in VOLATILE_FIELDS}
    return [_stable(item) for item in value] if isinstance(value, list) else value


def is_loopback(address: str) -> bool:
    try:
        return ipaddress.ip_address(address).is_loopback
    except ValueError:
        return address == "localhost"


def is_of_ceph(name: str) -> bool:
    """Whether a package has Ceph's own version."""
    return name.startswith(("ceph-", "radosgw", "rbd-")) and name != "ceph-iscsi"
