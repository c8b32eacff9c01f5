"""The simulator's scripts. A happening is one scripted event, such as an OSD failure."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ARGUMENTS: Mapping[str, tuple[str, ...]] = {
    "osd_fails": ("cluster", "osd"),
    "osd_returns": ("cluster", "osd"),
    "host_falls_silent": ("host",),
    "host_speaks_again": ("host",),
    "disk_is_added": ("host",),
    "mon_leaves": ("host",),
    "mon_returns": ("host",),
    "host_reboots": ("host", "seconds"),
    "master_falls_silent": (),
    "master_is_replaced": (),
}
"""The arguments of each kind (`seconds` is optional).

`osd_fails`: the daemon dies and is marked down. `mon_leaves`: the host's monitor dies.
`host_falls_silent`: the agent is cut off from the master, the daemons keep running. `host_reboots`:
all daemons stop; after `seconds` they and the agent are back. `master_falls_silent`: all that
hosts send is lost, until `master_is_replaced`: each host finds its connection gone within five
seconds, and logs in again.
"""
REBOOT_SECONDS = 8.0


class BadHappening(Exception):
    """An invalid happening."""


@dataclass(frozen=True)
class Happening:
    """`kind` is a key of ARGUMENTS; `at`: seconds after the last host has connected."""

    kind: str
    at: float = 0.0
    cluster: str = ""
    osd: int = -1
    host: str = ""
    seconds: float = REBOOT_SECONDS

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> Happening:
        """From `{"do", "at", ...}`. Raises BadHappening."""
        kind = str(given.get("do"))
        if kind not in ARGUMENTS:
            raise BadHappening(f"do = {kind!r} is not one of {', '.join(ARGUMENTS)}")
        needed = set(ARGUMENTS[kind]) - {"seconds"}
        missing = needed - given.keys()
        unknown = given.keys() - {"do", "at", *ARGUMENTS[kind]}
        if missing or unknown:
            wrong = [f"lacks {name}" for name in sorted(missing)]
            wrong += [f"does not take {name}" for name in sorted(unknown)]
            raise BadHappening(f"{kind} {', '.join(wrong)}")
        try:
            return cls(
                kind,
                float(given.get("at", 0.0)),
                str(given.get("cluster", "")),
                int(given.get("osd", -1)),
                str(given.get("host", "")),
                float(given.get("seconds", REBOOT_SECONDS)),
            )
        except (TypeError, ValueError) as error:
            raise BadHappening(f"{kind}: {error}") from error


def read_script(path: Path) -> list[Happening]:
    """The `[[happening]]` tables of a TOML file, sorted by time. Raises BadHappening."""
    try:
        content = tomllib.loads(path.read_text())
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise BadHappening(f"{path}: {error}") from error
    items = content.get("happening", [])
    if not isinstance(items, list) or content.keys() - {"happening"}:
        raise BadHappening(f"{path}: a script consists of [[happening]] tables")
    return sorted((Happening.of(item) for item in items), key=lambda item: item.at)
