"""Words `space_left`, which `status`, `df`, `capacity` and `fleet` print alike."""

from __future__ import annotations

from collections.abc import Iterator

from ..sizes import rounded
from .output import Row

DAY = 86400
_REACHED = {
    "nearfull": "{} is nearfull",
    "full": "{} is full",
    "quota": "the pool {} has reached its quota",
}
_COMING = {
    "nearfull": "{} will be nearfull",
    "full": "{} will be full",
    "quota": "the pool {} will reach its quota",
}


def writable(left: Row | None) -> str | None:
    """Return the space that can still be written, for a cell. An older server does not tell it."""
    if left is None or left["verdict"]["state"] == "unknown" or left["usable_bytes"] is None:
        return None
    return rounded(left["usable_bytes"])


def lines(left: Row | None) -> Iterator[str]:
    """Yield the space that can still be written, then the limits, and then the forecast."""
    if left is None:
        return
    if left["verdict"]["state"] == "unknown":
        yield f"unknown: {left['verdict']['reason']}"
        return
    if left["usable_bytes"] is not None and not (left["stale"] and left["usable_bytes"]):
        pool = left["estimated_from"]
        source = f" (Ceph's estimate for the pool {pool})" if pool else ""
        yield f"{rounded(left['usable_bytes'])} can still be written{source}"
    reached, coming, quota = left["reached"], left["next_limit"], left["quota"]
    if reached:
        yield _REACHED[reached["kind"]].format(reached["object"])
    if left["stale"]:
        yield "the usage of the OSDs is not known"
        return
    if fullest := left["fullest_osd"]:
        yield f"the fullest OSD is osd.{fullest['id']}, at {fullest['fill']:.1%}"
    if quota and quota["fill"] < 1 and not (reached and reached["object"] == quota["pool"]):
        yield f"the pool {quota['pool']} has used {quota['fill']:.0%} of its quota"
    if coming:
        is_rough = coming["kind"] != "quota" and left["history_seconds"] < DAY
        when = f"{coming['days']:g} days" + " (a rough estimate)" * is_rough
        yield f"{_COMING[coming['kind']].format(coming['object'])} in {when}"
