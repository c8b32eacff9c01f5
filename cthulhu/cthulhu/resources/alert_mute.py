"""Mutes of alerts and alert rules."""

from __future__ import annotations

from calamari_api.resources.alert_mute import AlertMuteCreate, AlertMuteRow
from cthulhu.manager import Manager
from cthulhu.monitoring.alerts.mutes import row_of
from cthulhu.persistence.alerts import Mute
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource


class AlertMuteResource(ListedResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[AlertMuteRow]:
        """The newest first."""
        # While a rule is being deleted, its mutes outlast it for a moment.
        rules = {rule.id for rule in manager.alerts.rules()}
        mutes = manager.alerts.mutes.listed()
        return [_row(manager, mute) for mute in mutes if mute.rule in rules]

    def create(
        self, manager: Manager, fsid: str | None, new: AlertMuteCreate, caller: Caller
    ) -> Result:
        """Replaces an existing mute. Raises Invalid."""
        mute = manager.alerts.mute(new.id, new.ttl, new.reason, caller.user)
        return Result(201, _row(manager, mute))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.alerts.mutes.unmute(identifier)
        return Result(204)


def _row(manager: Manager, mute: Mute) -> AlertMuteRow:
    views = {cluster.fsid: cluster.view for cluster in manager.clusters()}
    return row_of(mute, manager.alerts.rule(str(mute.rule)), views.get(mute.fsid))


RESOURCE = AlertMuteResource()
