"""Notification targets and their delivery status."""

from __future__ import annotations

from typing import Any

from calamari_api.resources import notification_target as api
from cthulhu.base.clock import iso
from cthulhu.errors import MethodNotAllowed
from cthulhu.events.event import Severity
from cthulhu.manager import Manager
from cthulhu.monitoring.notifications.kinds import HEARTBEAT, SECRET_CHANGES, sends_reports
from cthulhu.persistence.notifications import Target
from cthulhu.resource import Caller, Query, Result, ServiceResource


class NotificationTargetResource(ServiceResource):
    def list(
        self, manager: Manager, fsid: str | None, query: Query
    ) -> list[api.NotificationTargetRow]:
        return [_row(manager, target) for target in manager.notifier.targets()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> api.NotificationTargetRow:
        return _row(manager, manager.notifier.get(identifier))

    def unshown(self, manager: Manager, identifier: str) -> Any:
        return manager.notifier.get(identifier).settings.get(SECRET_CHANGES)

    def create(
        self, manager: Manager, fsid: str | None, new: api.NotificationTargetCreate, caller: Caller
    ) -> Result:
        return Result(201, _row(manager, manager.notifier.create(new)))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        change: api.NotificationTargetUpdate,
        caller: Caller,
    ) -> Result:
        return Result(200, _row(manager, manager.notifier.update(identifier, change)))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.notifier.delete(identifier)
        return Result(204)

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: None,
        caller: Caller,
    ) -> Result:
        """`test`: send a message now. Raises NotDelivered."""
        if command != "test":
            raise MethodNotAllowed(f"{command} is not possible on {self.name}")
        return Result(200, _row(manager, manager.notifier.test(identifier)))


def _row(manager: Manager, target: Target) -> api.NotificationTargetRow:
    settings = target.settings
    report_error = manager.report_mailer.errors.get(target.id) if sends_reports(target) else None
    return api.NotificationTargetRow(
        id=target.id,
        name=target.name,
        kind=target.kind,
        enabled=target.enabled,
        severity=Severity(target.severity).name,
        lasting=target.lasting,
        clusters=target.clusters,
        labels=target.labels,
        host=settings.get("host"),
        port=settings.get("port"),
        security=settings.get("security"),
        username=settings.get("username") or ("" if target.kind == "email" else None),
        sender=settings.get("sender"),
        recipients=settings.get("recipients", []),
        address=settings.get("address"),
        format=settings.get("format", "json") if target.kind == "webhook" else None,
        calamari_url=settings.get("calamari_url") or None,
        has_secret=bool(target.secrets.keys() - {"webhook_url"}),
        last_sent=iso(target.last_sent),
        failing_since=iso(target.failing_since),
        error=target.error or report_error or None,
        next_attempt=iso(target.next_attempt),
        sends=None if target.kind == HEARTBEAT else settings.get("sends", "events"),
        skip_expected=settings.get("skip_expected", False),
        ca_certificate=settings.get("ca_certificate") or None,
        monthly_report=settings.get("monthly_report", False),
    )


RESOURCE = NotificationTargetResource()
