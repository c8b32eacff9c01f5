"""The series of OSDs as far as the manager knows them. Only the server imports this."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Collection, Iterator
from typing import Any, TypeVar

import msgspec

from calamari_agent.mon_client import MonClient
from calamari_agent.protocol import ceph_json
from calamari_agent.protocol.problems import CommandError
from calamari_diamond.cluster import KB, Point

T = TypeVar("T")


class Fill(msgspec.Struct, gc=False):
    """An OSD in `osd df`."""

    id: int
    status: str = ""
    kb: int = 0
    kb_used: int = 0
    kb_avail: int = 0
    pgs: int = 0


class _Df(msgspec.Struct):
    nodes: list[Fill] = []
    stray: list[Fill] = []


class _Latencies(msgspec.Struct, gc=False):
    commit_latency_ns: int = 0


class _PerfInfo(msgspec.Struct, gc=False):
    id: int
    perf_stats: _Latencies


class _PerfInfos(msgspec.Struct):
    osd_perf_infos: list[_PerfInfo] = []


class _Perf(msgspec.Struct):
    osdstats: _PerfInfos


class _Totals(msgspec.Struct, gc=False):
    num_read: int
    num_write: int
    num_read_kb: int
    num_write_kb: int


class Group(msgspec.Struct, gc=False):
    """A placement group in `pg dump pgs`."""

    pgid: str
    acting_primary: int
    stat_sum: _Totals

    @property
    def pool(self) -> str:
        return self.pgid.partition(".")[0]


class _Groups(msgspec.Struct):
    pg_stats: list[Group] = []


def _ask(client: MonClient, kind: type[T], prefix: str, **arguments: Any) -> T:
    """Of the manager directly, so that the monitors need not forward megabytes. Decoding only
    what `kind` names is several times quicker than `json`, which would delay the other threads."""
    code, out, message = client.raw({"prefix": prefix, "format": "json", **arguments}, b"", ["mgr"])
    if code:
        raise CommandError.from_reply(code, message)
    return msgspec.json.decode(ceph_json.repaired(out), type=kind)


def fills(client: MonClient) -> list[Fill]:
    """Of all OSDs. Raises CommandError."""
    found = _ask(client, _Df, "osd df")
    return list({osd.id: osd for osd in (*found.nodes, *found.stray)}.values())


def fill_points(osds: Collection[Fill]) -> Iterator[Point]:
    for osd in osds:
        if osd.kb:  # otherwise it has not reported to this manager yet
            yield f"osd.{osd.id}.osd.stat_bytes", osd.kb * KB
            yield f"osd.{osd.id}.osd.stat_bytes_used", osd.kb_used * KB
            yield f"osd.{osd.id}.osd.stat_bytes_avail", osd.kb_avail * KB
            yield f"osd.{osd.id}.osd.numpg", osd.pgs


def latency_points(client: MonClient, ids: Collection[int]) -> Iterator[Point]:
    """The mean between an OSD's last two reports; 0 means no commit. Raises CommandError."""
    for osd in _ask(client, _Perf, "osd perf").osdstats.osd_perf_infos:
        if osd.id in ids and (nanoseconds := osd.perf_stats.commit_latency_ns):
            yield f"osd.{osd.id}.bluestore.commit_lat.last_interval_avg", nanoseconds / 1e9


class Rates:
    """Client I/O of each OSD: the sum over the placement groups of which it is the primary."""

    def __init__(self, least_time: float, longest_time: float) -> None:
        self._least_time, self._longest_time = least_time, longest_time
        self._totals: dict[str, _Totals] = {}
        self._sizes: Counter[str] = Counter()
        self._at = -longest_time

    def points(self, client: MonClient, ids: Collection[int]) -> Iterator[Point]:
        """Raises CommandError."""
        groups = _ask(client, _Groups, "pg dump", dumpcontents=["pgs"]).pg_stats
        return self.points_of(groups, ids, time.monotonic())

    def points_of(self, groups: list[Group], ids: Collection[int], at: float) -> Iterator[Point]:
        """None for an OSD if the growth of one of its placement groups is not known."""
        # A manager that has just started has no primary, and totals of 0, for some of them
        groups = [group for group in groups if group.acting_primary >= 0]
        sizes = Counter(group.pool for group in groups)
        totals, sizes_before, elapsed = self._totals, self._sizes, at - self._at
        self._totals = {group.pgid: group.stat_sum for group in groups}
        self._sizes, self._at = sizes, at
        if not groups or not self._least_time <= elapsed <= self._longest_time:
            return
        sums = {osd: [0, 0, 0, 0] for osd in ids}
        for group in groups:
            now, before = group.stat_sum, totals.get(group.pgid)
            # Splitting and merging move totals from one placement group to another
            if before is None or sizes[group.pool] != sizes_before[group.pool]:
                sums.pop(group.acting_primary, None)
            elif now != before and group.acting_primary in sums:
                grown = [getattr(now, it) - getattr(before, it) for it in now.__struct_fields__]
                own = sums.pop(group.acting_primary)
                if min(grown) >= 0:
                    sums[group.acting_primary] = [a + b for a, b in zip(own, grown)]
        for osd, (reads, writes, read_kb, write_kb) in sums.items():
            yield f"osd.{osd}.osd.op", (reads + writes) / elapsed
            yield f"osd.{osd}.osd.op_r", reads / elapsed
            yield f"osd.{osd}.osd.op_w", writes / elapsed
            yield f"osd.{osd}.osd.op_out_bytes", read_kb * KB / elapsed
            yield f"osd.{osd}.osd.op_in_bytes", write_kb * KB / elapsed
