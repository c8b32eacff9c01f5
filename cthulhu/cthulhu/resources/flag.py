"""OSD flags: who set them, why, and until when."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from calamari_api.inputs import TEN_YEARS
from calamari_api.resources.flag import FlagCreate, FlagRow
from cthulhu.base.clock import from_epoch, iso, now
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Invalid, MethodNotAllowed
from cthulhu.manager import Manager
from cthulhu.rados.flags.scopes import ScopedFlag, flags_in, validated_flag
from cthulhu.rados.holds.hold import PERSON, Hold
from cthulhu.requests.detail import command_lines
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource


class FlagResource(ListedResource):
    """The flags in the OSD map, with their holds."""

    maps = (SyncType.OSD_MAP,)

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[FlagRow]:
        view, fsid = _view(manager, fsid)
        holds = manager.holds.flags(fsid)
        in_map = list(flags_in(view.osd_map, manager.config.crush_host_type))
        waiting = [flag for flag, hold in holds.items() if flag not in in_map and _is_coming(hold)]
        return [_row(scoped, holds.get(scoped), scoped in in_map) for scoped in [*in_map, *waiting]]

    def create(
        self, manager: Manager, fsid: str | None, body: FlagCreate, caller: Caller
    ) -> Result:
        """Set a flag, or replace the reason and expiry of one that is set."""
        view, fsid = _view(manager, fsid)
        scoped = _requested(manager, view, body)
        expires_at = _expiry(body)
        hold = manager.holds.flags(fsid).get(scoped)
        person = hold.holder(PERSON) if hold else None
        wanted = body.reason, expires_at.timestamp() if expires_at else None
        if person and (person.reason, person.expires_at) == wanted and scoped.is_set(view.osd_map):
            return Result(304)
        view.asker.minion()
        with manager.guard.admitting(view, scoped.plan(True, view.name), body.override):
            request = manager.holds.set_flag(fsid, scoped, body.reason, expires_at, caller)
        return Result.accepted(request)

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        view, fsid = _view(manager, fsid)
        row = self.get(manager, fsid, identifier)
        view.asker.minion()
        return Result.accepted(manager.holds.unset_flag(fsid, ScopedFlag.of_id(row.id), caller))

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        body: object,
    ) -> Sequence[str]:
        view, _ = _view(manager, fsid)
        if isinstance(body, FlagCreate):
            return command_lines(_requested(manager, view, body).plan(True, view.name))
        return command_lines(ScopedFlag.of_id(rest[0]).plan(False, view.name))


def _requested(manager: Manager, view: ClusterView, body: FlagCreate) -> ScopedFlag:
    """Raises Invalid."""
    target = body.target or ""
    if body.scope == "host":
        target = _host_name(manager, target)
    host_type = manager.config.crush_host_type
    return validated_flag(body.flag, body.scope, target, view.osd_map, host_type)


def _view(manager: Manager, fsid: str | None) -> tuple[ClusterView, str]:
    if fsid is None:
        raise MethodNotAllowed("Flags exist only below a cluster")
    return manager.cluster(fsid).view, fsid


def _is_coming(hold: Hold) -> bool:
    return bool(hold.request) and not hold.is_restoring


def _row(scoped: ScopedFlag, hold: Hold | None, in_map: bool) -> FlagRow:
    state = "set" if in_map else "setting"
    if hold and hold.request and hold.is_restoring:
        state = "unsetting"
    # Work may hold a flag that was set outside Calamari
    owner = hold.owner if hold and hold.has_changed_value else None
    return FlagRow(
        id=scoped.id,
        flag=scoped.flag,
        scope=scoped.scope,
        target=scoped.target or None,
        set_by=owner.user if owner else None,
        reason=(owner.reason or None) if owner else None,
        expires_at=iso(from_epoch(owner.expires_at)) if owner and owner.expires_at else None,
        since=iso(from_epoch(owner.since)) if owner else None,
        state=state,
    )


def _host_name(manager: Manager, target: str) -> str:
    """A host's bucket has its short name; a server's FQDN is accepted too."""
    return next((s.hostname for s in manager.servers.servers() if s.fqdn == target), target)


def _expiry(body: FlagCreate) -> datetime | None:
    """Raises Invalid."""
    if body.expires_in:
        return now() + timedelta(seconds=body.expires_in)
    end = datetime.fromisoformat(body.expires_at) if body.expires_at else None
    if end and not now() < end <= now() + timedelta(seconds=TEN_YEARS):
        raise Invalid("Must be in the future, and at most ten years from now", field="expires_at")
    return end


RESOURCE = FlagResource()
