"""Rolling reboots of managed hosts."""

from __future__ import annotations

from calamari_api.inputs import Input
from calamari_api.resources.rolling_reboot import RollingRebootCreate, RollingRebootRow
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource
from cthulhu.resources.shared.ctl_commands import CtlResource


class RollingRebootResource(ListedResource, CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[RollingRebootRow]:
        stored = manager.maintenance.series.as_stored(manager.cluster(fsid or "").fsid)
        return [each.row() for each in stored]

    def create(
        self, manager: Manager, fsid: str | None, given: RollingRebootCreate, caller: Caller
    ) -> Result:
        return Result(201, manager.maintenance.start(fsid or "", given, caller).row())

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: Input,
        caller: Caller,
    ) -> Result:
        keeper = manager.maintenance
        series = keeper.series.get(fsid or "", identifier)
        if command == "cancel":
            keeper.cancel(series, caller)
        elif command == "pause":
            keeper.pause(series)
        else:
            keeper.resume(series)
        return Result(200, series.row())


RESOURCE = RollingRebootResource()
