"""Words the one problem that some signs and their effects make. These functions are pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from msgspec.structs import replace

from calamari_api.resources.incident import IncidentRow, Suspect

from ..base.host_names import is_same_host
from ..cluster.monitor import ClusterMonitor
from ..cluster.service_io import FILE_SYSTEM
from ..errors import listed
from ..monitoring.notifications.problem import Impact, Problem
from ..work.objects import NO_OBJECTS

MAX_LINES = 5
MAX_DETAILS = 20
SLOW = "slow"
"""The name of all signs of slow I/O."""
DAMAGE = "damage"
FULL = "full"
"""The name of the signs of full OSDs and pools."""
CRASH = "check/RECENT_CRASH"
LATE_SCRUBS = "check/PG_NOT_SCRUBBED"
_IMPACTS = {
    Impact.BLOCKED: "I/O is blocked",
    Impact.FILE_SYSTEM_DOWN: "A file system is down",
    Impact.DAMAGED: "Data is damaged",
    Impact.REDUCED_REDUNDANCY: "Redundancy is reduced",
    Impact.SLOW: "I/O is slow",
}
_DAMAGE_ADVICE = "`calamari pg damaged-objects` names the images and their owners"


def merged(
    name: str, signs: Sequence[Problem], effects: Sequence[Problem], summaries: Counter[str]
) -> Problem:
    """Return the problem of these signs. `summaries` counts all signs of the cluster by summary."""
    lead = min(signs, key=_order_as_lead)
    members = [*signs, *effects]
    impact = min(sign.impact for sign in members)
    others = [sign for sign in members if sign is not lead and sign.topic != "outage"]
    others.sort(key=lambda sign: (not sign.unclean, sign.impact))
    if lead.topic == "outage":
        cause, details = _describe_outage(name, signs)
    else:
        cause, details = _describe(lead, signs, summaries)
        others = [sign for sign in others if not lead.summary or sign.summary != lead.summary]
    details += [line for sign in others for line in _lines(sign)]
    if any(sign.name == DAMAGE and sign.impact is Impact.DAMAGED for sign in signs):
        details.append(_DAMAGE_ADVICE)
    deciding = _sign_with_next_step(lead, members)
    further_steps = {sign.step for sign in signs if not sign.unclean} - {deciding.step, ""}
    details += sorted(further_steps) if deciding.unclean else []
    scoped = [sign for sign in members if sign.plain_title or sign.scoped_details]
    return replace(
        lead,
        ends_by_itself=deciding.ends_by_itself,
        seconds_left=deciding.seconds_left,
        step=deciding.step,
        fix=deciding.fix,
        unclean=[row for sign in members for row in sign.unclean],
        name=name,
        is_known=any(sign.is_known for sign in signs),
        severity=min(sign.severity for sign in members),
        impact=impact,
        title=_with_impact(impact, cause),
        details=shortened([*dict.fromkeys(details)], MAX_DETAILS),
        scoped_details=frozenset(line for sign in scoped for line in (sign.title, *sign.details)),
        recoveries=frozenset(subject for sign in signs for subject in sign.recoveries),
        objects=NO_OBJECTS.union([sign.objects for sign in signs]),
        checks=frozenset(code for sign in members for code in sign.checks),
        hosts=sorted({host for sign in signs for host in sign.hosts}),
        planned=lead.planned if all(sign.planned for sign in signs) else None,
        causes=[],
    )


def _sign_with_next_step(lead: Problem, members: Sequence[Problem]) -> Problem:
    """Return the sign that says whether waiting helps, and what to do. It is the worst reason."""
    reasons = [sign for sign in members if sign.unclean or sign.ends_by_itself is not None]
    reasons.sort(key=lambda sign: ([False, None, True].index(sign.ends_by_itself), sign.impact))
    return reasons[0] if reasons else next((it for it in (lead, *members) if it.step), lead)


def _order_as_lead(sign: Problem) -> tuple[bool, bool, int, bool]:
    """A health check names the cause, where a sign of blocked I/O only says what clients notice.

    The sign of a blocked file system is the exception, because it has the state of each rank.
    """
    names_cause = bool(sign.checks) or sign.name == FILE_SYSTEM
    return not sign.unclean, not names_cause, sign.severity, not sign.objects


def is_whole_host(signs: Sequence[Problem]) -> bool:
    """Return whether these signs of one host show that it is down. One daemon is no proof of that."""
    return len(signs) > 1 and all(sign.is_host_down for sign in signs)


def shortened(lines: Sequence[str], most: int = MAX_LINES) -> list[str]:
    return [*lines[:most], *([f"and {len(lines) - most} more"] if len(lines) > most else [])]


def with_context(problems: Sequence[Problem], incident: IncidentRow | None) -> list[Problem]:
    """Return a cluster's problems with the suspect of each, and with the work that goes on beside."""
    outages = [problem for problem in problems if problem.topic == "outage" and problem.is_present]
    meanwhile = [
        f"Meanwhile, for {outage.planned}: {outage.title}" for outage in outages if outage.planned
    ]
    suspects = incident.suspects if incident else []
    suspects = [found for found in suspects if found.is_current and found.confidence != "weak"]
    others = [found for found in suspects if not any(_accuses(found, down) for down in outages)]
    result = []
    for problem in problems:
        if problem.topic == "service" and problem.name.partition("/")[0] == FULL:
            # It states its cause itself, and its page is the one that shows what can be freed
            if incident and problem.is_present:
                problem = replace(problem, incident=incident.id)
        elif problem.is_present and not problem.planned and problem.topic in ("outage", "service"):
            own = [found for found in suspects if _accuses(found, problem)]
            if problem.impact is Impact.SLOW:
                own += others
            findings = [_finding(suspect) for suspect in own[:1]]
            problem = replace(
                problem,
                details=[*findings, *problem.details, *meanwhile],
                scoped_details=problem.scoped_details.union(findings, meanwhile),
            )
            # No incident examines PGs that are only degraded or misplaced
            is_only_unclean = problem.impact is Impact.REDUCED_REDUNDANCY or (
                bool(problem.unclean) and problem.impact is Impact.NONE
            )
            is_examined = problem.topic == "outage" or not is_only_unclean
            if incident and (is_examined or _has_opened(problem, incident)):
                problem.incident = incident.id
                problem.page = f"health/incident/{incident.id}"
        elif incident and problem.is_present and _has_opened(problem, incident):
            problem = replace(problem, incident=incident.id, page=f"health/incident/{incident.id}")
        result.append(problem)
    return result


