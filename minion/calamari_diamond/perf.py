"""A daemon's perf counters: from `perf dump` and `perf schema` to points.

Kinds are those of Ceph's `perfcounter_type_d` (src/common/perf_counters.h), sent as `type`.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from calamari_diamond import names

LONG_RUNNING_AVERAGE = 4
COUNTER = 8
HISTOGRAM = 16

# Rates over fewer seconds than this would be noise
LEAST_TIME = 1.0

# Ceph's priorities (PerfCountersBuilder): 10 critical, 8 interesting, 5 useful, below: debugging.
USEFUL = 5

# Needed by the graphs, the lists of the slowest and the table of successors in docs/migration.md,
# whatever their priority.
ALWAYS = frozenset(
    {
        ("osd", "op"),
        ("osd", "op_r"),
        ("osd", "op_w"),
        ("osd", "op_rw"),
        ("osd", "op_in_bytes"),
        ("osd", "op_out_bytes"),
        ("osd", "op_latency"),
        ("osd", "op_r_latency"),
        ("osd", "op_w_latency"),
        ("osd", "op_rw_latency"),
        ("osd", "subop_w"),
        ("osd", "subop_w_latency"),
        ("osd", "recovery_ops"),
        ("osd", "recovery_bytes"),
        ("osd", "stat_bytes"),
        ("osd", "stat_bytes_used"),
        ("osd", "stat_bytes_avail"),
        ("osd", "numpg"),
        ("osd", "numpg_primary"),
        ("bluestore", "commit_lat"),
        ("bluestore", "read_lat"),
        ("bluestore", "kv_commit_lat"),
        ("bluestore", "kv_sync_lat"),
        ("bluestore", "state_kv_commiting_lat"),
        ("bluefs", "db_total_bytes"),
        ("bluefs", "db_used_bytes"),
        ("bluefs", "slow_used_bytes"),
        ("mds", "request"),
        ("mds", "reply_latency"),
        ("mds", "inodes"),
        ("mds", "caps"),
        ("mds_server", "handle_client_request"),
        ("mds_sessions", "session_count"),
        ("rgw", "req"),
        ("rgw", "failed_req"),
        ("rgw", "get"),
        ("rgw", "get_b"),
        ("rgw", "get_initial_lat"),
        ("rgw", "put"),
        ("rgw", "put_b"),
        ("rgw", "put_initial_lat"),
        ("rgw", "qlen"),
        ("rgw", "qactive"),
    }
)
# Levels of detail: the least priority that is published besides ALWAYS.
DETAIL = {"essential": 11, "useful": USEFUL, "all": 0}


@dataclass(frozen=True)
class Plan:
    """The counters to read from a dump, by kind: section, counter and series name.

    `sections` are all those of the schema: a dump with others needs a new plan.
    """

    sections: frozenset[str]
    gauges: tuple[tuple[str, str, str], ...]
    counters: tuple[tuple[str, str, str], ...]
    averages: tuple[tuple[str, str, str], ...]


RENAMED = {
    ("bluestore", "txc_commit_lat"): ("bluestore", "commit_lat"),
    **{
        ("rgw_op", f"{verb}_obj_{new}"): ("rgw", verb + old)
        for verb in ("get", "put")
        for new, old in (("ops", ""), ("bytes", "_b"), ("lat", "_initial_lat"))
    },
}
"""Counters renamed in newer releases: they are also published under the old name."""


def plan(schema: Mapping[str, Mapping[str, Mapping[str, Any]]], detail: str = "useful") -> Plan:
    """Choose counters by a `perf schema`. Histograms are left out."""
    least = DETAIL[detail]
    gauges: list[tuple[str, str, str]] = []
    counters, averages = gauges.copy(), gauges.copy()
    for section, entries in schema.items():
        for counter, facts in entries.items():
            own, kind = (section, counter), int(facts["type"])
            wanted = [own] if int(facts.get("priority", 0)) >= least or own in ALWAYS else []
            if own in RENAMED:
                wanted.append(RENAMED[own])
            if not kind & HISTOGRAM:
                plain = counters if kind & COUNTER else gauges
                into = averages if kind & LONG_RUNNING_AVERAGE else plain
                into += [(*own, ".".join(map(names.component, name))) for name in wanted]
    return Plan(frozenset(schema), tuple(gauges), tuple(counters), tuple(averages))


@dataclass
class Sample:
    """The values of one dump. Counters with the same series name are summed."""

    at: float
    gauges: dict[str, float] = field(default_factory=dict)
    counters: dict[str, float] = field(default_factory=dict)
    averages: dict[str, tuple[float, float]] = field(default_factory=dict)


def sample(dump: Mapping[str, Mapping[str, Any]], chosen: Plan, at: float) -> Sample:
    """Counters missing from the dump are skipped. `at` is in monotonic seconds."""
    result = Sample(at)
    for entries, into in ((chosen.gauges, result.gauges), (chosen.counters, result.counters)):
        for section, counter, name in entries:
            value = dump.get(section, {}).get(counter)
            if isinstance(value, (int, float)):
                into[name] = into.get(name, 0) + value
    for section, counter, name in chosen.averages:
        value = dump.get(section, {}).get(counter)
        if isinstance(value, dict) and "avgcount" in value and "sum" in value:
            count, total = result.averages.get(name, (0, 0.0))
            result.averages[name] = (count + value["avgcount"], total + value["sum"])
    return result


def points(before: Sample | None, now: Sample, least_time: float) -> Iterator[tuple[str, float]]:
    """The points of one interval: gauges as they are, counters as rates per second of the elapsed
    time, averages as `.last_interval_avg` (when something happened) and `.ops` per second.

    Without an earlier sample, or with one less than `least_time` seconds old, only the gauges. A
    counter that went backwards gives no point: the daemon has restarted.
    """
    yield from now.gauges.items()
    if before is None or now.at - before.at < least_time:
        return
    elapsed = now.at - before.at
    for name, value in now.counters.items():
        grown = value - before.counters.get(name, float("inf"))
        if grown >= 0:
            yield name, grown / elapsed
    for name, (count, total) in now.averages.items():
        if name not in before.averages:
            continue
        done = count - before.averages[name][0]
        spent = total - before.averages[name][1]
        if done < 0 or spent < 0:
            continue
        yield f"{name}.ops", done / elapsed
        if done:
            yield f"{name}.last_interval_avg", spent / done


@dataclass
class Counters:
    """Those of one daemon, from one interval to the next."""

    detail: str = "useful"
    clock: Callable[[], float] = time.monotonic
    chosen: Plan | None = None
    last: Sample | None = None

    def points(self, ask: Callable[[str], Any]) -> Iterator[tuple[str, float]]:
        """`ask` returns the daemon's reply to a command."""
        dump = ask("perf dump")
        at = self.clock()
        # An MDS that becomes active gains counters
        if self.chosen is None or dump.keys() - self.chosen.sections:
            self.chosen = plan(ask("perf schema"), self.detail)
        before, self.last = self.last, sample(dump, self.chosen, at)
        return points(before, self.last, LEAST_TIME)
