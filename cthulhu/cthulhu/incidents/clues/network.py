"""Slow heartbeats and lost packets, grouped by the host that they have in common."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from statistics import median
from typing import NamedTuple

from ..case import Case, Clue, Note, listed
from ..evidence import Probe, Round
from ..latency import text_of

SLOW_PING, PING_FACTOR = 0.02, 6
NEARLY_ALL = 0.8
LEAST_LOSS = 0.02
_IN_HEALTH = re.compile(r"on (front|back) from osd\.(\d+) .*?to osd\.(\d+) .*?([0-9.]+) msec")


class Path(NamedTuple):
    source: str
    target: str
    probe: Probe


def clues(case: Case) -> Iterator[Clue | Note]:
    yield from _heartbeats(case)
    yield from _losses(case)
    for host, evidence in case.now.hosts.items():
        before = case.before.hosts.get(host) if case.before else None
        for name, count in evidence.link_errors.items() if before else ():
            if before and (new := count - before.link_errors.get(name, 0)) >= 3:
                yield Clue(case.link(host), 25, f"Its interface {name} counts {new} new errors")


def _common(pairs: Iterable[tuple[str, str]]) -> list[str]:
    """The host that nearly all pairs include. With one other host, either of the two may be it."""
    ends = [set(it) for it in pairs]
    counts = Counter(host for it in ends for host in it).most_common(2)
    return [host for host, count in counts if count >= NEARLY_ALL * len(ends)]


def _heartbeats(case: Case) -> Iterator[Clue | Note]:
    host_of = case.layout.host_of
    pings = {
        (osd, peer, network): (mean, last)
        for osd, evidence in case.now.osds.items()
        for peer, network, mean, last in evidence.pings
    }
    typical = sorted(map(max, pings.values()))[len(pings) // 4] if pings else 0.0
    for code in {"OSD_SLOW_PING_TIME_FRONT", "OSD_SLOW_PING_TIME_BACK"} - case.first_checks.keys():
        lines = (it for it in case.now.checks.get(code, []) if "improving" not in it)
        for it in filter(None, map(_IN_HEALTH.search, lines)):
            seconds = float(it[4]) / 1000
            pings.setdefault((int(it[2]), int(it[3]), it[1]), (seconds, seconds))
    times = {pair: max(it) for pair, it in pings.items()}
    limit = max(SLOW_PING, PING_FACTOR * typical)
    slow = {pair: it for pair, it in times.items() if it >= limit and all(map(host_of, pair[:2]))}
    if sum(host_of(a) != host_of(b) for a, b, _ in slow) < 4:
        return
    # Those within another host count too: no single link explains them
    hosts = _common((host_of(a), host_of(b)) for a, b, _ in slow)
    for host in hosts:
        touching = [pair for pair in slow if host in map(host_of, pair[:2])]
        if sum(pings[it][1] >= limit for it in touching) < 2:
            continue  # the means still have a fault that has passed
        own = {osd for pair in touching for osd in pair[:2] if host_of(osd) == host}
        within = sum(host_of(a) == host_of(b) for a, b, _ in touching)
        seconds = median(slow[it] for it in touching)
        networks = listed(sorted({it[2] for it in touching}))
        text = f"{len(touching)} of {len(slow)} slow heartbeats ({networks}) involve {host}. "
        text += f"They take {text_of(seconds)}" + f", and others {text_of(typical)}" * bool(typical)
        subject = case.link(host)
        if len(own) == 1 and len(subject.osds) > 1:
            subject = case.osd(min(own))
            text = text.replace(f"involve {host}.", f"involve osd.{min(own)}.")
        elif within >= 3:
            subject, text = case.host(host), f"{text}, even between its own OSDs"
        # A host that is merely busy delays heartbeats by some tens of milliseconds
        weight = 50 if seconds >= 0.1 and len(hosts) == 1 else 25
        yield Clue(subject, weight, text, accuses=seconds >= 0.1)
    if not hosts and median(pings[it][1] for it in slow) >= 0.2:
        text = "Heartbeats are slow between many hosts. Check the switches that they share."
        yield Note("heartbeats", text)


def _paths(case: Case, found: Round) -> list[Path]:
    """Without those that answer nothing: the host is down, or a firewall drops pings."""
    hosts = {it: host for host, each in case.layout.addresses_of.items() for it in each}
    return [
        Path(source, hosts[address], probe)
        for source, evidence in found.hosts.items()
        for address, probe in evidence.probes.items()
        if address in hosts and probe.lost < probe.sent
    ]


def _losses(case: Case) -> Iterator[Clue]:
    paths = _paths(case, case.now)
    blocked = [
        it for it in paths if not it.probe.lost and it.probe.large_lost == it.probe.large_sent
    ]
    hosts = _common(it[:2] for it in blocked) if len(blocked) >= 2 else []
    for host in hosts:
        own = [it for it in blocked if host in it[:2]]
        others = listed(sorted({end for it in own for end in it[:2]} - {host}))
        text = (
            f"Small pings pass between {host} and {others}, but none of {own[0].probe.mtu} bytes "
            "does. The MTU of the host and that of its switch port do not match"
        )
        yield Clue(case.link(host), 100 // len(hosts), text)
    # A host that stops or starts during a probe loses packets in one round only
    earlier = _lossy(_paths(case, case.before)) if case.before else []
    lossy = _lossy(paths)
    for host in set(lossy) & set(earlier):
        its, rest = ([it.probe for it in paths if (host in it[:2]) == yes] for yes in (True, False))
        text = f"{sum(it.lost for it in its)} of {sum(it.sent for it in its)} pings to and from "
        text += f"{host} are lost"
        if rest:
            text += f", and {sum(it.lost for it in rest)} of {sum(it.sent for it in rest)} others"
        yield Clue(case.link(host), 75 // len(lossy), text)


def _lossy(paths: list[Path]) -> list[str]:
    lost = [it[:2] for it in paths for _ in range(it.probe.lost)]
    return [
        host
        for host in (_common(lost) if len(lost) >= 3 else [])
        if len(lost) >= LEAST_LOSS * sum(it.probe.sent for it in paths if host in it[:2])
    ]
