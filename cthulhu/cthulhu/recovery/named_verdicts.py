"""Sums up the verdicts of many images, directories or zones as that of one check."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.verdict import Verdict


def worst_of(verdicts: Sequence[tuple[str, Verdict]], if_well: str = "") -> Verdict:
    """Return the worst verdict, with the name of its object and the number of others like it."""
    troubled = [(name, verdict) for name, verdict in verdicts if not verdict.is_ok]
    if not troubled:
        return Verdict.ok(if_well)
    worst = Verdict.worst((verdict for _, verdict in troubled), "")
    name = next(name for name, verdict in troubled if verdict is worst)
    others = sum(verdict.state == worst.state for _, verdict in troubled) - 1
    more = f" (and {others} more)" if others else ""
    return Verdict(worst.state, f"{name}{more}: {worst.reason}")
