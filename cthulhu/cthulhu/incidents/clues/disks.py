"""OSDs that commit slowly, grouped by their disk, their DB device and their host."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator
from statistics import median

from ..case import Case, Clue, Note, Subject, names_of, osds_in
from ..latency import text_of

STALLED = 5.0
"""Seconds. No background work excuses a commit that takes so long."""
MOST = 0.6
"""The share of a group's OSDs that must be slow to accuse what they have in common."""
ALERTS = {
    "BLUESTORE_SLOW_OP_ALERT": ("BlueStore reports slow operations", False),
    "BLOCK_DEVICE_STALLED_READ_ALERT": ("BlueStore reports stalled reads", False),
    "BLUESTORE_SPURIOUS_READ_ERRORS": ("BlueStore reports read errors", False),
    "OSD_TOO_MANY_REPAIRS": ("Ceph has had to repair many reads", False),
    "DB_DEVICE_STALLED_READ_ALERT": ("BlueStore reports stalled reads", True),
    "WAL_DEVICE_STALLED_READ_ALERT": ("BlueStore reports stalled reads", True),
}
"""With whether it is about the DB device."""


def clues(case: Case) -> Iterator[Clue | Note]:
    slow, busy = _slow(case), []
    by_host = defaultdict[str, set[int]](set)
    for osd in slow:
        if _is_only_busy(case, osd, slow[osd][0]):
            busy.append(osd)
        elif osd in case.layout.places:
            by_host[case.layout.host_of(osd)].add(osd)
    if busy:
        yield Note(f"Recovery, backfill or scrubs explain the commit latency of {names_of(busy)}.")
    blamed: dict[int, Subject] = {}
    for host, osds in by_host.items():
        for subject, members, found in _groups(case, host, osds):
            blamed |= dict.fromkeys(members, subject)
            worst = max(members, key=lambda osd: slow[osd][0])
            yield Clue(subject, slow[worst][1], slow[worst][2])
            yield from found
    yield from _alerts(case, blamed)


def _slow(case: Case) -> dict[int, tuple[float, int, str]]:
    """Seconds, the weight and the reason."""
    found = {}
    for osd, evidence in case.now.osds.items():
        waits = [it.seconds for it in evidence.ops if it.in_flight and it.waits_for == "disk"]
        if (longest := max(waits, default=0)) >= STALLED:
            text = f"osd.{osd} has been waiting {text_of(longest)} for a write to be committed"
            found[osd] = longest, 55, text
    for osd, it in case.now.latency.items():
        if it.is_slow:
            usual = [f"{text_of(it.usual)} usually"] if it.usual else []
            usual += [f"{text_of(it.peers)} in its device class"] if it.peers else []
            text = (
                f"A commit of osd.{osd} takes {text_of(it.recent)}, against {' and '.join(usual)}"
            )
            seconds = max(it.recent, found.get(osd, (0,))[0])
            found[osd] = seconds, 40 + 10 * len(usual) + 10 * (it.recent >= 0.5), text
    return found


def _is_only_busy(case: Case, osd: int, seconds: float) -> bool:
    """A disk with background work is accused only if its peers do as much without being slow."""
    if osd not in case.now.working or osd not in case.layout.places:
        return False
    own, kind = _work(case, osd), case.layout.places[osd].device_class
    peers = [
        work
        for other in case.now.osds
        if other != osd and other in case.layout.places
        if case.layout.places[other].device_class == kind and (work := _work(case, other))
        if other not in case.now.latency or not case.now.latency[other].is_slow
    ]
    if own and len(peers) >= 2:
        return any(own[n] > 1.2 * median(it[n] for it in peers) for n in (0, 1))
    return seconds < STALLED


def _grown(case: Case, osd: int, counter: str) -> tuple[float, float]:
    """Count and seconds since the previous round."""
    rounds = (it.osds.get(osd) if it else None for it in (case.now, case.before))
    new, old = (it.counters.get(counter) if it else None for it in rounds)
    return (new[0] - old[0], new[1] - old[1]) if new and old and new[0] > old[0] else (0, 0)


