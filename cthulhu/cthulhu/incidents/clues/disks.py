"""OSDs that commit slowly, grouped by their disk, their DB device and their host."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator
from statistics import median
from typing import NamedTuple

from ..case import Case, Clue, Note, Subject, names_of, osds_in
from ..latency import text_of

BUSY, STALLED = 0.5, 5.0
"""Seconds of a commit. Background work explains any below the first, and none from the second on
unless the OSD does more of it than its peers."""
MIN_SLOW_SHARE = 0.6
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
        text = f"Recovery, backfill or scrubs explain the commit latency of {names_of(busy)}."
        yield Note("busy", text)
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
    if seconds < BUSY:
        return True  # near its limit, a healthy disk is slow while peers with as much work are not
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


class Part(NamedTuple):
    is_db: bool
    reason: str


def _slow_part(case: Case, osd: int) -> Part | None:
    """None if the counters do not tell the DB device and the disk apart."""

    def mean(counter: str) -> float:
        count, seconds = _grown(case, osd, counter)
        return seconds / count if count else 0.0

    db, data = mean("db_commit"), max(map(mean, ("data_write", "data_flush", "data_read")))
    if not case.layout.places[osd].db_device or max(db, data) < max(0.01, 4 * min(db, data)):
        return None
    text = f"osd.{osd} waits {text_of(db)} for its DB device, and {text_of(data)} for its disk"
    return Part(db > data, text)


class Group(NamedTuple):
    subject: Subject
    osds: set[int]
    clues: list[Clue]


def _groups(case: Case, host: str, slow: set[int]) -> Iterator[Group]:
    """Slow OSDs are put down to a DB device, or else to the host, or else to their disks."""
    up = set(case.layout.osds_of[host]).difference(case.now.down)
    left = set(slow)
    for group in _by_db_device(case, host, slow, up):
        left -= group.osds
        yield group
    disks = _split(left, lambda osd: case.layout.places[osd].disk or osd)
    if len(disks) >= 2 and len(left) >= MIN_SLOW_SHARE * len(up):
        text = f"{len(left)} of its {len(up)} OSDs are slow, on {len(disks)} different disks"
        yield Group(case.host(host), left, [Clue(case.host(host), 15, text)])
        return
    for osds in disks:
        subject = case.disk(min(osds))
        yield Group(subject, osds, _from_counters(case, subject, osds))


def _by_db_device(case: Case, host: str, slow: set[int], up: set[int]) -> Iterator[Group]:
    places = case.layout.places
    on_disk = {osd for osd in slow if (part := _slow_part(case, osd)) and not part.is_db}
    candidates = (osd for osd in slow - on_disk if places[osd].db_device)
    for osds in _split(candidates, lambda osd: places[osd].db_device):
        subject = case.db_device(min(osds))
        sharing, found = up & {*subject.osds}, _from_counters(case, subject, osds)
        others_are_well = slow <= sharing
        if len(osds) >= max(2, MIN_SLOW_SHARE * len(sharing)) and (found or others_are_well):
            if sharing == up and not found:
                yield Group(case.host(host), osds, [])  # nothing tells it from the device
            text = f"{len(osds)} of the {len(sharing)} OSDs that share it are slow"
            if others_are_well and sharing != up:
                text += f", and none of the {len(up - sharing)} other OSDs of the host"
            found.append(Clue(subject, 15, text))
        if found:
            yield Group(subject, osds, found)


def _from_counters(case: Case, subject: Subject, osds: set[int]) -> list[Clue]:
    parts = (_slow_part(case, osd) for osd in sorted(osds))
    return [Clue(subject, 15, it.reason) for it in parts if it][:1]


def _split(osds: Iterable[int], key: Callable[[int], Hashable]) -> list[set[int]]:
    found = defaultdict[Hashable, set[int]](set)
    for osd in osds:
        found[key(osd)].add(osd)
    return [*found.values()]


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