def in_cluster(problem: Problem, cluster: ClusterMonitor) -> Problem:
    """Return the problem with its cluster's id and name, and with the full path of its page."""
    page = "work" if problem.page == "work" else f"cluster/{cluster.fsid}/{problem.page}"
    return replace(problem, fsid=cluster.fsid, cluster=cluster.name, page=page)


def _has_opened(problem: Problem, incident: IncidentRow) -> bool:
    """Return whether one of its health checks is among the signs of the incident."""
    return not problem.checks.isdisjoint(sign.partition(":")[0] for sign in incident.signs)


def _accuses(suspect: Suspect, problem: Problem) -> bool:
    if suspect.kind in ("osd", "daemon"):
        return suspect.name in problem.objects.daemons
    return any(is_same_host(suspect.host or "", host) for host in problem.objects.hosts)


def _finding(suspect: Suspect) -> str:
    sentence = f"The suspect is {suspect.name}, on {suspect.confidence} evidence"
    return ". ".join([sentence, *suspect.reasons[:1]])


def _with_impact(impact: Impact, cause: str) -> str:
    if impact is Impact.NONE:
        return cause
    if cause.startswith("The "):
        cause = "the " + cause.removeprefix("The ")
    return f"{_IMPACTS[impact]}: {cause}"


def _lines(sign: Problem) -> list[str]:
    """Return what a problem says of a further sign."""
    if sign.name == FULL and sign.topic == "alert":
        return []  # it would say that the pool is only near the quota that it has reached
    if sign.impact is Impact.BLOCKED and not sign.checks and sign.details:
        if sign.objects.pools:
            return sign.details
        # The advice is about the service's own daemons, and does not help while they wait for OSDs
        waits_for_osds = any(it.startswith("osd.") for each in sign.causes for it in each.daemons)
        return [sign.title[0].upper() + sign.title[1:], *([] if waits_for_osds else sign.details)]
    if sign.unclean:
        return [". ".join([sign.title, *sign.details])]
    return [sign.title, *sign.details] if sign.topic == "work" else [sign.title]


def _describe(
    lead: Problem, signs: Sequence[Problem], summaries: Counter[str]
) -> tuple[str, list[str]]:
    """Return the title and the details for the signs of one check or alert rule."""
    same = [sign for sign in signs if lead.summary and sign.summary == lead.summary] or [lead]
    lines = [line for sign in same for line in sign.details or [sign.title]]
    if lead.summary and len(same) == summaries[lead.summary]:
        return lead.summary, shortened([line for line in lines if line != lead.summary])
    if len(same) > 1:
        return f"{lead.title}, and {len(same) - 1} more", shortened(lines)
    return lead.title, [] if lead.summary else [*lead.details]


def _describe_outage(name: str, signs: Sequence[Problem]) -> tuple[str, list[str]]:
    down = [sign for sign in signs if not sign.recoveries]
    hosts = sorted({host for sign in down or signs for host in sign.objects.hosts})
    daemons = [daemon for sign in down or signs for daemon in sign.objects.daemons]
    daemons.sort(key=lambda daemon: (len(daemon), daemon))
    details = [f"Down: {listed([sign.title for sign in down], 30)}"]
    named = f"{listed(daemons, 4)} on {listed(hosts, 4)}" if hosts else listed(daemons, 4)
    kind, _, bucket = signs[0].name.partition("/")
    if not down:
        return f"PGs are recovering after {named} {'was' if len(daemons) == 1 else 'were'} down", []
    if kind != "host" and f"{name}/".startswith(f"{signs[0].name}/"):
        return f"The {kind} {bucket} is down", details
    if len(hosts) == 1 and is_whole_host(down):
        return f"The host {hosts[0]} is down", details
    if not daemons:
        return f"The agent of {listed(hosts, 4)} does not report", []
    return f"{named} {'is' if len(daemons) == 1 else 'are'} down", details if len(down) > 4 else []
