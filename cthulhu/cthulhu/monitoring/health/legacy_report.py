"""Adds the pre-Luminous fields to the health report, for clients of that time."""

from __future__ import annotations

import msgspec

from ...cluster.maps import Health
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView

_decode = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def with_legacy_fields(view: ClusterView, raw: bytes, health: Health) -> bytes:
    """Adds `summary`, `detail` and `timechecks` (the last election epoch). Muted checks are left
    out, as they are from `overall_status`."""
    checks = health.unmuted.values()
    epoch = view.version(SyncType.QUORUM_STATUS)
    old = {
        "summary": [{"severity": c.severity, "summary": c.summary.message} for c in checks],
        "detail": [line.message for check in checks for line in check.detail],
        "timechecks": {} if epoch is None else {"epoch": epoch},
    }
    return msgspec.json.encode(_decode(raw) | old)
