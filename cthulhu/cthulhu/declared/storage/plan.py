"""The storage part of a new version's plan, and the permissions that it needs."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

import gevent

from calamari_api.resources.cluster_spec import PlannedRow

from ...availability.change import Change
from ...availability.never_clean import Foresight
from ...cluster.view import ClusterView
from ...errors import CalamariError, Invalid, listed
from ...orchestrator.specs.errors import SpecInvalid
from ..fields import inside
from .entry import GROUP, Entry
from .kinds import KINDS
from .survey import Difference, Survey, survey, with_openings

READ_TIMEOUT = 12.0
CHECK_TIMEOUT = 6.0
"""Seconds; together well within those of an API call."""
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


def plan_storage(
    view: ClusterView | None, entries: Mapping[str, Entry], before: Mapping[str, Entry]
) -> StoragePlan:
    """`view` is None for a cluster that does not exist yet; `before` is the present version.
    Raises Invalid."""
    seen = survey(view, entries, READ_TIMEOUT) if view else Survey()
    plan, open_items = StoragePlan(), []
    for key, entry in entries.items():
        difference = Difference(entry, seen.found.get(key))
        is_new = not entry.means_the_same(before.get(key))
        if key in seen.unknown:
            fixed = KINDS[entry.kind].fixed
            _check_input(
                entry, {it: entry.settings[it] for it in entry.settings if it not in fixed}
            )
            plan.steps.append(_unknown_step(entry))
        elif difference.conflict and is_new:
            raise SpecInvalid(difference.conflict, "Declare it as it is", field=entry.field)
        elif not difference.is_settled:
            _check_input(entry, difference.changed if difference.found else None)
            with inside(entry.field):
                KINDS[entry.kind].check(entry, difference.found)
            plan.steps.append(difference.step())
            open_items.append(difference)
        # Even if it matches now, because `drift: repair` would act for the caller later
        if is_new or not difference.is_settled:
            for permission in KINDS[entry.kind].permissions(entry):
                plan.permissions.setdefault(permission, key)
    for why in dict.fromkeys(seen.unknown.values()):
        keys = [key for key, reason in seen.unknown.items() if reason == why]
        plan.notes.append(f"Could not be read: {listed(keys, MAX_NAMED)} ({why})")
    if dropped := [key for key in before if key not in entries]:
        plan.notes.append(f"No longer declared, and not deleted: {listed(dropped, MAX_NAMED)}")
    if view:
        missing = entries.keys() - seen.found.keys()
        ready = (it for it in open_items if missing.isdisjoint(it.entry.needs))
        plan.notes.extend(_check(view, ready))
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
    return SpecInvalid(error.detail, field=f"{entry.field}.{name}".rstrip("."))


def _unknown_step(entry: Entry) -> PlannedRow:
    effect = "It cannot be read now. It is created or changed if it differs"
    impact, risks = KINDS[entry.kind].impact_of(entry.settings, None)
    step = PlannedRow(f"Check {entry.key}", impact, effect, risks=risks, storage=entry.key)
    return with_openings(step, entry, {}, entry.settings)


def _check(view: ClusterView, differences: Iterable[Difference]) -> list[str]:
    """Refuse the values that the API would refuse. What there is no time for, or what depends on
    other steps, is checked when it is applied. Returns the API's warnings."""
    warnings: list[str] = []
    deadline = time.monotonic() + CHECK_TIMEOUT

    def refusal() -> Invalid | None:
        for each in differences:
            try:
                if time.monotonic() < deadline and not each.conflict and (plan := each.plan(view)):
                    texts = [it.message for it in plan.warnings]
                    texts += [
                        risk.detail for risk in Foresight(Change(view, plan.commands)).risks()
                    ]
                    warnings.extend(f"{each.entry.key}: {text}" for text in texts)
            except Invalid as error:
                return _refusal(each.entry, error)
            except CalamariError:
                continue
        return None

    checker = gevent.spawn(refusal)
    checker.join(CHECK_TIMEOUT)
    if checker.value:
        raise checker.value
    return warnings
