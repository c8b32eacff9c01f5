"""Reservations of hosts for maintenance."""

from __future__ import annotations

from calamari_api.inputs import Input
from calamari_api.resources.host_reservation import (
    HostExtension,
    HostRelease,
    HostReservationCreate,
    HostReservationRow,
)
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource
from cthulhu.resources.shared.ctl_commands import CtlResource


class HostReservationResource(ListedResource, CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[HostReservationRow]:
        stored = manager.maintenance.reservations.as_stored(manager.cluster(fsid or "").fsid)
        return [manager.maintenance.row(reservation) for reservation in stored]

    def create(
        self, manager: Manager, fsid: str | None, given: HostReservationCreate, caller: Caller
    ) -> Result:
        reservation = manager.maintenance.reserve(fsid or "", given, caller)
        return Result(201, manager.maintenance.row(reservation))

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
        reservation = keeper.reservations.get(fsid or "", identifier)
        if isinstance(arguments, HostRelease):
            keeper.release(reservation, arguments.finished)
        elif isinstance(arguments, HostExtension):
            keeper.extend(reservation, arguments.expires_in)
        elif command == "check":
            keeper.check(reservation)
        elif command == "cancel":
            keeper.cancel(reservation, caller)
        return Result(200, self.get(manager, fsid, identifier))


RESOURCE = HostReservationResource()
