"""Derives a cluster's `concerns`, `attention` and verdict from its problems and notes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence

from calamari_api.resources.fleet import TOPICS, URGENCIES, Attention, Concern
from calamari_api.verdict import Verdict

from ..base.clock import from_epoch, iso
from ..monitoring.notifications.problem import Impact, Problem
from . import sentences

MOST_CONCERNS = 50
MOST_OF_A_TOPIC = 3
FIRST_TOPICS = "contact", "blocked_io", "outage", "service", "health", "incident"
"""Among concerns of the same urgency, what is happening comes before what could happen."""
ACUTE = "blocked_io", "contact", "incident"
"""In `attention`, these topics come before all other errors, in this order."""
_FURTHER = {
    "alert": "Further alerts",
    "finding": "Further findings",
    "connection": "Further problems of the connection",
    "recovery": "Further recovery plans",
    "work": "Further work",
    "request": "Further running requests",
}


def as_concern(problem: Problem, silence: str | None = None) -> Concern:
    is_more = problem.topic == "outage" or problem.impact is Impact.BLOCKED
    is_one_check = len(problem.checks) == 1 and not is_more
    return Concern(
        id=problem.key,
        topic="blocked_io" if problem.impact is Impact.BLOCKED else problem.topic,
        urgency=_urgency(problem),
        title=problem.title,
        details=problem.details,
        since=iso(from_epoch(round(problem.since))) if problem.since else None,
        page=problem.page,
        hosts=problem.hosts,
        check=min(problem.checks) if is_one_check else None,
        planned=problem.planned,
        silence=silence,
        folded=problem.folded if problem.is_present else "over",
    )


def as_attention(notes: Iterable[Problem]) -> list[Attention]:
    """Return a sentence for each note, the most urgent first, and only a few of each topic."""
    items = [
        Attention(
            note.topic, _urgency(note), ". ".join([note.title, *note.details]), note.source_id
        )
        for note in notes
    ]
    by_topic = defaultdict[str, list[Attention]](list)
    for item in sorted(items, key=_attention_order):
        by_topic[item.topic].append(item)
    shown = []
    for topic, alike in by_topic.items():
        shown += alike[:MOST_OF_A_TOPIC]
        if rest := alike[MOST_OF_A_TOPIC:]:
            shown.append(Attention(topic, rest[0].urgency, f"{_FURTHER[topic]}: {len(rest)}"))
    return sorted(shown, key=_attention_order)


def ranked(concerns: Iterable[Concern]) -> list[Concern]:
    """Return the worst first, and those that are folded last."""
    listed = sorted(concerns, key=_order)
    active = [concern for concern in listed if not concern.folded]
    folded = [concern for concern in listed if concern.folded]
    return [*active[:MOST_CONCERNS], *folded[:MOST_CONCERNS]]


def verdict_of(concerns: Sequence[Concern]) -> Verdict:
    """Return the verdict on a ranked list."""
    if not concerns or concerns[0].folded or concerns[0].urgency == "info":
        return Verdict.ok()
    return Verdict(concerns[0].urgency, concerns[0].title)


def _urgency(problem: Problem) -> str:
    return "unknown" if problem.is_unchecked else sentences.URGENCY[problem.severity.name]


def _order(concern: Concern) -> tuple[int, bool, int]:
    topic = concern.topic
    place = FIRST_TOPICS.index(topic) if topic in FIRST_TOPICS else len(FIRST_TOPICS)
    return URGENCIES.index(concern.urgency), bool(concern.planned or concern.silence), place


def _attention_order(item: Attention) -> tuple[int, int, int]:
    acute = ACUTE.index(item.topic) if item.topic in ACUTE else len(ACUTE)
    return acute, URGENCIES.index(item.urgency), TOPICS.index(item.topic)
