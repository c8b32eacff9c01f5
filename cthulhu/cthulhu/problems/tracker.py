"""Tracker: gives each sign to a problem, and each problem its duration."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from itertools import count

from msgspec.structs import replace

from ..base.timers import scaled
from ..cluster.service_io import FILE_SYSTEM
from ..events.event import Severity
from ..monitoring.notifications.problem import Impact, Problem
from ..work.objects import Objects
from .look import TOGETHER_SECONDS
from .merging import CRASH, LATE_SCRUBS, SLOW, is_whole_host, merged
from .unclean import REASON, is_of_pgs, lacks_reason

SETTLE_SECONDS = max(scaled(20.0), 8.0)
"""PGs peer after each change, and Ceph reports the daemons of a dead host one by one."""
HOLD_SECONDS = max(scaled(120.0), 15.0)
FLAPPING_HOLD_SECONDS = max(scaled(300.0), 30.0)
SPREAD_SECONDS = 900.0
"""cephadm takes this long to notice a dead host, and slow I/O to reach all daemons."""
LONGEST_STEP_SECONDS = 10.0
"""A longer time between two looks was not observed."""
MAX_PROBLEMS_OF_A_NAME = 5
REASON_GAP_SECONDS = 45.0
"""PGs that are only degraded have no sign while their reason is being derived."""


@dataclass(eq=False)
class _Entry:
    problem: Problem
    group: str
    """The name of the signs that began it."""
    seen_at: dict[str, float] = field(default_factory=dict)
    """When each of its subjects was last seen."""
    signs: list[Problem] = field(default_factory=list)
    effects: list[Problem] = field(default_factory=list)
    is_open: bool = False
    seconds: float = 0.0
    """For how long it was seen, in all."""
    unplanned_seconds: float = 0.0
    worst: Severity = Severity.INFO
    is_restored: bool = False

    @property
    def hold_seconds(self) -> float:
        if self.problem.topic == "contact":
            return SETTLE_SECONDS
        return FLAPPING_HOLD_SECONDS if self.problem.has_returned else HOLD_SECONDS

    @property
    def down_daemons(self) -> list[str]:
        outages = [sign for sign in self.signs if sign.topic == "outage"]
        return [daemon for sign in outages for daemon in sign.objects.daemons]

    def add(self, sign: Problem, now: float) -> None:
        self.signs.append(sign)
        self.seen_at |= dict.fromkeys(sign.subjects, now)


class Tracker:
    """It serves one cluster, or Calamari itself. Each problem passes through these states:

        pending   it is seen, but not for SETTLE_SECONDS in all. Nobody is told, and signs with its
                  name join it
        present   it is open and seen. Its name and its beginning stay, and it takes a further sign
                  only with proof
        absent    it is open and not seen. If one of its signs returns, it is present again
        ended     it was absent for HOLD_SECONDS, or for longer if it has returned before

    While the cluster is out of contact, its other problems stay as they are.
    """

    def __init__(self) -> None:
        self._entries: list[_Entry] = []
        self._looked_at: float | None = None
        self._known_since: float | None = None
        """Absence counts only from then on."""

    def restore(self, problems: Iterable[Problem], stopped_at: float) -> None:
        """Continue the problems that were open when the last process was last seen working."""
        for problem in problems:
            seen_at = dict.fromkeys(problem.subjects, problem.gone_at or stopped_at)
            entry = _Entry(problem, problem.name, seen_at, is_open=True, is_restored=True)
            entry.worst = problem.severity
            # A schedule is seen to fail only when it has run again
            problem.has_returned |= problem.topic == "schedule"
            self._entries.append(entry)

    def update(self, signs: Sequence[Problem], now: float, is_known: bool = True) -> None:
        """Give the signs of one look to problems, and end those that have been absent for long.

        `is_known` is false while the cluster is out of contact or lacks a map, so that no absence counts.
        """
        elapsed = now - (self._looked_at or now)
        is_first = self._known_since is None
        if is_known and (is_first or elapsed > 3 * LONGEST_STEP_SECONDS):
            self._known_since = now
        self._looked_at = now
        self._assign(signs, now)
        summaries = Counter(sign.summary for sign in signs)
        step = min(max(elapsed, 0.0), LONGEST_STEP_SECONDS)
        for entry in self._entries:
            entry.is_restored &= not is_known
            if entry.signs:
                found = merged(entry.problem.name, entry.signs, entry.effects, summaries)
                _note_presence(entry, found, step, now, is_first)
            elif is_known:
                gone_at = max(entry.seen_at.values(), default=now)
                entry.problem = replace(
                    entry.problem, is_present=False, is_known=True, gone_at=gone_at
                )
            else:
                entry.problem = replace(entry.problem, is_known=False)
        if not is_known:
            self._known_since = None
        for entry in self._entries:
            if self._known_since is not None and now - self._known_since >= entry.hold_seconds:
                seen = entry.seen_at.items()
                entry.seen_at = {
                    subject: at for subject, at in seen if now - at < entry.hold_seconds
                }
        self._entries = [entry for entry in self._entries if entry.seen_at]

    def open(self) -> list[Problem]:
        """Return those that have lasted, each with the worst severity that it has had."""
        entries = [entry for entry in self._entries if entry.is_open]
        return [replace(entry.problem, severity=entry.worst) for entry in entries]

    def current(self) -> list[Problem]:
        """Return those that are seen, however new they are, and the open ones that are not."""
        return [entry.problem for entry in self._entries if entry.signs or entry.is_open]

    def _assign(self, signs: Sequence[Problem], now: float) -> None:
        owners: dict[str, _Entry] = {}
        for entry in self._entries:
            entry.signs = []
            entry.effects = []
            if entry.is_open:
                owners |= dict.fromkeys(entry.seen_at, entry)
        new_signs = []
        for sign in signs:
            if owner := self._owner(sign, owners):
                owner.add(sign, now)
            else:
                new_signs.append(sign)
        # Causes have to be in place before their effects
        for sign in new_signs:
            if not sign.causes:
                self._entry_for(sign, now).add(sign, now)
        down = {daemon: entry for entry in self._entries for daemon in entry.down_daemons}
        for sign in new_signs:
            causes = self._causes(sign, down)
            latest = max(causes, key=lambda entry: entry.problem.since, default=None)
            for entry in causes:
                # Each PG is counted in one row
                entry.effects.append(sign if entry is latest else replace(sign, unclean=[]))
            if sign.causes and not causes:
                self._entry_for(sign, now).add(sign, now)

    def _owner(self, sign: Problem, owners: dict[str, _Entry]) -> _Entry | None:
        """Return the open problem that has this sign, unless the sign has begun again."""
        # The recovery of an OSD continues its outage
        daemons = sign.objects.daemons if sign.recoveries else ()
        subject = next((name for name in (*daemons, *sign.subjects) if name in owners), None)
        if subject is None:
            return next((entry for entry in self._entries if _had_sign(entry, sign)), None)
        entry = owners[subject]
        absent_seconds = sign.since - entry.seen_at.get(subject, sign.since)
        follows_work = bool(entry.problem.planned) and not sign.planned
        if absent_seconds > (0.0 if follows_work else entry.hold_seconds):
            del entry.seen_at[subject]
            return None
        return entry

    def _causes(self, sign: Problem, down: dict[str, _Entry]) -> list[_Entry]:
        """Return the outages that a sign follows from; none unless each of its causes is in one."""
        entries = []
        for cause in sign.causes:
            entry = down.get(min(cause.daemons, default="")) or self._outage_of_host(sign, cause)
            if entry is None:
                return []
            entries.append(entry)
        if sign.severity <= Severity.ERROR or (sign.name in (SLOW, CRASH) and not sign.planned):
            entries = [entry for entry in entries if not entry.problem.planned]
        return [*dict.fromkeys(entries)]

    def _outage_of_host(self, sign: Problem, cause: Objects) -> _Entry | None:
        for entry in self._entries:
            own = [down for down in entry.signs if cause.hosts.intersection(down.hosts)]
            # A check of the host itself fails for as long as the host is down
            is_near = abs(sign.since - entry.problem.since) < TOGETHER_SECONDS or not cause.daemons
            is_down = is_whole_host(own) and is_near
            if own and (sign.planned if entry.problem.planned else is_down):
                return entry
        return None

    def _entry_for(self, sign: Problem, now: float) -> _Entry:
        """Return the problem with this sign's name that it is a part of, or else a new one."""
        if same := next((it for it in self._entries if _has_same_pgs(it, sign, now)), None):
            return same
        alike = [entry for entry in self._entries if entry.group == sign.name and entry.seen_at]
        alike = [entry for entry in alike if entry.problem.planned == sign.planned]
        for entry in alike:
            if sign.name.startswith(REASON):
                # Several rules can lack the same host. The entry's own sign may come later in this look
                steps = {other.step for other in entry.signs or [entry.problem]}
                has_step = sign.step and sign.step in steps
                if has_step or not sign.subjects.isdisjoint(entry.seen_at):
                    return entry
            elif not entry.is_open or _belongs_to(sign, entry):
                return entry
        present = [entry for entry in alike if entry.signs]
        if len(present) >= MAX_PROBLEMS_OF_A_NAME:
            return present[-1]
        taken = {entry.problem.name for entry in self._entries}
        names = (f"{sign.name}/{number}" if number > 1 else sign.name for number in count(1))
        name = next(name for name in names if name not in taken)
        problem = replace(sign, name=name, since=sign.since or now, subjects=frozenset())
        self._entries.append(_Entry(problem, sign.name))
        return self._entries[-1]


