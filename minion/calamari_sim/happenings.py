"""What happens to simulated clusters by itself: a script of it, and one thing at a time on request."""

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
}
"""What can happen, and what must be said of it (`seconds` of a reboot may be left out).

`osd_fails`: its daemon dies and the monitors mark it down. `mon_leaves`: the daemon of the monitor on
that host dies. `host_falls_silent`: the agent is cut off from the master, the daemons go on.
`host_reboots`: all of its daemons stop; after `seconds` they and the agent are back.
"""
REBOOT_SECONDS = 8.0


class BadHappening(Exception):
    """A happening that cannot be understood; the text says why."""


@dataclass(frozen=True)
class Happening:
    """`kind` is a key of ARGUMENTS; `at`: seconds after the last host was admitted."""

    kind: str
    at: float = 0.0
    cluster: str = ""
    osd: int = -1
    host: str = ""
    seconds: float = REBOOT_SECONDS

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> Happening:
        """Out of `{"do", "at", ...}`. Raises BadHappening."""
        kind = str(given.get("do"))
        if kind not in ARGUMENTS:
            raise BadHappening(f"do = {kind!r} is none of {', '.join(ARGUMENTS)}")
        needed = set(ARGUMENTS[kind]) - {"seconds"}
        missing = needed - given.keys()
        unknown = given.keys() - {"do", "at", *ARGUMENTS[kind]}
        if missing or unknown:
            wrong = [f"lacks {name}" for name in sorted(missing)]
            wrong += [f"knows no {name}" for name in sorted(unknown)]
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


def read(path: Path) -> list[Happening]:
    """A script: a TOML file with one `[[happening]]` each, in order of time. Raises BadHappening."""
    try:
        content = tomllib.loads(path.read_text())
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise BadHappening(f"{path}: {error}") from error
    items = content.get("happening", [])
    if not isinstance(items, list) or content.keys() - {"happening"}:
        raise BadHappening(f"{path}: a script consists of [[happening]] tables")
    return sorted((Happening.of(item) for item in items), key=lambda item: item.at)
