"""The storage part of a new version's plan, and the permissions that it needs."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field
from typing import Any

import gevent
from msgspec.structs import replace

from calamari_api.resources.cluster_spec import PlannedRow
from calamari_api.risks import CANNOT_CHECK, Override, Risk

from ...availability.guard import ChangeGuard
from ...cluster.view import ClusterView
from ...errors import CalamariError, Invalid, NoReply, listed
from ...orchestrator.specs.errors import SpecInvalid
from ...requests.plan import Plan, risks_of
from ..fields import inside
from ..risks import NOT_CHECKED, distinct, entries_for, unseen
from .entry import GROUP, Entry
from .kinds import KINDS
from .survey import Difference, Survey, openings_of, survey, with_openings

READ_TIMEOUT = 12.0
PLAN_TIMEOUT = 18.0
"""Seconds to read and to judge; well within those of an API call."""
JUDGED_AT_ONCE = 4
MAX_NAMED = 5
SPEC_NAMES = {
    "applications": "application",
    "quota_bytes": "quota",
    "quota_max_bytes": "quota",
    "quota_max_objects": "quota_objects",
    "user": "access",
}
"""The fields of the API that have another name in a cluster spec."""


@dataclass(frozen=True)
class StoragePlan:
    steps: list[PlannedRow] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    permissions: dict[str, str] = field(default_factory=dict)
    """Such as `s3:create`, with the first object that needs it."""
    risks: dict[str, list[Risk]] = field(default_factory=dict)
    """By the key of the step's object. One that shows only later makes the step wait."""
    unread: Set[str] = frozenset()
    """The objects whose steps are a guess."""

    def as_reviewed(self, reviewed: StoragePlan, keys: Iterable[str]) -> StoragePlan:
        """Return this plan with the reviewed steps and risks wherever it knows nothing against them.

        The two then differ only if the cluster does, and not because it has answered late once. That
        is safe, because a step is judged again in its turn, with only these risks accepted.
        """
        steps = {step.storage: step for step in self.steps}
        shown = {step.storage: step for step in reviewed.steps}
        merged = StoragePlan(notes=self.notes, permissions=self.permissions)
        for key in keys:
            risks = self.risks.get(key, [])
            found = unseen(risks, reviewed.risks.get(key, []))
            if key in self.unread or all(risk.code == CANNOT_CHECK for risk in found):
                risks = reviewed.risks.get(key, [])
            if step := (shown if key in self.unread or key in reviewed.unread else steps).get(key):
                merged.steps.append(step)
                merged.risks[key] = risks
        return merged

    def marked_steps(self) -> list[PlannedRow]:
        return [
            replace(step, risks=[*dict.fromkeys(it.code for it in self.risks[step.storage])])
            for step in self.steps
        ]

    def accepted(self, override: Override) -> dict[str, list[str]]:
        """Return for each step its own risks, and the accepted ones that no other step has."""
        planned = {entry for risks in self.risks.values() for entry in entries_for(risks)}
        beyond = set(override.accepted) - {entry for entry in planned if ":" in entry}
        return {key: sorted({*entries_for(own), *beyond}) for key, own in self.risks.items()}

    def leave_out_accepted(self, accepted: Mapping[str, list[str]]) -> None:
        """Drop the risks that were accepted for the same steps, which are still to be taken."""
        for key in self.risks.keys() & accepted.keys():
            self.risks[key] = Override(accepted=tuple(accepted[key])).remaining(self.risks[key])


