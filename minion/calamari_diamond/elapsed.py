"""Diamond's own collectors, with rates over the time that has actually elapsed.

Diamond divides a counter's growth by the configured interval, takes a missing first value as 0, and
treats a decrease as a wraparound: wrong after a pause, at start, and when a device returns.
"""

from __future__ import annotations

import time
from typing import Any

from diamond.collector import Collector


class ElapsedRates(Collector):
    """A mixin: `type(name, (ElapsedRates, cls), {})`."""

    _counters: dict[str, tuple[float, float]]
    _unknown: set[str]

    def collect(self) -> None:
        self.__dict__.setdefault("_counters", {})
        # Name prefixes (a device, a CPU) with a counter that has no previous value
        self._unknown = set()
        super().collect()

    def derivative(
        self,
        name: str,
        new: float,
        max_value: float = 0,
        time_delta: bool = True,
        interval: float | None = None,
        allow_negative: bool = False,
        instance: str | None = None,
    ) -> float:
        """Growth per second (absolute without `time_delta`) since the last call for `name`."""
        now = time.monotonic()
        before = self._counters.get(name)
        self._counters[name] = (new, now)
        if before is None or (new < before[0] and not allow_negative) or now <= before[1]:
            self._unknown.add(name.split(".", 1)[0])
            return 0.0
        growth = new - before[0]
        return growth / (now - before[1]) if time_delta else growth

    def publish(self, name: str, *words: Any, **settings: Any) -> None:
        if name.split(".", 1)[0] not in self._unknown:
            super().publish(name, *words, **settings)
