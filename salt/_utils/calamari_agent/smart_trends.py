"""How the error counters of disks have changed. The manager's readings of one disk are megabytes, so
only a summary leaves the host."""

from __future__ import annotations

import time
from collections.abc import Mapping
from datetime import datetime, timedelta, timezone
from typing import Any

from .mon_client import MonClient
from .own_commands import Arguments, replying

COMPARED = timedelta(days=30)
SECONDS = 10.0
"""After these, no further disk is read."""
ATA = {5: "reallocated sectors", 187: "uncorrectable errors", 197: "pending sectors"}
ATA |= {198: "offline uncorrectable sectors"}
"""By the attribute's id. Vendors agree on the meaning of these raw values."""


def counters_of(reading: Mapping[str, Any]) -> dict[str, int]:
    """Of the output of `smartctl -x --json`."""
    table = reading.get("ata_smart_attributes", {}).get("table", ())
    found = {ATA[it["id"]]: it.get("raw", {}).get("value") for it in table if it.get("id") in ATA}
    found["media errors"] = reading.get("nvme_smart_health_information_log", {}).get("media_errors")
    found["grown defects"] = reading.get("scsi_grown_defect_list")
    for name in ("read", "write"):
        errors = reading.get("scsi_error_counter_log", {}).get(name, {})
        found[f"uncorrected {name} errors"] = errors.get("total_uncorrected_errors")
    return {name: count for name, count in found.items() if isinstance(count, int)}


def trend_of(readings: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """`readings` is by the manager's time stamp."""
    timed = [
        (datetime.strptime(stamp, "%Y%m%d-%H%M%S").replace(tzinfo=timezone.utc), it)
        for stamp, it in sorted(readings.items())
    ]
    error = str(timed[-1][1].get("error") or "")[:200] if timed else ""
    good = [(when, it) for when, it in timed if "smart_status" in it or counters_of(it)]
    if not good:
        return {"error": error or None}
    end, last = good[-1]
    begin, first = next(it for it in good if end - it[0] <= COMPARED)
    return {
        "first": begin.isoformat(),
        "last": end.isoformat(),
        "before": counters_of(first),
        "now": counters_of(last),
        "passed": last.get("smart_status", {}).get("passed"),
        "error": error or None,
    }


def _trends(client: MonClient, arguments: Arguments) -> dict[str, Any]:
    found: dict[str, Any] = {}
    end = time.monotonic() + SECONDS
    for device in arguments["devices"]:
        if time.monotonic() < end:
            found[device] = trend_of(client.json("device get-health-metrics", devid=device) or {})
    return found


COMMANDS = {"calamari smart trends": replying(_trends)}
