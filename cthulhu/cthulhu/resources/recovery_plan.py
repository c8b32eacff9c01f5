"""Recovery plans."""

from __future__ import annotations

from typing import Any

from calamari_api.inputs import Input
from calamari_api.resources import recovery_plan as api
from cthulhu.manager import Manager
from cthulhu.recovery import rows
from cthulhu.resource import Caller, Query, Result, ServiceResource


class RecoveryPlanResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[api.RecoveryPlanRow]:
        return [rows.row_of(loop) for loop in manager.recovery.all()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> api.RecoveryPlanRow:
        return rows.row_of(manager.recovery.get(identifier))

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> Any:
        loop = manager.recovery.get(identifier)
        if name == "images":
            if loop.readiness is None:
                loop.judge(loop.read())
            return rows.images_of(loop)
        if name == "operations":
            return [operation.row() for operation in loop.stored_operations()]
        return super().detail(manager, fsid, identifier, name, query)

    def create(
        self, manager: Manager, fsid: str | None, given: api.RecoveryPlanCreate, caller: Caller
    ) -> Result:
        return Result(201, rows.row_of(manager.recovery.create(given, caller)))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        given: api.RecoveryPlanUpdate,
        caller: Caller,
    ) -> Result:
        loop = manager.recovery.get(identifier)
        manager.recovery.update(loop, given, caller)
        return Result(200, rows.row_of(loop))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        manager.recovery.delete(manager.recovery.get(identifier), caller)
        return Result(204)

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: Input | None,
        caller: Caller,
    ) -> Result:
        keeper = manager.recovery
        loop = keeper.get(identifier)
        match command, arguments:
            case "check", _:
                keeper.check(loop)
                return Result(200, rows.row_of(loop))
            case _, api.RecoveryPreview(kind=kind, to=to, images=images):
                return Result(200, keeper.preview(loop, api.Kind(kind), to, images).row())
            case "set_up", _:
                return Result(201, keeper.set_up(loop, caller).row())
            case _, api.RecoveryDrill():
                return Result(201, keeper.drill(loop, arguments, caller).row())
            case _, api.RecoveryMove():
                return Result(201, keeper.move(loop, api.Kind(command), arguments, caller).row())
            case "resume", _:
                return Result(200, keeper.resume(loop, caller).row())
            case "cancel", _:
                return Result(200, keeper.cancel(loop, caller).row())
        return super().apply(manager, fsid, identifier, command, arguments, caller)


RESOURCE = RecoveryPlanResource()
