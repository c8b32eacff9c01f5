"""Alert rules: thresholds on metrics."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from cthulhu.events.event import Severity
from cthulhu.formats import one_of
from cthulhu.manager import Manager
from cthulhu.monitoring.alerts.measures import SCOPES
from cthulhu.monitoring.alerts.messages import measure_of
from cthulhu.monitoring.alerts.mutes import AlertMuteRow, row_of
from cthulhu.persistence.alerts import Rule
from cthulhu.resource import Caller, Query, Result, ServiceResource


class AlertRuleRow(msgspec.Struct):
    """A threshold on one measure of each object of a scope."""

    id: int
    name: str
    enabled: bool
    scope: Annotated[str, one_of(*SCOPES)]
    measure: str
    """A measure of the scope as listed by `metrics`, such as `fill` or `latency` for `osd`. For
    `subvolume`, `bucket` and `s3_user`: `quota_fill` or `days_until_full`; for `bucket` also
    `objects_per_shard`. For `rbd_image`: `mirror_overdue`. For `wait`: `stalled`"""
    unit: str
    condition: Annotated[str, one_of("above", "below")]
    threshold: float
    """In the measure's unit: 0.8 for 80 % of a `ratio`, seconds, bytes"""
    lasting: int
    """Seconds that the threshold must be passed before the alert fires"""
    severity: Annotated[str, one_of("CRITICAL", "ERROR", "WARNING", "INFO")]
    fsid: str | None
    """The cluster that it applies to; null: all"""
    muted: bool
    """Its alerts cause no events or notifications"""
    mute: AlertMuteRow | None


DEFAULTS: dict[str, Any] = {
    "enabled": True,
    "condition": "above",
    "lasting": 300,
    "severity": "WARNING",
    "fsid": None,
}


class AlertRuleResource(ServiceResource):
    name = "alert_rule"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[AlertRuleRow]:
        return [_row(manager, rule) for rule in manager.alerts.rules()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> AlertRuleRow:
        return _row(manager, manager.alerts.rule(identifier))

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        """Raises Invalid, Conflict."""
        return Result(201, _row(manager, manager.alerts.create(_values(DEFAULTS | attributes))))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        """Scope and measure cannot be changed. Raises Conflict, NotFound."""
        return Result(200, _row(manager, manager.alerts.update(identifier, _values(attributes))))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.alerts.delete(identifier)
        return Result(204)


def _values(attributes: dict[str, Any]) -> dict[str, Any]:
    if "severity" not in attributes:
        return attributes
    return attributes | {"severity": int(Severity[attributes["severity"]])}


def _row(manager: Manager, rule: Rule) -> AlertRuleRow:
    mute = manager.alerts.mutes.of((rule.id, "", ""))
    return AlertRuleRow(
        id=rule.id,
        name=rule.name,
        enabled=rule.enabled,
        scope=rule.scope,
        measure=rule.measure,
        unit=measure_of(rule).unit,
        condition=rule.condition,
        threshold=rule.threshold,
        lasting=rule.lasting,
        severity=Severity(rule.severity).name,
        fsid=rule.fsid,
        muted=mute is not None,
        mute=row_of(mute, rule, None) if mute else None,
    )


RESOURCE = AlertRuleResource()
