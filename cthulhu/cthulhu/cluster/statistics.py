"""What `ceph status` counts and no map holds: placement groups, space, throughput, progress."""

from __future__ import annotations

import time
from typing import Any

from ..events.stream import Stream

REPEAT = 10.0
"""Seconds after which figures that stay the same are told again: a reader may have asked just
before they changed, and got what was known then."""


class Figures:
    """Passes on what the host of the quorum's leader says with each of its pulses."""

    def __init__(self, fsid: str, stream: Stream) -> None:
        self._fsid = fsid
        self._stream = stream
        self._told: dict[str, Any] | None = None
        self._told_at = 0.0

    def hear(self, sections: Any) -> None:
        """Sections of `ceph status`; None from an agent that does not lead, or is older."""
        if not isinstance(sections, dict) or not sections:
            return
        now = time.monotonic()
        if sections == self._told and now - self._told_at < REPEAT:
            return
        self._told, self._told_at = sections, now
        self._stream.publish("status", self._fsid, sections)
