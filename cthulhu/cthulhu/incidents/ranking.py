"""Turns the clues of a case into suspects."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from calamari_api.resources.incident import Suspect

from . import damage
from .case import MODERATE, STRONG, Case, Clue, Note, Subject
from .clues import disks, kernel, network, outages, settings, waits
from .steps import ADVICE

MOST_SUSPECTS = 8
MOST_REASONS = 6


def analyse(case: Case) -> tuple[list[Suspect], dict[str, str]]:
    """The suspects, the most likely first, and notes by topic."""
    found = [it for each in (disks, network, outages, kernel, damage) for it in each.clues(case)]
    found = _with_devices_first(found)
    found += waits.clues(case, _osds(_accused(found)))
    found += waits.support(case, _accused(found))
    found += settings.clues(case, _osds(_accused(found)))
    clues = defaultdict[Subject, dict[str, int]](dict)
    for it in found:
        if isinstance(it, Clue):
            clues[it.subject][it.reason] = it.weight
    suspects = [_suspect(it, clues[it]) for it in _accused(found)]
    return _ranked(suspects), {it.topic: it.text for it in found if isinstance(it, Note)}


def _with_devices_first(found: list[Clue | Note]) -> list[Clue | Note]:
    """A device with errors explains why its OSD has crashed or is down."""
    devices = {
        osd: it.subject
        for it in found
        if isinstance(it, Clue)
        and it.subject.kind in ("disk", "db_device")
        and it.weight >= MODERATE
        for osd in it.subject.osds
    }
    return [
        it._replace(subject=devices.get(it.subject.osds[0], it.subject))
        if isinstance(it, Clue) and it.subject.kind == "osd"
        else it
        for it in found
    ]


def _accused(found: Sequence[Clue | Note]) -> set[Subject]:
    """A link is also accused by two clues that would each only support it."""
    clues = [it for it in found if isinstance(it, Clue)]
    weights = defaultdict[Subject, int](int)
    for it in clues:
        weights[it.subject] += it.weight
    return {it.subject for it in clues if it.accuses or weights[it.subject] >= STRONG}


def _osds(subjects: set[Subject]) -> set[int]:
    return {osd for it in subjects for osd in it.osds}


def _suspect(subject: Subject, clues: dict[str, int]) -> Suspect:
    reasons = sorted(clues, key=lambda it: -clues[it])[:MOST_REASONS]
    score = sum(clues[it] for it in reasons)
    return Suspect(
        id=f"{subject.kind}:{subject.key}",
        kind=subject.kind,
        name=subject.name,
        host=subject.host,
        osds=[*subject.osds[:100]],
        score=score,
        confidence="strong" if score >= STRONG else "moderate" if score >= MODERATE else "weak",
        reasons=[f"{it}." for it in reasons],
        advice=ADVICE[subject.kind],
        step=None,
    )


def _ranked(suspects: list[Suspect]) -> list[Suspect]:
    return sorted(suspects, key=lambda it: (-it.score, it.id))[:MOST_SUSPECTS]


def merged(former: Sequence[Suspect], current: Sequence[Suspect]) -> list[Suspect]:
    """A fault that has passed keeps its best evidence. A former suspect goes only when a new one,
    with evidence that is at least as good, explains the same OSDs."""
    found = {it.id: it for it in current}
    for it in former:
        if it.id in found:
            found[it.id] = max(found[it.id], it, key=lambda each: each.score)
        elif not any({*it.osds} & {*new.osds} and new.score >= it.score for new in current):
            found[it.id] = it
    return _ranked([*found.values()])


def conclusion(suspects: Sequence[Suspect], is_collected: bool) -> str:
    if not suspects:
        return (
            "The evidence points to no cause." if is_collected else "Evidence is being collected."
        )
    first, *others = suspects
    if first.confidence == "weak":
        return f"The evidence is weak. If anything, it points to {first.name}."
    text = f"The leading suspect is {first.name}, on {first.confidence} evidence."
    if others and others[0].score >= 0.9 * first.score:
        text += f" The evidence against {others[0].name} is nearly as good."
    return text
