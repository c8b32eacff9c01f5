"""LoadMeter measures one source of load. Counters turns totals into rates."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Mapping, Sequence

from ....cluster.view import ClusterView
from .rows import Reading

Totals = Mapping[str, Sequence[float]]


class LoadMeter(ABC):
    """It exists for as long as somebody reads its source."""

    pause = 5.0
    """Seconds between two rounds."""

    def __init__(self, view: ClusterView) -> None:
        self.view = view

    @abstractmethod
    def measure(self) -> Reading:
        """One round. Raises a CalamariError if the cluster does not answer."""

    def close(self) -> None:  # noqa: B027 - most leave nothing behind
        """After the last round; may block."""


class Counters:
    """Rates over the last `window` seconds. With `from_zero`, a new name has just begun to count;
    without, its first totals are of an unknown time."""

    def __init__(self, window: float, *, from_zero: bool) -> None:
        self._window = window
        self._from_zero = from_zero
        self._samples: deque[tuple[float, Totals]] = deque()

    @property
    def span(self) -> float:
        return self._samples[-1][0] - self._samples[0][0] if self._samples else 0.0

    def add(self, at: float, totals: Totals) -> dict[str, list[float]]:
        """The rates of the names that have one."""
        samples = self._samples
        if samples and at <= samples[-1][0]:  # the clock was set back
            samples.clear()
        while len(samples) > 1 and at - samples[0][0] > self._window:
            samples.popleft()
        found = {name: self._rates(name, at, values) for name, values in totals.items()}
        samples.append((at, totals))
        return {name: rates for name, rates in found.items() if rates is not None}

    def _rates(self, name: str, at: float, values: Sequence[float]) -> list[float] | None:
        """Since the oldest sample after the last reset of its counters."""
        since, later = None, values
        for then, totals in reversed(self._samples):
            earlier = totals.get(name, [0] * len(values) if self._from_zero else None)
            if earlier is None or any(old > new for old, new in zip(earlier, later, strict=True)):
                break
            since, later = then, earlier
        if since is None:
            return None
        return [(new - old) / (at - since) for old, new in zip(later, values, strict=True)]
