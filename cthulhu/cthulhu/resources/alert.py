"""Alerts: what is beyond the threshold of a rule now."""

from __future__ import annotations

from typing import Annotated

import msgspec

from cthulhu.alerts.mutes import AlertMuteRow, id_of, row_of
from cthulhu.alerts.words import measure_of, name_of
from cthulhu.clock import iso, now
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound
from cthulhu.events.event import Severity
from cthulhu.formats import Time, one_of
from cthulhu.manager import Manager
from cthulhu.persistence.alerts import Alert, Mute, Rule
from cthulhu.resource import Query, ServiceResource
from cthulhu.yielding import yielding


class AlertRow(msgspec.Struct):
    """What is beyond the threshold of an alert rule now."""

    id: str
    rule: int
    """Id of its alert_rule"""
    name: str
    """Of the rule"""
    severity: Annotated[str, one_of("CRITICAL", "ERROR", "WARNING", "INFO")]
    fsid: str
    scope: Annotated[str, one_of("cluster", "pool", "osd", "host")]
    object: str
    """Id of the OSD or pool, FQDN of the host, fsid"""
    object_name: str
    """What people call it"""
    unit: str
    value: float
    """The last one known"""
    threshold: float
    condition: Annotated[str, one_of("above", "below")]
    since: Time
    age: float
    """Seconds since the value was known: an alert does not end by silence"""
    muted: bool
    """Nobody is told of it"""
    mute: AlertMuteRow | None
    """Of the alert itself, or of its rule"""


class AlertResource(ServiceResource):
    name = "alert"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[AlertRow]:
        """The newest first."""
        views = {cluster.fsid: cluster.view for cluster in manager.clusters()}
        rules = {rule.id: rule for rule in manager.alerts.rules()}
        return [
            _row(rules[alert.rule], alert, manager.alerts.mutes.of(alert.key), views[alert.fsid])
            for alert in yielding(manager.alerts.firing())
            if fsid in (None, alert.fsid) and alert.fsid in views
        ]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> AlertRow:
        for row in self.list(manager, fsid, {}):
            if row.id == identifier:
                return row
        raise NotFound.of(self.name, identifier)


def _row(rule: Rule, alert: Alert, mute: Mute | None, view: ClusterView) -> AlertRow:
    return AlertRow(
        id=id_of(alert.key),
        rule=rule.id,
        name=rule.name,
        severity=Severity(rule.severity).name,
        fsid=alert.fsid,
        scope=rule.scope,
        object=alert.object,
        object_name=name_of(rule.scope, alert.object, view),
        unit=measure_of(rule).unit,
        value=alert.value,
        threshold=rule.threshold,
        condition=rule.condition,
        since=iso(alert.since),
        age=max(0.0, round((now() - alert.seen).total_seconds(), 1)),
        muted=mute is not None,
        mute=row_of(mute, rule, view if mute.fsid else None) if mute else None,
    )


RESOURCE = AlertResource()
