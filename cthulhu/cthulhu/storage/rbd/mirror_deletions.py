"""For how long rbd-mirror keeps a copy in the trash after its primary was deleted."""

from __future__ import annotations

from collections.abc import Mapping

ADVISED_DELAY_SECONDS = 86400
_DAEMONS = "client.rbd-mirror"


def deciding_section(stored: Mapping[str, str]) -> str | None:
    """Return which of the sections that set the delay applies to rbd-mirror; None if none does.

    The most specific one wins, and that of a single daemon comes first.
    """
    sections = [who for who in sorted(stored, reverse=True) if who.startswith(f"{_DAEMONS}.")]
    sections += [who for who in (_DAEMONS, "client", "global") if who in stored]
    return next(iter(sections), None)


def is_delayed(stored: Mapping[str, str]) -> bool:
    """Return whether these values of the configuration database, by section, set a delay."""
    section = deciding_section(stored)
    return section is not None and stored[section] != "0"
