"""Makes one problem of each cause in a cluster. These functions are pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from calamari_api.resources.incident import IncidentRow
from calamari_api.resources.work import Kind, State

from ..events.event import Severity
from ..monitoring.notifications.problem import LEAD_SECONDS, Problem
from ..work.claims import Work
from .outages import Outage, short_name
from .planned import Planned
from .signs import DAMAGE, Role, Sign, shortened

_OF_EACH_OUTAGE = re.compile(r"check (OSD_(\w+_)?DOWN|MON_DOWN|PG_DEGRADED)")
"""They have only one beginning for all outages."""
_DAEMON = re.compile(r"(osd|mon|mgr|mds)\.\S+")
MOST_DETAILS = 20
SUSPECT = "The suspect is"
MEANWHILE = "Meanwhile:"
UNEXPLAINED = "This goes beyond what"
NEEDS_A_PERSON = "needs a person"


@dataclass(frozen=True)
class Facts:
    outages: Sequence[Outage]
    began_at: Mapping[str, float]
    """By the name of each outage."""
    signs: Sequence[Sign]
    work: Sequence[Work]
    planned: Planned
    incident: IncidentRow | None
    now: float


def problems_of(facts: Facts) -> list[Problem]:
    """Return the problems, without their cluster."""
    outages = _of_outages(facts)
    failures = [problem for problem in outages if not problem.planned]
    others, service, damage = [], [], []
    for sign in facts.signs:
        if causes := _causes(sign, failures or outages):
            for cause in causes:
                _add_effect(cause, sign)
        elif sign.role is Role.OF_ABSENCE:
            service.append(sign)
        elif sign.subject in DAMAGE:
            damage.append(sign)
        else:
            others.append(_of_sign(sign))
    if damage:
        others.append(_of_several("damage", damage))
        others[-1].details.append("`calamari pg damaged-objects` names the images and their owners")
    if service:
        others.append(_of_service(service, None if failures else facts.planned.of_service()))
    for problem in failures:
        problem.details += [
            f"{MEANWHILE} {it.title}, for {it.planned}" for it in outages if it.planned
        ]
    problems = [*outages, *others]
    problems += _of_work(facts, problems)
    _add_incident(facts.incident, problems)
    for problem in problems:
        problem.details = shortened(problem.details, MOST_DETAILS)
    return problems


def _of_outages(facts: Facts) -> list[Problem]:
    """Work that needs a person explains its outage only if a failure elsewhere may be the reason."""
    ages = [facts.now - facts.began_at[outage.name] for outage in facts.outages]
    works = [*map(facts.planned.of_outage, facts.outages, ages)]
    if all(works):
        works = [work if work and work.state is not State.NEEDS_PERSON else None for work in works]
    return [
        _of_outage(outage, facts.began_at[outage.name], work)
        for outage, work in zip(facts.outages, works, strict=True)
    ]


def _of_outage(outage: Outage, since: float, work: Work | None) -> Problem:
    return Problem(
        name=outage.name,
        topic="outage",
        title=outage.title,
        details=outage.details,
        subjects=frozenset(outage.daemons),
        hosts=outage.hosts,
        since=since,
        planned=work.name if work else None,
        page="health",
    )


def _causes(sign: Sign, outages: Sequence[Problem]) -> list[Problem]:
    if sign.role is Role.OWN:
        return []
    return [
        outage
        for outage in outages
        if sign.role is Role.OF_ABSENCE or not outage.planned
        if sign.since >= outage.since - LEAD_SECONDS or _OF_EACH_OUTAGE.fullmatch(sign.subject)
    ]


def _add_effect(cause: Problem, sign: Sign) -> None:
    cause.effects |= {sign.subject}
    cause.severity = min(cause.severity, sign.severity)
    cause.details = [*cause.details, sign.title]
    if sign.severity <= Severity.ERROR and cause.planned:
        cause.details.append(f"{UNEXPLAINED} {cause.planned} explains")
        cause.planned = None
    if sign.severity is Severity.CRITICAL:
        cause.title += ", and I/O is blocked"


def _of_sign(sign: Sign) -> Problem:
    return Problem(
        name=sign.subject.replace(" ", "/"),
        topic=sign.topic,
        severity=sign.severity,
        title=sign.title,
        details=[*sign.details],
        subjects=frozenset([sign.subject]),
        since=sign.since,
        page=sign.page,
    )


def _of_several(name: str, signs: Sequence[Sign]) -> Problem:
    worst, *others = sorted(signs, key=lambda sign: (sign.severity, sign.since, sign.subject))
    problem = _of_sign(worst)
    problem.name = name
    problem.details += [sign.title for sign in others]
    problem.subjects = frozenset(sign.subject for sign in signs)
    problem.since = min(sign.since for sign in signs)
    return problem


def _of_service(signs: Sequence[Sign], work: Work | None) -> Problem:
    """Return one problem for all signs of slow, blocked or degraded service."""
    problem = _of_several("service", signs)
    problem.topic = "service"
    if work and problem.severity > Severity.ERROR:
        problem.planned = work.name
    return problem


def _of_work(facts: Facts, problems: Sequence[Problem]) -> Iterator[Problem]:
    """Yield the work that needs a person, unless that follows from a failure."""
    failures = [it for it in problems if it.topic == "outage" and not it.planned]
    for work in facts.work:
        if work.state is not State.NEEDS_PERSON or work.kind is Kind.REQUEST:
            continue
        title, subject = f"{work.name} {NEEDS_A_PERSON}", f"work {work.id}"
        for failure in failures:
            failure.effects |= {subject}
            failure.details = [*failure.details, f"{title}: {work.status}"]
        if not failures:
            yield Problem(
                name=f"work/{work.id}",
                topic="work",
                title=title,
                details=[work.status],
                subjects=frozenset([subject]),
                since=facts.now,
                page="work",
            )


def _add_incident(incident: IncidentRow | None, problems: Sequence[Problem]) -> None:
    """Name the suspect in the problems that the incident examines. It may have several faults."""
    if incident is None:
        return
    suspects = [it for it in incident.suspects if it.is_current and it.confidence != "weak"]
    for problem in problems:
        if problem.planned or problem.topic not in ("outage", "service"):
            continue
        problem.incident, problem.page = incident.id, f"health/incident/{incident.id}"
        for suspect in suspects:
            if _may_explain(suspect.name, short_name(suspect.host or ""), problem):
                finding = f"{SUSPECT} {suspect.name}, on {suspect.confidence} evidence"
                problem.details = [". ".join([finding, *suspect.reasons[:1]]), *problem.details]
                break


def _may_explain(suspect: str, host: str, problem: Problem) -> bool:
    """Return false for a suspect on another host, or another daemon whose host is not known."""
    if not problem.hosts:
        return True
    if host:
        return host in problem.hosts
    return suspect in problem.subjects or not _DAEMON.fullmatch(suspect)
