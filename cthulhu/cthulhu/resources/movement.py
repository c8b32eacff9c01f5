"""Paced movements of data."""

from __future__ import annotations

from calamari_api.inputs import Input
from calamari_api.resources.movement import MovementCreate, MovementRow, MovementUpdate
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource
from cthulhu.resources.shared.ctl_commands import CtlResource


class MovementResource(ListedResource, CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[MovementRow]:
        return [manager.movements.row(record) for record in manager.movements.all(fsid or "")]

    def create(
        self, manager: Manager, fsid: str | None, given: MovementCreate, caller: Caller
    ) -> Result:
        return Result(
            201, manager.movements.row(manager.movements.start(fsid or "", given, caller))
        )

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        change: MovementUpdate,
        caller: Caller,
    ) -> Result:
        record = manager.movements.get(fsid or "", identifier)
        manager.movements.update(record, change)
        return Result(200, manager.movements.row(record))

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: Input,
        caller: Caller,
    ) -> Result:
        record = manager.movements.get(fsid or "", identifier)
        if command == "cancel":
            manager.movements.cancel(record, caller)
        elif command == "pause":
            manager.movements.pause(record)
        else:
            manager.movements.resume(record, caller.override)
        return Result(200, manager.movements.row(record))


RESOURCE = MovementResource()
