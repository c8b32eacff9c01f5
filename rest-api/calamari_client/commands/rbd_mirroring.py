"""What `rbd list` says about a mirrored image."""

from __future__ import annotations

from .output import Row, age


def note(mirroring: Row) -> str:
    """An older server tells neither `copy_time` nor `problem`."""
    since = mirroring.get("copy_time")
    parts = (
        "mirrored, not primary" if mirroring["primary"] is False else "mirrored",
        f"copy up to {_rounded_up(age(since))} old" if since else "age of the copy unknown",
        (mirroring.get("problem") or "").replace("_", " "),
    )
    return ", ".join(filter(None, parts))


def _rounded_up(text: str) -> str:
    count, unit = text.split()
    return f"{int(count) + 1} {unit}"
