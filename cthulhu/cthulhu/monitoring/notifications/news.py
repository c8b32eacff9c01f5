"""What a target has to be told: the difference between the open problems and those it knows."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

import msgspec
from msgspec.structs import replace

from ...base.timers import scaled
from .problem import Problem

UPDATE_SECONDS = scaled(300.0)
"""A problem that spreads without getting more severe is sent again at most this often."""


class Told(msgspec.Struct):
    """A problem that a target knows. It keeps its name and its beginning, whatever becomes of it."""

    problem: Problem
    sent_at: float
    subjects: frozenset[str]
    """All that a message has named."""
    installation: str = ""
    """The installation that its first message named. Release 2.4.0 named none."""


@dataclass
class News:
    begun: list[Problem] = field(default_factory=list)
    worse: list[Problem] = field(default_factory=list)
    ended: list[Problem] = field(default_factory=list)
    replaced: list[Problem] = field(default_factory=list)
    """The earlier forms of those whose severity has risen."""
    told: list[Told] = field(default_factory=list)
    """What the target knows once it has got this."""

    def __bool__(self) -> bool:
        return bool(self.begun or self.worse or self.ended)


def news_for(
    told: Sequence[Told],
    problems: Sequence[Problem],
    is_wanted: Callable[[Problem], bool],
    is_over: Callable[[Problem], bool],
    now: float,
) -> News:
    """A problem that is not wanted is not announced. One that was announced stays until it ends."""
    news, continuing = News(), set[str]()
    for entry in told:
        successors = [problem for problem in problems if problem.continues(entry.problem)]
        if successors:
            # Of a rack that is partly back, only one host continues its problem
            successor = min(successors, key=lambda it: (it.name != entry.problem.name, it.severity))
            known = [it for it in successors if it.subjects <= entry.subjects]
            continuing |= {it.key for it in (successor, *known)}
            news.told.append(_continued(entry, successor, is_wanted(successor), news, now))
        elif is_over(entry.problem):
            news.ended.append(entry.problem)
        else:
            news.told.append(entry)
    for problem in problems:
        if problem.key not in continuing and problem.is_present and is_wanted(problem):
            news.begun.append(problem)
            news.told.append(Told(problem, now, problem.subjects))
    return news


def _continued(entry: Told, successor: Problem, is_wanted: bool, news: News, now: float) -> Told:
    former = entry.problem
    severity = min(former.severity, successor.severity) if is_wanted else former.severity
    problem = replace(successor, name=former.name, since=former.since, severity=severity)
    if former.topic in ("outage", "contact") and successor.topic not in ("outage", "contact"):
        # Its effects outlast it, and its resolution names the cause
        problem.title, problem.topic = former.title, former.topic
    has_spread = bool(successor.subjects - entry.subjects - former.effects)
    is_due = has_spread and abs(now - entry.sent_at) >= UPDATE_SECONDS
    if not is_wanted or not (is_due or severity < former.severity):
        # What it has spread to stays news until a message has named it
        return Told(problem, entry.sent_at, entry.subjects | (successor.subjects & former.effects))
    news.worse.append(problem)
    if severity < former.severity:
        news.replaced.append(former)
    return Told(problem, now, entry.subjects | successor.subjects)
