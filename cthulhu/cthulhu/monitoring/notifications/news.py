"""What a target has to be told: the difference between the open problems and those it knows."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field

import msgspec
from msgspec.structs import replace

from ...base.timers import scaled
from ...persistence.notifications import Target
from .problem import Problem

UPDATE_SECONDS = scaled(300.0)
"""A problem that spreads without getting more severe is sent again at most this often."""
SAME_BEGINNING_SECONDS = scaled(60.0)
"""After a restart, the beginning of a problem can be derived a little differently."""


class Told(msgspec.Struct):
    """A problem that a target knows."""

    problem: Problem
    sent_at: float
    subjects: frozenset[str]
    """All that a message has named."""
    installation: str = ""
    """The installation that its first message named. Release 2.4.0 named none."""
    title: str = ""
    """That of the last message, which its resolution repeats."""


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
    """Return the news. A problem that is not wanted is not announced, but its end is, once it was."""
    news = News()
    by_key = {problem.key: problem for problem in problems}
    for entry in told:
        former = entry.problem
        problem = by_key.get(former.key)
        if problem and problem.since - former.since < SAME_BEGINNING_SECONDS:
            news.told.append(_continued(entry, problem, is_wanted(problem), news, now))
        elif problem or is_over(former):
            # A later problem with the same key begins in the next message
            news.ended.append(replace(former, title=entry.title or former.title))
        else:
            news.told.append(entry)
    known = {entry.problem.key for entry in told}
    for problem in problems:
        if problem.key not in known and problem.is_present and is_wanted(problem):
            news.begun.append(problem)
            news.told.append(Told(problem, now, problem.subjects, title=problem.title))
    return news


def open_problems(targets: Iterable[Target]) -> list[Problem]:
    """Return the problems that the targets know, as far as those were kept up to date."""
    by_key = {}
    for target in targets:
        if target.enabled and target.failing_since is None:
            for entry in msgspec.convert(target.problems, list[Told]):
                by_key[entry.problem.key] = entry.problem
    return [_with_scoped_texts(problem) for problem in by_key.values()]


def _with_scoped_texts(problem: Problem) -> Problem:
    """Return a stored problem for any role, since 2.4.0 did not mark what names another scope."""
    may_name_anything = problem.topic in ("alert", "work") and not problem.plain_title
    plain_title = "A problem from before the restart" if may_name_anything else problem.plain_title
    return replace(problem, plain_title=plain_title, scoped_details=frozenset(problem.details))


def _continued(entry: Told, found: Problem, is_wanted: bool, news: News, now: float) -> Told:
    former = entry.problem
    severity = min(former.severity, found.severity) if is_wanted else former.severity
    problem = replace(found, since=former.since, severity=severity)
    has_spread = bool(problem.subjects - entry.subjects - problem.recoveries)
    is_due = has_spread and abs(now - entry.sent_at) >= UPDATE_SECONDS
    is_no_longer_planned = bool(former.planned) and not problem.planned
    if not is_wanted or not (is_due or is_no_longer_planned or severity < former.severity):
        return replace(entry, problem=problem)
    news.worse.append(problem)
    if severity < former.severity:
        news.replaced.append(former)
    subjects = entry.subjects | problem.subjects
    return replace(entry, problem=problem, sent_at=now, subjects=subjects, title=problem.title)
