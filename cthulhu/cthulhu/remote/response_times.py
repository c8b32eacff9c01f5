"""ResponseTimes: adapts timeouts to each agent, so that a busy one is not taken for dead."""

from __future__ import annotations

import statistics
import time
from collections import OrderedDict, deque
from collections.abc import Callable

SAMPLES = 5
"""Response times kept per agent; the median ignores a single long job."""
MARGIN = 3.0
MAX_JOBS = 1000


class ResponseTimes:
    def __init__(self, monotonic: Callable[[], float] = time.monotonic) -> None:
        self._monotonic = monotonic
        self._began: OrderedDict[str, float] = OrderedDict()
        self._took: dict[str, deque[float]] = {}

    def begin(self, jid: str) -> None:
        self._began[jid] = self._monotonic()
        if len(self._began) > MAX_JOBS:
            self._began.popitem(last=False)

    def end(self, jid: str, minion_id: str) -> None:
        """The job has returned, even if nobody waits for it."""
        began = self._began.pop(jid, None)
        if began is not None:
            took = self._took.setdefault(minion_id, deque(maxlen=SAMPLES))
            took.append(self._monotonic() - began)

    def timeout_for(self, minion_id: str, least: float) -> float:
        """`least` seconds, or more for a slow agent."""
        took = self._took.get(minion_id)
        return max(least, MARGIN * statistics.median(took)) if took else least
