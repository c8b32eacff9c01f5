"""What the long suite found, printed and kept in `bench/results/`."""

from __future__ import annotations

import json
from datetime import UTC, datetime
from typing import Any

from bench.report import RESULTS

from .fuzz import Report

FILE = RESULTS / "every_operation.json"
MOST_TOLD = 8


def keep(role: str, report: Report, behind: str) -> None:
    """Print what a role's run came to, and put it in the place of the last one's."""
    found: dict[str, Any] = {
        "when": datetime.now(UTC).isoformat(timespec="seconds"),
        "behind": behind,
        "cases": report.calls,
        "operations": report.operations,
        "seconds": round(report.took),
        "replies": {str(status): n for status, n in sorted(report.statuses.items())},
        "unavailable": dict(report.unavailable.most_common()),
        "slowest": {name: round(s, 1) for name, s in report.seconds.most_common(MOST_TOLD)},
        "failures": sorted(report.faults),
    }
    print(f"\n{role}: {json.dumps(found, indent=2)}")
    held = json.loads(FILE.read_text()) if FILE.exists() else {}
    question = "Every operation of the schema with generated calls: does any reply break it?"
    roles = {**held.get("roles", {}), role: found}
    kept = {"name": "every_operation", "question": question, "roles": roles}
    FILE.write_text(json.dumps(kept, indent=2) + "\n")
