"""The texts of alert events."""

from __future__ import annotations

from collections.abc import Mapping

from ...cluster.owners import owner_label
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...metrics.measures import Measure, Scope
from ...persistence.alerts import Alert, Rule
from .measures import (
    EXPLAINED,
    FINDING,
    MEASURE,
    MIRROR_OVERDUE,
    NEVER,
    QUOTA_NOUNS,
    READINESS,
    STALLED,
    WITHOUT_CONTACT,
    QuotaMeasure,
)


def measure_of(rule: Rule) -> Measure | QuotaMeasure:
    return MEASURE[rule.scope, rule.measure]


def name_of(scope: str, identifier: str, view: ClusterView) -> str:
    """`osd.3`, the name of a pool or cluster, the FQDN of a host, else the id."""
    if scope == Scope.OSD:
        return f"osd.{identifier}"
    if scope == Scope.POOL:
        held = view.sync_objects.peek(SyncType.OSD_MAP)
        pool = held.data.pool_by_id.get(int(identifier)) if held else None
        return pool.name if pool else identifier
    return view.name if scope == Scope.CLUSTER else identifier


class Reasons(dict[str, Mapping[str, str]]):
    """For the summaries of alerts: by the name of each measure in `EXPLAINED`, and by the object."""


class FindingTexts(dict[str, str]):
    """What each finding says, by its id, which alone would tell an operator nothing."""

    def renew(self, current: Mapping[str, str], firing: set[str]) -> None:
        """Take the current texts. Keep those of firing alerts, for the message about their end."""
        for identifier in self.keys() - firing:
            del self[identifier]
        self.update(current)


def phrase(scope: str, identifier: str, view: ClusterView) -> str:
    """The name as event messages write it."""
    if scope == Scope.OSD:
        return f"OSD {view.name}.{identifier}"
    name = name_of(scope, identifier, view)
    if scope == FINDING.scope:
        return f"finding '{view.state(FindingTexts).get(identifier, name)}' in {view.name}"
    if scope == STALLED.scope:
        return f"the wait of {name}"
    if scope == MIRROR_OVERDUE.scope:
        return f"image '{name}'{_owner(view, scope, identifier)}"
    if scope == READINESS.scope:
        return f"plan '{name}'"
    if scope == Scope.HOST:
        return f"host {name}"
    return f"{QUOTA_NOUNS.get(scope, scope)} '{name}'{_owner(view, scope, identifier)}"


def _owner(view: ClusterView, resource: str, identifier: str) -> str:
    label = owner_label(view, resource, identifier)
    return f" of {label}" if label else ""


def began(rule: Rule, alert: Alert, name: str) -> str:
    if rule.scope == FINDING.scope or measure_of(rule) in (WITHOUT_CONTACT, *EXPLAINED):
        return f"{rule.name}: {name}"
    measure = measure_of(rule)
    limit = f"{rule.condition} {quantity(rule.threshold, measure.unit)}"
    value = quantity(alert.value, measure.unit)
    return f"{rule.name}: {name}, {measure.title.lower()} {value} ({limit})"


def ended(rule: Rule, alert: Alert, name: str) -> str:
    measure = measure_of(rule)
    if measure is WITHOUT_CONTACT and not alert.value:
        return f"Resolved: {rule.name}: {name} is in contact again"
    if measure in EXPLAINED:
        return f"Resolved: {rule.name}: {name}"
    value = quantity(alert.value, measure.unit)
    return f"Resolved: {rule.name}: {name}, {measure.title.lower()} {value}"


def gone(rule: Rule, alert: Alert, name: str) -> str:
    if rule.scope == STALLED.scope:
        return f"Resolved: {rule.name}: {name} has ended"
    if rule.scope == FINDING.scope:
        return f"Resolved: {rule.name}: {name} is gone or accepted"
    if rule.scope == MIRROR_OVERDUE.scope:
        return f"Resolved: {rule.name}: {name} no longer exists or is not mirrored"
    more = " or has no quota" if rule.measure in ("quota_fill", "days_until_full") else ""
    return f"Resolved: {rule.name}: {name} no longer exists{more}"


def quantity(value: float, unit: str) -> str:
    """`83 %`, `120 ms`, `1.5 GiB/s`, `42 ops/s`."""
    if unit == "ratio":
        return f"{_rounded(value * 100)} %"
    if unit == "days" and value >= NEVER:
        return "10 years or more"
    if unit == "percent":
        return f"{_rounded(value)} %"
    if unit == "seconds":
        return f"{_rounded(value * 1000)} ms" if value < 1 else f"{_rounded(value)} s"
    if unit.startswith("bytes"):
        return f"{_binary(value)}{unit.removeprefix('bytes')}"
    if unit == "minutes":
        return f"{_rounded(value)} minutes"
    return f"{value:.6g} {unit}"


def _rounded(value: float) -> str:
    """Three digits, or the whole number, which `g` would write as 1e+03."""
    return f"{value:.3g}" if abs(value) < 100 else f"{value:.0f}"


def _binary(value: float) -> str:
    for prefix in ("", "Ki", "Mi", "Gi", "Ti"):
        if abs(value) < 1024:
            return f"{_rounded(value)} {prefix}B"
        value /= 1024
    return f"{value:.4g} PiB"