def _had_sign(entry: _Entry, sign: Problem) -> bool:
    """Return whether 2.4.0 has counted this sign in a problem. Its subjects named no objects."""
    if not entry.is_restored:
        return False
    subject = min(sign.subjects)
    is_same = any(subject.startswith(f"{former} ") for former in entry.problem.subjects)
    is_contact = sign.topic == "contact" and "the return" in entry.problem.subjects
    return is_same or is_contact


def _has_same_pgs(entry: _Entry, sign: Problem, now: float) -> bool:
    """Return whether a problem goes on as this sign, because the reason of its PGs has become
    known, or unknown. Otherwise it would be sent as resolved while its PGs are not clean."""
    former = entry.problem
    if not (is_of_pgs(sign) and is_of_pgs(former)) or sign.planned != former.planned:
        return False
    if entry.signs:
        is_free = lacks_reason(sign) and all(map(lacks_reason, entry.signs))
    else:
        seconds = now - max(entry.seen_at.values(), default=0.0)
        is_recent = entry.is_restored or seconds <= REASON_GAP_SECONDS
        is_free = is_recent and (lacks_reason(sign) or lacks_reason(former))
    return is_free and not sign.objects.pools.isdisjoint(former.objects.pools)


def _belongs_to(sign: Problem, entry: _Entry) -> bool:
    """Return whether a new sign is a part of an open problem with the same name."""
    if not entry.signs:
        return False
    seconds = abs(sign.since - entry.problem.since)
    if sign.planned or sign.name == LATE_SCRUBS:
        return True
    if sign.unclean or any(other.unclean for other in entry.signs):
        # A reason joins the health check that shows its cause, but each reason is a problem
        checks = [other for other in (sign, *entry.signs) if not other.unclean]
        return bool(checks) and sign.objects.overlaps(entry.problem.objects)
    if sign.topic == "outage":
        if not sign.name.startswith("host/") or is_whole_host(entry.signs):
            return seconds < SPREAD_SECONDS
        return seconds < TOGETHER_SECONDS and is_whole_host([*entry.signs, sign])
    if sign.name == SLOW:
        return seconds < SPREAD_SECONDS
    if sign.name == FILE_SYSTEM and Impact.BLOCKED in (sign.impact, entry.problem.impact):
        is_near = seconds < SPREAD_SECONDS or entry.problem.impact is Impact.BLOCKED
        return is_near and sign.objects.overlaps(entry.problem.objects)
    return seconds < TOGETHER_SECONDS and sign.objects.overlaps(entry.problem.objects)


def _note_presence(entry: _Entry, found: Problem, step: float, now: float, is_first: bool) -> None:
    former = entry.problem
    settle_seconds = SETTLE_SECONDS if found.settle_seconds is None else found.settle_seconds
    found.subjects = frozenset(entry.seen_at)
    found.recoveries |= former.recoveries
    found.since = former.since
    if not entry.is_open:
        found.since = min(sign.since or former.since for sign in entry.signs)
    if former.subjects:
        entry.seconds += step
    if is_first and found.settle_seconds is None and now - found.since > settle_seconds:
        # It began before the restart or the loss of contact, so one more look is enough
        entry.seconds = max(entry.seconds, settle_seconds - 0.1)
    found.has_returned = former.has_returned or not former.is_present
    entry.unplanned_seconds = 0.0 if found.planned else entry.unplanned_seconds + step
    is_in_doubt = entry.unplanned_seconds < settle_seconds and found.severity > Severity.ERROR
    if not former.planned or (not found.planned and is_in_doubt):
        found.planned = former.planned
    entry.worst = min(entry.worst, found.severity) if entry.is_open else found.severity
    entry.is_open |= entry.seconds >= settle_seconds
    entry.problem = found
