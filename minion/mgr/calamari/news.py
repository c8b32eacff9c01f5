"""What has changed in the cluster, in the monitors' own JSON: the same that the agents send."""

from __future__ import annotations

import json
from typing import Any

from mgr_module import CommandResult, MgrModule

QUESTIONS = {
    "osd_map": ({"prefix": "osd dump"}, {"prefix": "osd tree"}),
    "mon_map": ({"prefix": "mon dump"},),
    "fs_map": ({"prefix": "fs dump"}, {"prefix": "mds metadata"}),
    "health": ({"prefix": "health", "detail": "detail"},),
}
"""By the type of the notification."""
LARGEST = 512 * 1024
"""Characters. Of a bigger OSD map the agents send what has changed, and we only the epoch."""
PATIENCE = 2.0


class News:
    def __init__(self, mgr: MgrModule) -> None:
        self._mgr = mgr
        self._health = ""
        self._is_big = False

    def of(self, kinds: set[str]) -> dict[str, Any]:
        """Type to the answers to its QUESTIONS, and `osd_epoch`."""
        found: dict[str, Any] = {}
        for kind in kinds:
            if kind == "health":  # told of every few seconds, changed or not
                before, self._health = self._health, self._mgr.get("health")["json"]
                if before == self._health:
                    continue
            if kind == "osd_map":
                found["osd_epoch"] = self._mgr.get_osdmap().get_epoch()
                if self._is_big:
                    continue
            answers = ask_monitors(self._mgr, *QUESTIONS[kind])
            if sum(map(len, answers)) > LARGEST:
                self._is_big |= kind == "osd_map"
            elif answers:
                found[kind] = answers
        return found


def ask_monitors(mgr: MgrModule, *commands: dict[str, str]) -> list[str]:
    """All answers or none. `mon_command` would wait for ever without a quorum."""
    results = [CommandResult("") for _ in commands]
    for at, command in enumerate(commands):
        mgr.send_command(results[at], "mon", "", json.dumps({**command, "format": "json"}), "")
    answered = all(result.ev.wait(PATIENCE) and result.r == 0 for result in results)
    return [result.outb.strip() for result in results] if answered else []