def plan_storage(
    guard: ChangeGuard,
    view: ClusterView | None,
    entries: Mapping[str, Entry],
    before: Mapping[str, Entry],
) -> StoragePlan:
    """`view` is None for a cluster that does not exist yet; `before` is the present version.
    Raises Invalid."""
    deadline = time.monotonic() + PLAN_TIMEOUT
    seen = survey(view, entries, READ_TIMEOUT) if view else Survey()
    plan, open_items = StoragePlan(unread=seen.unknown.keys()), []
    for key, entry in entries.items():
        difference = Difference(entry, seen.found.get(key))
        is_new = not entry.means_the_same(before.get(key))
        if key in seen.unknown:
            fixed = KINDS[entry.kind].fixed
            _check_input(
                entry, {it: entry.settings[it] for it in entry.settings if it not in fixed}
            )
            # One that was declared before is likely to exist, and then nothing is opened
            opens = openings_of(entry, {}, entry.settings) if is_new else []
            plan.steps.append(with_openings(_unknown_step(entry), opens))
            plan.risks[key] = risks_of(opens)
        elif difference.conflict and is_new:
            raise SpecInvalid(difference.conflict, "Declare it as it is", field=entry.field)
        elif not difference.is_settled:
            _check_input(entry, difference.changed if difference.found else None)
            with inside(entry.field):
                KINDS[entry.kind].check(entry, difference.found)
            plan.steps.append(difference.step())
            plan.risks[key] = risks_of(difference.openings())
            open_items.append(difference)
        # Even if it matches now, because `drift: repair` would act for the caller later
        if is_new or not difference.is_settled:
            for permission in KINDS[entry.kind].permissions(entry):
                plan.permissions.setdefault(permission, key)
    plan.notes.extend(_by_reason("Could not be read", seen.unknown))
    if dropped := [key for key in before if key not in entries]:
        plan.notes.append(f"No longer declared, and not deleted: {listed(dropped, MAX_NAMED)}")
    if view:
        missing = entries.keys() - seen.found.keys()
        ready = [it for it in open_items if missing.isdisjoint(it.entry.needs) and not it.conflict]
        _check(guard, view, ready, plan, deadline)
    return plan


def _check_input(entry: Entry, changed: dict[str, Any] | None) -> None:
    """The limits of the declarations need no cluster, so they are checked for every step."""
    try:
        KINDS[entry.kind].check_input(entry, changed)
    except Invalid as error:
        raise _refusal(entry, error) from None


def _refusal(entry: Entry, error: Invalid) -> SpecInvalid:
    name = (error.field or "").partition(".")[0]
    name = "group" if (entry.kind, name) == (GROUP, "name") else SPEC_NAMES.get(name, name)
    detail = error.detail.replace("Required during POST", "Required to create it")
    return SpecInvalid(detail, field=f"{entry.field}.{name}".rstrip("."))


def _unknown_step(entry: Entry) -> PlannedRow:
    effect = "It cannot be read now. It is created or changed if it differs"
    impact = KINDS[entry.kind].impact_of(entry.settings, None)
    return PlannedRow(f"Check {entry.key}", impact, effect, storage=entry.key)


def _check(
    guard: ChangeGuard,
    view: ClusterView,
    differences: Sequence[Difference],
    plan: StoragePlan,
    deadline: float,
) -> None:
    """Refuse the values that the API would refuse, and add its risks and warnings to the plan. A note
    names the steps that cannot be judged by the deadline. Each step is judged again in its turn."""
    outcomes: dict[str, Plan | CalamariError | None] = {}
    left = iter(differences)

    def judge() -> None:
        while time.monotonic() < deadline and (each := next(left, None)):
            try:
                if step := each.plan(view):
                    step.risks = distinct(guard.risks_of(view, step))
                outcomes[each.entry.key] = step
            except CalamariError as error:
                outcomes[each.entry.key] = error

    judges = [gevent.spawn(judge) for _ in differences[:JUDGED_AT_ONCE]]
    gevent.joinall(judges, max(0.0, deadline - time.monotonic()), raise_error=True)
    unjudged = {}
    for entry in (each.entry for each in differences):
        match outcomes.get(entry.key, NoReply("The cluster has not answered in time")):
            case Invalid() as error:
                raise _refusal(entry, error)
            case CalamariError() as error:
                unjudged[entry.key] = error.detail
            case Plan() as step:
                plan.notes.extend(f"{entry.key}: {it.message}" for it in step.warnings)
                plan.risks[entry.key] = step.risks
    plan.notes.extend(_by_reason(NOT_CHECKED, unjudged))


def _by_reason(beginning: str, reasons: Mapping[str, str]) -> Iterator[str]:
    for why in dict.fromkeys(reasons.values()):
        keys = [key for key, reason in reasons.items() if reason == why]
        yield f"{beginning}: {listed(keys, MAX_NAMED)} ({why})"
