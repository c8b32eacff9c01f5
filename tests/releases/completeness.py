"""Which tables and kinds of records the recorded data of a release lacks."""

from __future__ import annotations

import re
from pathlib import Path

from .database_text import filled_tables, rows_of

ADVICE = (
    "The recorded data has none of: {}. Add a step that stores it and record that part again, "
    "or give the reason in tests/releases/completeness.py."
)
_UNUSED_BY_ROLES = "Roles have grants of their own, and do not use Django's permissions."
_OFF_IN_AXES = "Calamari's settings leave this part of django-axes off."
ALWAYS_EMPTY = {
    "auth_group_permissions": _UNUSED_BY_ROLES,
    "auth_user_user_permissions": _UNUSED_BY_ROLES,
    "axes_accessattemptexpiration": _OFF_IN_AXES,
    "axes_accessfailurelog": _OFF_IN_AXES,
    "axes_accesslog": _OFF_IN_AXES,
}
"""Tables, each with the reason why no server writes to it."""
WORK_TABLE = "cthulhu_maintenance"
WORK_KINDS = {
    "Hold": "hold",
    "Operation": "recovery",
    "Pause": "pause",
    "RecoveryPlan": "recovery_plan",
    "Reservation": "host_reservation",
    "Series": "rolling_reboot",
    "Silence": "silence",
}
"""The subclasses of `work.table.Stored`, with their kinds. They share one table."""
PAST_GAPS = {
    "2.3.0": {
        # Its recording had no steps for these
        *("axes_accessattempt", "cthulhu_connection", "cthulhu_mirror_copies"),
        # These kinds came later
        *("hold", "pause", "recovery", "recovery_plan", "silence"),
    },
}
"""What a release lacks that can no longer be recorded. A new kind of work is added here for the
newest release, and gets a step for the next."""


def unrecorded(release: Path) -> list[str]:
    """Return the tables and kinds of work that no part of the release has, and that have no reason."""
    tables = re.findall(r'CREATE TABLE "(\w+)"', (release / "data/tables.sqlite.sql").read_text())
    missing = {*tables, *WORK_KINDS.values()}
    for file in release.glob("*/rows.jsonl"):
        rows = file.read_text()
        missing -= filled_tables(rows)
        missing -= {row["kind"] for row in rows_of(rows, WORK_TABLE)}
    return sorted(missing - ALWAYS_EMPTY.keys() - PAST_GAPS.get(release.name, set()))
