"""Seals a job's arguments for its minion if they hold a secret, because Salt caches them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from calamari_agent.protocol.sealing import seal_argument

from ..base.redaction import ENCRYPTED, OTHER_KEY, secrets_in
from ..errors import GatewayError

UNSEALING = (
    "ceph.rados_commands",
    "ceph.start_program",
    "ceph.ceph_command",
    "ceph.rbd_command",
    "ceph.radosgw_admin_command",
    "ceph_daemon.",
)
"""The functions that take what users have typed."""


def sealed(function: str, argument: Any, public_key: Callable[[], str]) -> Any:
    """Raises GatewayError."""
    if not function.startswith(UNSEALING) or not isinstance(argument, list | dict):
        return argument
    if ENCRYPTED in str(argument):
        raise GatewayError("secret_unreadable", OTHER_KEY)
    return seal_argument(argument, public_key()) if secrets_in({"args": argument}) else argument
