"""Stream the output of running programs to the server as `ceph/async/<request id>` events.

Events can be lost and output may be skipped; offsets reveal the gaps. `ceph.program_output` returns
everything that is kept.
"""

from __future__ import annotations

import logging
import os
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .journal import Journal
from .program_output import Output, directory_of
from .settings import Settings

log = logging.getLogger(__name__)

POLL_INTERVAL = 0.5
CHUNK = 8 * 1024
BEHIND = 64 * 1024
"""Bytes of delay after which what lies between is skipped."""


class ProgramReports(threading.Thread):
    """Polls every half second; costs one `listdir` while no program runs."""

    def __init__(self, settings: Settings, put: Callable[[str, dict[str, Any]], None]) -> None:
        super().__init__(name="program-reports", daemon=True)
        self._settings = settings
        self._put = put
        self._sent: dict[str, int] = {}
        self._ending = threading.Event()

    def stop(self) -> None:
        self._ending.set()

    def run(self) -> None:
        while not self._ending.wait(POLL_INTERVAL):
            try:
                for key in self._active():
                    self._report(key)
            except OSError:  # such as a full disk: retry at the next poll
                log.exception("The output of programs cannot be reported")

    def _active(self) -> list[str]:
        root = f"{self._settings.state_dir}/programs"
        keys = os.listdir(root) if os.path.exists(root) else []
        return [key for key in keys if os.path.exists(f"{root}/{key}/active")]

    def _report(self, key: str) -> None:
        directory = directory_of(self._settings, key)
        over = self._is_over(key, directory)  # checked first, so that no output is missed
        output = Output(directory)
        total = output.read(0, 0)[2]
        sent = self._sent.get(key, max(0, total - CHUNK))
        if over or total - sent > BEHIND:
            sent = max(sent, total - CHUNK)
        begin, data, total = output.read(sent, CHUNK)
        is_new = bool(data)
        if output.is_encrypted:  # a gap, which those who may see it read from the API
            begin, data = total, b""
        if is_new or over:
            self._sent[key] = begin + len(data)
            payload = {
                "key": key, "offset": begin, "text": data.decode("utf-8", "replace"),
                "next": begin + len(data), "total": total, "finished": over,
                "sent_at": time.time(),
            }  # fmt: skip
            self._put(f"ceph/async/{key.rpartition('.')[0]}", payload)
        if over:
            (directory / "active").unlink(missing_ok=True)
            self._sent.pop(key, None)

    def _is_over(self, key: str, directory: Path) -> bool:
        return (directory / "done").exists() or Journal(self._settings).executor(key) is None
