"""Count and duration of RPC calls, by resource."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

OTHER = "other"


@dataclass
class Calls:
    """Of one resource. Times are seconds until the reply starts."""

    count: int = 0
    total: float = 0.0
    longest: float = 0.0


class CallTimes:
    """Only `known` resources are named, so that arbitrary paths cannot create new series."""

    def __init__(self, known: Collection[str]) -> None:
        self._known = frozenset(known) | {"stream", "status", "prometheus"}
        self._calls: dict[str, Calls] = {}

    def record(self, path: str, seconds: float) -> None:
        """A call of `/v1/<resource>…` or `/v1/cluster/<fsid>/<resource>…`."""
        parts = path.split("/")[2:]
        if len(parts) > 2 and parts[0] == "cluster":
            parts = parts[2:]
        name = parts[0] if parts and parts[0] in self._known else OTHER
        calls = self._calls.setdefault(name, Calls())
        calls.count += 1
        calls.total += seconds
        calls.longest = max(calls.longest, seconds)

    def take(self) -> dict[str, Calls]:
        """Return the counters and reset them."""
        taken, self._calls = self._calls, {}
        return taken