def _work(case: Case, osd: int) -> tuple[float, float] | None:
    """Operations on its devices, and bytes written."""
    if not case.before or osd not in case.before.osds or osd not in case.now.osds:
        return None
    written = case.now.osds[osd].written - case.before.osds[osd].written
    count = _grown(case, osd, "commit")[0] + _grown(case, osd, "data_read")[0]
    return (count, written) if written >= 0 else None


def _slow_part(case: Case, osd: int) -> tuple[str, str] | None:
    """`db` or `data`, and the reason. None if the counters do not tell them apart."""

    def mean(counter: str) -> float:
        count, seconds = _grown(case, osd, counter)
        return seconds / count if count else 0.0

    db, data = mean("db_commit"), max(map(mean, ("data_write", "data_flush", "data_read")))
    if not case.layout.places[osd].db_device or max(db, data) < max(0.01, 4 * min(db, data)):
        return None
    text = f"osd.{osd} waits {text_of(db)} for its DB device, and {text_of(data)} for its disk"
    return "db" if db > data else "data", text


Group = tuple[Subject, set[int], list[Clue]]


def _groups(case: Case, host: str, slow: set[int]) -> Iterator[Group]:
    """Each slow OSD of the host is in one group."""
    places, parts = case.layout.places, {osd: _slow_part(case, osd) for osd in slow}
    up = {osd for osd in case.layout.osds_of[host] if osd not in case.now.down}

    def part_of(osd: int) -> str:
        return (parts[osd] or ("",))[0]

    def counters(subject: Subject, osds: set[int]) -> list[Clue]:
        return [Clue(subject, 15, it[1]) for it in map(parts.get, sorted(osds)) if it][:1]

    def by(key: Callable[[int], object], osds: set[int]) -> list[set[int]]:
        return [{it for it in osds if key(it) == each} for each in {*map(key, osds)}]

    left = set(slow)
    on_db = {osd for osd in slow if places[osd].db_device and part_of(osd) != "data"}
    for members in by(lambda osd: places[osd].db_device, on_db):
        subject = case.db_device(min(members))
        sharing, found = up & {*subject.osds}, counters(subject, members)
        if len(members) >= max(2, MOST * len(sharing)) and (found or not slow - sharing):
            text = f"{len(members)} of the {len(sharing)} OSDs that share it are slow"
            others = f", and none of the {len(up - sharing)} other OSDs of the host"
            text += others if up - sharing and not slow - sharing else ""
            found.append(Clue(subject, 15, text))
            if sharing == up and len(found) == 1:
                yield case.host(host), set(members), []
        if found:
            left -= members
            yield subject, members, found
    disks = by(lambda osd: places[osd].disk or osd, left)
    if len(disks) >= 2 and len(left) >= MOST * len(up):
        text = f"{len(left)} of its {len(up)} OSDs are slow, on {len(disks)} different disks"
        yield case.host(host), left, [Clue(case.host(host), 15, text)]
        return
    for members in disks:
        subject = case.disk(min(members))
        yield subject, members, counters(subject, members)


def _alerts(case: Case, blamed: dict[int, Subject]) -> Iterator[Clue]:
    """Ceph keeps them for a day, so only those count that are new."""
    for code, (text, is_db) in ALERTS.items():
        known = osds_in(case.first_checks.get(code, []))
        new = set(osds_in(case.now.checks.get(code, []))).difference(known)
        for osd in sorted(new & case.layout.places.keys()):
            has_db = is_db and case.layout.places[osd].db_device
            subject = blamed.get(osd) or (case.db_device(osd) if has_db else case.disk(osd))
            is_vague = code == "BLUESTORE_SLOW_OP_ALERT"
            weight = 5 if osd in blamed else 25 if is_vague else 50
            accuses = not (is_vague and osd in case.now.working)
            yield Clue(subject, weight, f"{text} on osd.{osd} ({code})", accuses)
