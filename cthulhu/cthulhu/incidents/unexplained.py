"""What was measured to be abnormal, and what no suspect explains."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from statistics import median

from . import load
from .case import Case
from .causes.network import LEAST_LOSS, SLOW_PING, Path, paths_of
from .latency import text_of
from .record import Abnormality, Incident
from .symptoms import Kind, Symptoms
from .wording import listed, names_of

MIN_LOST_PINGS = 3
MAX_OSDS = 200
OF_THE_NETWORK = "link", "host", "bucket"
"""The kinds of suspects that explain what happens to the pings of their hosts."""


def update(incident: Incident, case: Case, seen: Symptoms) -> None:
    """Record this round's abnormalities. One that has passed stays, with its worst measurement."""
    suspects = [suspect for suspect in incident.suspects if suspect.confidence != "weak"]
    explained = {osd for suspect in suspects for osd in suspect.osds} | {
        place
        for suspect in suspects
        for kind, place in incident.standings[suspect.id].explains
        if kind in (Kind.COMMITS, Kind.DOWN, Kind.SILENT) and isinstance(place, int)
    }
    accused = [
        osd for suspect in suspects if suspect.kind in OF_THE_NETWORK for osd in suspect.osds
    ]
    hosts = case.layout.by_host(accused).keys()
    paths = [path for path in paths_of(case, case.now) if hosts.isdisjoint(path[:2])]
    # Load and options slow down whichever OSDs they reach, and these change between rounds
    has_general_cause = any(not suspect.osds for suspect in suspects)
    measured = dict(_of_pings(case, paths))
    measured |= _of_osds(seen, explained, has_general_cause)
    for topic, former in [*incident.unexplained.items()]:
        if topic == "commits" and has_general_cause:
            is_explained = True
        elif former.hosts:
            is_explained = not hosts.isdisjoint(former.hosts)
        else:
            is_explained = explained >= {*former.osds}
        if is_explained or (topic not in measured and not former.is_confirmed):
            del incident.unexplained[topic]
    for topic, found in measured.items():
        if earlier := incident.unexplained.get(topic):
            found = max(found, earlier, key=lambda abnormality: abnormality.amount)
            found.is_confirmed = True
        incident.unexplained[topic] = found


def _of_osds(
    seen: Symptoms, explained: set[int], has_general_cause: bool
) -> Iterator[tuple[str, Abnormality]]:
    if failed := sorted(seen.failures.keys() - explained):
        text = f"{names_of(failed)} went down without being stopped."
        yield "down", Abnormality(text, len(failed), failed[:MAX_OSDS])
    if silent := sorted(seen.osds(Kind.SILENT) - explained):
        text = f"Calamari gets no answer from {names_of(silent)}, which Ceph has marked up."
        yield "silent", Abnormality(text, len(silent), silent[:MAX_OSDS])
    if (slow := sorted(seen.commits.keys() - explained)) and not has_general_cause:
        seconds = max(seen.commits[osd] for osd in slow)
        text = f"Commits or reads of {names_of(slow)} take up to {text_of(seconds)}."
        yield "commits", Abnormality(text, seconds, slow[:MAX_OSDS])


def _of_pings(case: Case, paths: Sequence[Path]) -> Iterator[tuple[str, Abnormality]]:
    # A path that answers nothing leads to a host that is down, or a firewall drops only pings
    paths = [
        path
        for path in paths
        if path.probe.lost < path.probe.sent
        or (path.probe.port == "filtered" and path.target in case.now.hosts)
    ]
    hosts, where, across = _between(paths, lambda path: path.probe.lost > 0)
    lost, sent = sum(path.probe.lost for path in across), sum(path.probe.sent for path in across)
    if lost >= max(MIN_LOST_PINGS, LEAST_LOSS * sent):
        text = f"{lost} of {sent} pings {where} are lost"
        if others := sum(path.probe.sent for path in paths) - sent:
            text += f", and none of {others} others"
        yield "lost pings", Abnormality(f"{text}.", lost / sent, hosts=hosts)
    slow = [path.probe.seconds for path in paths if path.probe.seconds >= SLOW_PING]
    if len(slow) >= 2 and not load.risen_pools(case):
        hosts, where, _ = _between(paths, lambda path: path.probe.seconds >= SLOW_PING)
        text = f"Pings {where} take {text_of(median(slow))}."
        yield "slow pings", Abnormality(text, median(slow), hosts=hosts)


def _between(
    paths: Sequence[Path], is_bad: Callable[[Path], bool]
) -> tuple[list[str], str, list[Path]]:
    """Return the hosts of the bad paths, where those paths run in words, and all paths there."""
    bad = {frozenset(path[:2]) for path in paths if is_bad(path)}
    hosts = sorted({host for pair in bad for host in pair})
    groups = {host: frozenset([host]) for path in paths for host in path[:2]}
    for source, target, _ in paths:
        if frozenset((source, target)) not in bad:
            joined = groups[source] | groups[target]
            groups |= dict.fromkeys(joined, joined)
    sides = sorted(map(sorted, {*groups.values()}))
    if len(sides) == 2 and all(len({groups[host] for host in pair}) == 2 for pair in bad):
        where = f"between {listed(sides[0])} on one side and {listed(sides[1])} on the other"
        return hosts, where, [path for path in paths if groups[path.source] != groups[path.target]]
    across = [path for path in paths if frozenset(path[:2]) in bad]
    return hosts, f"on some paths between {listed(hosts)}", across
