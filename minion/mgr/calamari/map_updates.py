"""Changed cluster maps, in the monitors' JSON, as the agents send them too."""

from __future__ import annotations

import json
from typing import Any

from mgr_module import CommandResult, MgrModule

MAP_COMMANDS = {
    "osd_map": ({"prefix": "osd dump"}, {"prefix": "osd tree"}),
    "mon_map": ({"prefix": "mon dump"},),
    "fs_map": ({"prefix": "fs dump"}, {"prefix": "mds metadata"}),
    "health": ({"prefix": "health", "detail": "detail"},),
}
"""By notification type."""
MAX_SIZE = 512 * 1024
"""Characters. For a larger OSD map we send only the epoch; the agents send the changes."""
COMMAND_TIMEOUT = 2.0


class MapUpdates:
    def __init__(self, mgr: MgrModule) -> None:
        self._mgr = mgr
        self._health = ""
        self._is_big = False

    def of(self, kinds: set[str]) -> dict[str, Any]:
        """The output of MAP_COMMANDS by type, and `osd_epoch`."""
        found: dict[str, Any] = {}
        for kind in kinds:
            if kind == "health":  # notified every few seconds, changed or not
                before, self._health = self._health, self._mgr.get("health")["json"]
                if before == self._health:
                    continue
            if kind == "osd_map":
                found["osd_epoch"] = self._mgr.get_osdmap().get_epoch()
                if self._is_big:
                    continue
            answers = query_monitors(self._mgr, *MAP_COMMANDS[kind])
            if sum(map(len, answers)) > MAX_SIZE:
                self._is_big |= kind == "osd_map"
            elif answers:
                found[kind] = answers
        return found


def query_monitors(mgr: MgrModule, *commands: dict[str, str]) -> list[str]:
    """All outputs or none. `mon_command` would block forever without a quorum."""
    results = [CommandResult("") for _ in commands]
    for at, command in enumerate(commands):
        mgr.send_command(results[at], "mon", "", json.dumps({**command, "format": "json"}), "")
    answered = all(result.ev.wait(COMMAND_TIMEOUT) and result.r == 0 for result in results)
    return [result.outb.strip() for result in results] if answered else []
