"""A month's report with blocked time, and a target that has ordered it."""

from __future__ import annotations

from typing import Any

from calamari_demo.api_client import ApiClient

from .replies import Replies
from .used_server import UsedServer, done, wait

STORED = (
    *("id", "month", "available_seconds", "blocked_seconds", "reduced_redundancy_seconds"),
    *("blocked_by", "growth", "findings"),
)
"""The activities are moved to the present with all other times, and so leave their month."""


def record_and_order(used: UsedServer) -> None:
    """Wait for the pause and the reservation of the earlier steps, and create the target."""

    def recorded() -> list[str]:
        needed = "blocked_by", "growth", "incidents", "maintenance"
        return [row["month"] for row in done(used.otto.get("report")) if all(map(row.get, needed))]

    used.secrets["report_month"] = wait("the report has its figures", recorded)[0]
    target = {"name": "monthly", "kind": "email", "enabled": False, "monthly_report": True}
    target |= {"host": "127.0.0.1", "sender": "a@example.com", "recipients": ["b@example.com"]}
    done(used.admin.post("notification_target", target))


def replies(client: ApiClient, facts: dict[str, Any]) -> Replies:
    path = f"report?month={facts['report_month']}"
    return {path: [{name: row[name] for name in STORED} for row in done(client.get(path))]}
