"""The monthly report as plain text, for the command line and for the server's mail."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from .commands.output import Row, printable
from .sizes import rounded

MOST_LINES = 10
"""Of each list of a cluster."""


def report_text(rows: Sequence[Row], most: int | None = MOST_LINES) -> str:
    """Return the text for the rows of `GET report`."""
    if not rows:
        return "No cluster matches.\n"
    so_far = "" if rows[0]["is_complete"] else ", so far"
    lines = [
        f"Report for {rows[0]['month']}{so_far}",
        "Times are in UTC. Unobserved time never counts as available.",
    ]
    if hidden := rows[0]["hidden"]:
        lines.append(f"It leaves out what your role may not read: {', '.join(hidden)}.")
    for row in rows:
        lines += ["", f"{row['name']} ({row['id']})"]
        lines += [f"  {line}" for line in _of_cluster(row, most)]
    return "".join(f"{printable(line)}\n" for line in lines)


def _of_cluster(row: Row, most: int | None) -> Iterator[str]:
    causes = ", ".join(f"{cause} {_minutes(time)}" for cause, time in row["blocked_by"].items())
    # A server of release 2.4.0 has neither this field nor those of losses and failovers
    before = row.get("before_connection_seconds", 0)
    facts = {
        "Seen available": _available(row),
        "I/O blocked": _minutes(row["blocked_seconds"]) + (f" ({causes})" if causes else ""),
        "Unobserved": _minutes(row["unobserved_seconds"] - before),
        **({"Before connection": _minutes(before)} if before else {}),
        "Redundancy reduced": _minutes(row["reduced_redundancy_seconds"]),
        "Raw usage": _growth(row["growth"]) if row["growth"] else "not known",
        "Forecast": _forecast(row["forecast"]) if row["forecast"] else "not known",
    }
    yield from (_fact(label, text) for label, text in facts.items())
    lists = {
        "Incidents": row["incidents"],
        "Losses of contact": row.get("contact_losses", []),
        "Failovers": [work for work in row["maintenance"] if work.get("is_failover")],
        "Maintenance": [work for work in row["maintenance"] if not work.get("is_failover")],
        "Drills": row["drills"],
    }
    for label, activities in lists.items():
        yield _fact(label, len(activities) or "none recorded")
        yield from _shortened([*map(_activity, activities)], most)
    findings = row["findings"]
    if findings is None:
        yield _fact("Open findings", "not known")
    else:
        yield _fact("Open findings", f"{len(findings)} at {_moment(row['findings_at'])}")
        lines = ["{severity}: {title}. {evidence}".format_map(finding) for finding in findings]
        yield from _shortened(lines, most)


def _available(row: Row) -> str:
    available = row["available_seconds"]
    observed = available + row["blocked_seconds"]
    share = _percent(available, row["total_seconds"])
    if observed and row["unobserved_seconds"]:
        share += f" of all the time, {_percent(available, observed)} of the observed time"
    return f"{_minutes(available)} ({share})"


def _percent(part: int, whole: int) -> str:
    """Return the share, rounded down so that only a time without any gap has 100%."""
    return f"{part * 100_000 // max(1, whole) / 1000:g}%"


def _fact(label: str, value: object) -> str:
    return f"{label + ':':<20}{value}"


def _shortened(lines: list[str], most: int | None) -> Iterator[str]:
    yield from (f"  {line}" for line in lines[:most])
    if most and len(lines) > most:
        yield f"  and {len(lines) - most} more, which `calamari report --all` lists"


def _growth(growth: Row) -> str:
    used = f"{rounded(growth['last_used_bytes'])} of {rounded(growth['total_bytes'])}"
    period = f"from {growth['first_at'][:10]} to {growth['last_at'][:10]}"
    return f"{used}, {_signed(growth['grown_bytes'])} {period}"


def _forecast(forecast: Row) -> str:
    parts = [f"{_signed(forecast['bytes_per_day'])} a day as of {forecast['made_at'][:10]}"]
    prefix = "first_osd_" if forecast.get("has_first_osd") else ""
    for level in ("nearfull", "full"):
        when = forecast[f"{prefix}{level}_at"]
        parts.append(f"{level} on {when[:10]}" if when else f"not {level} within ten years")
    return ", ".join(parts) + (" (the first OSD)" if prefix else " (the mean of the OSDs)")


def _activity(row: Row) -> str:
    end = f"to {_moment(row['ended_at'])}" if row["ended_at"] else "until now"
    failed = "FAILED: " if row["failed"] else ""
    by_user = f", by {row['user']}" if row["user"] else ""
    outcome = "".join(f". {text}" for text in (row["outcome"], row.get("loss")) if text)
    return f"{_moment(row['started_at'])} {end}: {failed}{row['headline']}{by_user}{outcome}"


def _minutes(seconds: int) -> str:
    return f"{max(seconds / 60, 0.1):,.1f} min" if seconds else "0 min"


def _signed(size: int) -> str:
    return f"{'-' if size < 0 else '+'}{rounded(abs(size))}"


def _moment(time: str) -> str:
    return time[:16].replace("T", " ")
