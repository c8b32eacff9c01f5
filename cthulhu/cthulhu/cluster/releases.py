"""The releases of Ceph that Calamari knows, and what it says about a later one."""

from __future__ import annotations

import re

RELEASES = {
    15: "octopus",
    16: "pacific",
    17: "quincy",
    18: "reef",
    19: "squid",
    20: "tentacle",
    21: "umbrella",
}
"""Those that can be the target of an upgrade."""
_OLDER = {12: "luminous", 13: "mimic", 14: "nautilus"}


def name_of(release: int) -> str | None:
    return (_OLDER | RELEASES).get(release)


def numbers(version: str) -> tuple[int, ...]:
    """Without what a distribution adds: `16.2.15-1.el9`."""
    return tuple(int(part) for part in re.findall(r"\d+", version)[:3])


def version_in(text: str) -> str | None:
    """`18.2.7` of `ceph version 18.2.7-4.el9 (6b0e98…) reef (stable)`."""
    found = re.search(r"\d+\.\d+\.\d+", text)
    return found[0] if found else None


def note_on(release: int | None) -> str | None:
    if release is None or release <= max(RELEASES):
        return None
    return (
        f"Ceph {release} is newer than the releases that this Calamari knows (up to "
        f"{max(RELEASES)}). The cluster is monitored, but some data may be missing and some "
        "changes may fail: update Calamari"
    )
