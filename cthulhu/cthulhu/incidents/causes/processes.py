"""The process of an OSD, or all of a host, do not get to run, or are slow to take up operations.

Heartbeats need no disk, so they tell a starved process from a slow device."""

from __future__ import annotations

from collections.abc import Iterator
from statistics import median

from calamari_api.resources.incident import Clue

from .. import counters, load
from ..case import Case
from ..clues import clue
from ..hypothesis import Depth, Hypothesis
from ..symptoms import OF_AN_OSD, SPREADING, Kind, Symptom, Symptoms
from .device_errors import kernel_messages
from .devices import MOST

STARVED, PEER_FACTOR = 3, 4
COMMIT_CPU = 0.02
"""Seconds: the most processor time that a commit needs."""
SWAPPING = 50
PEERING_SECONDS = 20.0
OF_THE_HOST = r"Out of memory|soft lockup|Hardware Error|megaraid|mpt3sas|smartpqi|hpsa|aacraid"


def hypotheses(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    yield from _not_running(case, seen)
    yield from _slow_to_answer(case, seen)
    yield from _holding_up(case, seen)


def _not_running(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    found, waits = dict(_hindered(case)), counters.cpu_waits(case)
    starved = (osd for osd, it in found.items() if it.code == "starved")
    too_slow = [osd for osd in starved if seen.commits.get(osd, 0) > COMMIT_CPU * waits[osd]]
    beyond = seen.of(Kind.COMMITS, on=too_slow)
    for subject, osds in case.hosts_or_osds(found, MOST):
        about = seen.of(*OF_AN_OSD, on=osds) - beyond or seen.of(Kind.SLOW)
        also = seen.of(*SPREADING) | seen.of(*OF_AN_OSD, on=subject.osds) - beyond
        it = Hypothesis(subject, Depth.OBSERVED, about, also, "process", [found[min(osds)]])
        it.support_by_waits(seen)
        if "nodown" in case.layout.osd_map.flag_names:
            it.support("kept_up")
        if not about:
            it.refute("no_harm")
        yield it


def _hindered(case: Case) -> Iterator[tuple[int, Clue]]:
    waits, host_of = counters.cpu_waits(case), case.layout.host_of
    stopped = [osd for osd, it in case.now.processes.items() if it.state == "stopped"]
    for osd, process in case.now.processes.items():
        others = [it for each, it in waits.items() if host_of(each) != host_of(osd)]
        peers = median(others) if others else 0.0
        if process.state == "stopped":
            yield (
                osd,
                clue("process_stopped", osds={it for it in stopped if host_of(it) == host_of(osd)}),
            )
        elif waits.get(osd, 0) >= max(STARVED, PEER_FACTOR * peers):
            yield osd, clue("starved", osd=osd, times=waits[osd], peers=peers)
        elif (faults := counters.major_faults(case, osd)) >= SWAPPING:
            yield osd, clue("swapping", osd=osd, count=faults)


def _slow_to_answer(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    for slow in seen.heartbeats:
        is_one = len(slow.osds) == 1 and len(case.layout.osds_of[slow.host]) > 1
        if not (is_one or slow.within_host) or slow.seconds < 0.1:
            continue
        subject = case.osd(min(slow.osds)) if is_one else case.host(slow.host)
        about = seen.of(Kind.HEARTBEATS, on=slow.osds)
        # A commit passes a few threads, each of which is about as late as a heartbeat
        delayed = [osd for osd in subject.osds if seen.commits.get(osd, 0) <= 10 * slow.seconds]
        also = seen.of(*SPREADING) | seen.of(*OF_AN_OSD, on=delayed)
        it = Hypothesis(subject, Depth.PLACE, about, also, "process")
        it.clues.append(slow.clue)
        if not is_one:
            it.support("slow_within_host")
            it.clues += kernel_messages(case, slow.host, OF_THE_HOST)
        it.support_by_waits(seen)
        it.refutation = load.why_busy(case, seen, min(slow.osds))
        if not seen.of(*SPREADING):
            it.refute("no_harm")
        yield it


def _blocking_peering(case: Case, seen: Symptoms) -> set[int]:
    """Return the running OSDs for which inactive PGs wait. After an OSD's start or stop, that is normal."""
    flips = [change for change in case.changes if (change.kind, change.field) == ("osd", "up")]
    is_peering = any(0 <= case.now.when - flip.when < PEERING_SECONDS for flip in flips)
    if is_peering or not seen.of(Kind.INACTIVE):
        return set()
    return case.now.blocking.keys() - case.now.down


def _holding_up(case: Case, seen: Symptoms) -> Iterator[Hypothesis]:
    """Only the place is known. It stands if nothing else explains why operations wait there."""
    silent, awaited = seen.osds(Kind.SILENT), seen.osds(Kind.AWAITED)
    # The queues of the others are long because they wait for these
    holding = (silent | awaited) or set(seen.queues)
    blocking = _blocking_peering(case, seen)
    hosts = len(case.layout.by_host(holding or blocking))
    for subject, osds in case.hosts_or_osds(holding or blocking, MOST):
        about: set[Symptom] = seen.of(Kind.QUEUE, Kind.AWAITED, Kind.SILENT, on=osds)
        it = Hypothesis(subject, Depth.PLACE, about or seen.of(Kind.INACTIVE), seen.of(*SPREADING))
        if queued := osds & seen.queues.keys():
            worst = max(queued, key=seen.queues.__getitem__)
            it.support("queue", osd=worst, seconds=seen.queues[worst])
        for osd in sorted(osds & blocking)[:1]:
            it.support("blocks_peering", osd=osd, count=case.now.blocking[osd])
        it.support_by_waits(seen)
        if osds & silent:
            it.support("process_hangs", osds=osds & silent)
        else:
            it.refutation = load.why_busy(case, seen, min(osds))
        if hosts >= load.MANY_HOSTS:
            it.refute("queues_everywhere", count=hosts)
        yield it
