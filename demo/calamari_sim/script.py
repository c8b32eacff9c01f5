"""The simulator's scripts. An action is one scripted event, such as an OSD failure."""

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


class BadAction(Exception):
    """An invalid action."""


@dataclass(frozen=True)
class Action:
    """`kind` is a key of ARGUMENTS; `at`: seconds after the last host has connected."""

    kind: str
    at: float = 0.0
    cluster: str = ""
    osd: int = -1
    host: str = ""
    seconds: float = REBOOT_SECONDS

    @classmethod
    def of(cls, given: Mapping[str, Any]) -> Action:
        """From `{"do", "at", ...}`. Raises BadAction."""
        kind = str(given.get("do"))
        if kind not in ARGUMENTS:
            raise BadAction(f"do = {kind!r} is not one of {', '.join(ARGUMENTS)}")
        needed = set(ARGUMENTS[kind]) - {"seconds"}
        missing = needed - given.keys()
        unknown = given.keys() - {"do", "at", *ARGUMENTS[kind]}
        if missing or unknown:
            wrong = [f"lacks {name}" for name in sorted(missing)]
            wrong += [f"does not take {name}" for name in sorted(unknown)]
            raise BadAction(f"{kind} {', '.join(wrong)}")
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
            raise BadAction(f"{kind}: {error}") from error


def read_script(path: Path) -> list[Action]:
    """The `[[action]]` tables of a TOML file, sorted by time. Raises BadAction."""
    try:
        content = tomllib.loads(path.read_text())
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise BadAction(f"{path}: {error}") from error
    name = "happening" if "happening" in content else "action"  # as Calamari 2.1 named them
    items = content.get(name, [])
    if not isinstance(items, list) or content.keys() - {name}:
        raise BadAction(f"{path}: a script consists of [[action]] tables")
    return sorted((Action.of(item) for item in items), key=lambda item: item.at)
