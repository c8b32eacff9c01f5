"""LatencyWatch: what is usual for a cluster and for each OSD, and whether latency has jumped."""

from __future__ import annotations

from array import array
from collections import defaultdict, deque
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from statistics import median_low
from typing import Annotated

import msgspec

from ..base.yielding import yielding
from ..cluster.osd_map import OsdMap
from .demand import DemandWatch
from .evidence import Latency

KEPT = 1800.0
"""Seconds of samples, for the graphs."""
FRESH = 45.0
"""Seconds after the last sample in which a jump still counts."""
WINDOW, OF_WINDOW = 12, 4
"""Operations are slow if so many of the last samples are high."""
OLD_OP, OLD_OP_AT_FIRST, OP_FACTOR = 128, 2048, 8
"""Milliseconds: the least that is high, and the same while the usual age is not known."""
SLOW_COMMIT, PEER_FACTOR, OWN_FACTOR = 50, 8, 5
ALONE_COMMIT, ALONE_FACTOR = 250, 20
"""For an OSD that can be compared only with its peers, or only with its past."""
LEARNED, MEMORY = 6, 360
"""Numbers of samples: until an OSD's usual latency is known, and that it follows."""

Milliseconds = Annotated[int, msgspec.Meta(ge=0, lt=2**32)]


class Sample(msgspec.Struct):
    """See `calamari_agent.latency`."""

    oldest_ms: Milliseconds
    commit_ms: Annotated[list[Milliseconds], msgspec.Meta(max_length=200_000)] | None = None
    pools: Annotated[list[tuple[int, float, float, float]], msgspec.Meta(max_length=100)] | None = (
        None
    )


@dataclass
class _Age:
    when: float
    milliseconds: int
    in_jump: bool = False


class LatencyWatch:
    """A fault is not learned as usual, unless operations have been slow for an hour."""

    def __init__(self) -> None:
        self.ages: deque[_Age] = deque()
        self.commits: deque[tuple[float, array[int]]] = deque()
        self.by_osd: dict[int, Latency] = {}
        self.demand = DemandWatch()
        self._usual_ages: deque[int] = deque(maxlen=720)
        self._usual: dict[int, tuple[int, float]] = {}
        """The number of samples, and their geometric mean."""
        self._high = OLD_OP_AT_FIRST
        self._jump: tuple[float, str] | None = None

    def observe(self, when: float, sample: Sample, osd_map: OsdMap) -> None:
        if self.ages and 0 <= when - self.ages[-1].when < 3:
            return  # an agent and the connection both report
        self._observe_age(when, sample.oldest_ms)
        if sample.commit_ms is not None:
            self.commits.append((when, array("I", sample.commit_ms)))
            while when - self.commits[0][0] > KEPT:
                self.commits.popleft()
            self._observe_commits(when, osd_map)
        if sample.pools is not None:
            rates = {pool: (ops, size, recovered) for pool, ops, size, recovered in sample.pools}
            self.demand.observe(when, rates, is_troubled=any(self.signs(when)))

    def oldest(self, now: float) -> float | None:
        """Seconds: the least age of the oldest operation in the last samples, if that is unusual,
        and else 0. None if there is no sample."""
        last = [it.milliseconds for it in islice(reversed(self.ages), 4) if now - it.when <= FRESH]
        if not last:
            return None
        age = sorted(last)[len(last) // 2]
        return age / 1000 if age >= self._high else 0

    def signs(self, now: float) -> Iterator[tuple[str, str]]:
        if self._jump and now - self.ages[-1].when <= FRESH:
            yield "slow operations", self._jump[1]
        slow = [osd for osd, it in self.of_osds(now).items() if it.is_slow]
        if slow:
            names = ", ".join(f"osd.{it}" for it in slow[:5]) + ", …" * (len(slow) > 5)
            yield "slow commits", f"The commit latency of {names} has jumped"

    def of_osds(self, now: float) -> dict[int, Latency]:
        return self.by_osd if self.commits and now - self.commits[-1][0] <= FRESH else {}

    def _observe_age(self, when: float, milliseconds: int) -> None:
        self.ages.append(_Age(when, milliseconds))
        while when - self.ages[0].when > KEPT:
            self.ages.popleft()
        if len(self.ages) > WINDOW and not (left := self.ages[-WINDOW - 1]).in_jump:
            self._usual_ages.append(left.milliseconds)
        known = sorted(self._usual_ages)
        high = OLD_OP_AT_FIRST
        if len(known) >= LEARNED:
            high = max(OLD_OP, OP_FACTOR * known[len(known) * 4 // 5])
        self._high = high
        window = [it for it in islice(reversed(self.ages), WINDOW) if when - it.when < 120]
        old = [it.milliseconds for it in window if it.milliseconds >= high]
        if len(old) < OF_WINDOW:
            self._jump = None
            return
        text = f"Operations take {text_of(median_low(old) / 1000)} or more, much longer than usual"
        self._jump = self._jump or (when, text)
        for it in window:
            it.in_jump = when - self._jump[0] < 3600

    def _observe_commits(self, when: float, osd_map: OsdMap) -> None:
        last = [it for at, it in islice(reversed(self.commits), 4) if when - at < 150]
        recent: dict[int, int] = {}
        by_class = defaultdict[str, list[int]](list)
        nodes = osd_map.osd_node_by_id
        for osd in yielding(osd_map.osds):
            values = [it[osd.id] for it in last if osd.id < len(it)]
            if osd.up and osd.id in nodes and len(values) >= 3:
                # A latency below 1 ms is reported as 0, as no commit is
                recent[osd.id] = value = median_low(values)
                by_class[nodes[osd.id].device_class].append(value)
        medians = {name: _median(it) for name, it in by_class.items()}
        found = {}
        for number, value in yielding(recent.items()):
            count, usual = self._usual.get(number, (0, 1.0))
            own = usual if count >= LEARNED else None
            peers = medians[nodes[number].device_class]
            is_slow = _is_slow(value, own, peers)
            found[number] = Latency(value / 1000, _seconds(own), _seconds(peers), is_slow)
            if value and not is_slow:
                change = min(value / usual, 2) if own else value / usual
                self._usual[number] = count + 1, usual * change ** (1 / min(count + 1, MEMORY))
        self.by_osd = found
        for removed in self._usual.keys() - nodes.keys():
            del self._usual[removed]


def _median(values: list[int]) -> int | None:
    """Of the OSDs that report a latency. If hardly any does, they are idle or below 1 ms."""
    active = [it for it in values if it]
    if len(values) < 3:
        return None
    return median_low(active) if len(active) >= 3 else 1


def _is_slow(value: int, own: float | None, peers: int | None) -> bool:
    if own and peers:
        return value >= max(SLOW_COMMIT, OWN_FACTOR * own, PEER_FACTOR * peers)
    reference = own or peers
    return reference is not None and value >= max(ALONE_COMMIT, ALONE_FACTOR * reference)


def _seconds(milliseconds: float | None) -> float | None:
    return None if milliseconds is None else round(milliseconds / 1000, 4)


def text_of(seconds: float) -> str:
    return f"{seconds:.1f} s" if seconds >= 1 else f"{max(1, round(seconds * 1000))} ms"
