"""Alert rules: thresholds on metrics."""

from __future__ import annotations

from calamari_api.resources.alert_rule import AlertRuleCreate, AlertRuleRow, AlertRuleUpdate
from cthulhu.events.event import Severity
from cthulhu.manager import Manager
from cthulhu.monitoring.alerts.messages import measure_of
from cthulhu.monitoring.alerts.mutes import row_of
from cthulhu.persistence.alerts import Rule
from cthulhu.resource import Caller, Query, Result, ServiceResource


class AlertRuleResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[AlertRuleRow]:
        return [_row(manager, rule) for rule in manager.alerts.rules()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> AlertRuleRow:
        return _row(manager, manager.alerts.rule(identifier))

    def create(
        self, manager: Manager, fsid: str | None, new: AlertRuleCreate, caller: Caller
    ) -> Result:
        return Result(201, _row(manager, manager.alerts.create(new)))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        change: AlertRuleUpdate,
        caller: Caller,
    ) -> Result:
        return Result(200, _row(manager, manager.alerts.update(identifier, change)))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.alerts.delete(identifier)
        return Result(204)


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
