"""OSD flags: who set them, why, and until when."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from calamari_api.inputs import TEN_YEARS
from calamari_api.resources.flag import FlagCreate, FlagRow
from cthulhu.base.clock import iso, now
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Invalid, MethodNotAllowed
from cthulhu.manager import Manager
from cthulhu.persistence.flags import FlagHold
from cthulhu.rados.flags.scopes import ScopedFlag, flags_in, validated_flag
from cthulhu.requests.detail import command_lines
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.bases import ListedResource


class FlagResource(ListedResource):
    """The flags in the OSD map, with FlagKeeper's records of them."""

    maps = (SyncType.OSD_MAP,)

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[FlagRow]:
        view, fsid = _view(manager, fsid)
        holds = manager.flags.holds(fsid)
        in_map = list(flags_in(view.osd_map, manager.config.crush_host_type))
        waiting = [p for p, hold in holds.items() if p not in in_map and _is_pending(manager, hold)]
        return [_row(scoped, holds.get(scoped), scoped in in_map) for scoped in [*in_map, *waiting]]

    def create(
        self, manager: Manager, fsid: str | None, body: FlagCreate, caller: Caller
    ) -> Result:
        """Set a flag, or replace the reason and expiry of one that is set."""
        view, fsid = _view(manager, fsid)
        scoped = _requested(manager, view, body)
        reason, expires_at = body.reason, _expiry(body)
        hold = manager.flags.hold(fsid, scoped)
        if (
            hold is not None
            and hold.unset_request is None
            and (hold.reason, hold.expires_at) == (reason, expires_at)
            and scoped.is_set(view.osd_map)
        ):
            return Result(304)
        view.asker.minion()
        return Result.accepted(manager.flags.set(fsid, scoped, reason, expires_at, caller))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        view, fsid = _view(manager, fsid)
        row = self.get(manager, fsid, identifier)
        view.asker.minion()
        return Result.accepted(manager.flags.unset(fsid, ScopedFlag.of_id(row.id), caller))

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        body: FlagCreate | None,
    ) -> Sequence[str]:
        view, _ = _view(manager, fsid)
        scoped = _requested(manager, view, body) if body else ScopedFlag.of_id(rest[0])
        return command_lines(scoped.plan(body is not None, view.name))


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


def _is_pending(manager: Manager, hold: FlagHold) -> bool:
    return hold.unset_request is None and manager.flags.is_pending(hold)


def _row(scoped: ScopedFlag, hold: FlagHold | None, in_map: bool) -> FlagRow:
    state = "set" if in_map else "setting"
    if hold is not None and hold.unset_request is not None:
        state = "unsetting"
    return FlagRow(
        id=scoped.id,
        flag=scoped.flag,
        scope=scoped.scope,
        target=scoped.target or None,
        set_by=hold.set_by if hold else None,
        reason=(hold.reason or None) if hold else None,
        expires_at=iso(hold.expires_at) if hold else None,
        since=iso(hold.since) if hold else None,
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
