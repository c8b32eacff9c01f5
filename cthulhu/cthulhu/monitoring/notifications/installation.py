"""The name by which receivers tell this installation of Calamari from others."""

from __future__ import annotations

from ...persistence.encryption import keyed_digest

LENGTH = 12


def installation_id() -> str:
    """Derive the name from `secret.key`, which a standby server and a backup have too."""
    return keyed_digest("the name of this installation")[:LENGTH]
