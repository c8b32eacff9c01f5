"""What a role may read of a problem."""

from __future__ import annotations

from collections.abc import Collection

from msgspec.structs import replace

from ..monitoring.notifications.problem import Problem
from .grouping import MEANWHILE, NEEDS_A_PERSON, SUSPECT, UNEXPLAINED
from .signs import CHECKUP_PAGE


def readable(problem: Problem, hidden: Collection[str]) -> Problem:
    """Return the problem for a role that may not read the scopes `hidden`.

    Suspects, findings, schedules and work can name an object of any scope, so their texts are left out.
    """
    if not hidden:
        return problem
    if problem.page.endswith(CHECKUP_PAGE):
        return replace(problem, title="The checkup has found a risk", details=[])
    if problem.topic == "work":
        return replace(problem, title=f"Some work {NEEDS_A_PERSON}", details=[])
    if problem.topic == "schedule":
        return replace(problem, details=[])
    details = [
        detail
        for detail in problem.details
        if not detail.startswith((SUSPECT, MEANWHILE, UNEXPLAINED)) and NEEDS_A_PERSON not in detail
    ]
    return replace(problem, details=details, planned=problem.planned and "running work")
