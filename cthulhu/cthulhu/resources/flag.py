"""Flags of OSDs, of a cluster or of its parts: who set them, why, and until when."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Annotated, Any

import msgspec

from cthulhu.clock import iso, now
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Invalid, MethodNotAllowed, NotFound
from cthulhu.flags.places import Place, place_for, places_of
from cthulhu.formats import Time, one_of
from cthulhu.manager import Manager
from cthulhu.persistence.flags import FlagHold
from cthulhu.persistence.listing import moment
from cthulhu.requests.detail import command_lines
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.wire import RequestAccepted

LONGEST = 10 * 365 * 86400


class FlagRow(msgspec.Struct):
    """A flag that is set, or about to be."""

    id: str
    """noout, noout.host.node1, noup.osd.3"""
    flag: str
    scope: Annotated[str, one_of("cluster", "host", "bucket", "class", "osd")]
    """What it is of: the whole cluster, a host or another CRUSH bucket, a class, an OSD"""
    target: str | None
    """Name of the bucket or class, id of the OSD"""
    set_by: str | None
    """null: not set through Calamari"""
    reason: str | None
    expires_at: Time | None
    """Calamari unsets it then"""
    since: Time | None
    state: Annotated[str, one_of("set", "setting", "unsetting")]
    """set, setting (the request is on its way) or unsetting."""


class FlagResource(ServiceResource):
    """The rows are those of the OSD map, with what the FlagKeeper knows about them."""

    name = "flag"
    maps = (SyncType.OSD_MAP,)

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[FlagRow]:
        view, fsid = _view(manager, fsid)
        holds = manager.flags.holds(fsid)
        places = list(places_of(view.osd_map, manager.config.crush_host_type))
        waiting = [p for p, hold in holds.items() if p not in places and _waits(manager, hold)]
        return [_row(place, holds.get(place), place in places) for place in [*places, *waiting]]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> FlagRow:
        for row in self.list(manager, fsid, {}):
            if row.id == identifier:
                return row
        raise NotFound.of(self.name, identifier)

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        """Set a flag. One that is set is taken over, with the reason and the time given."""
        view, fsid = _view(manager, fsid)
        known = manager.requests.known(caller)
        if known is not None:
            return Result(202, RequestAccepted(known))
        place = _place(manager, view, attributes)
        reason = str(attributes.get("reason") or "")
        expires_at = _expiry(attributes)
        hold = manager.flags.hold(fsid, place)
        if (
            hold is not None
            and hold.unset_request is None
            and (hold.reason, hold.expires_at) == (reason, expires_at)
            and place.is_set(view.osd_map)
        ):
            return Result(304)
        view.asker.minion()
        identifier = manager.flags.set(fsid, place, reason, expires_at, caller)
        return Result(202, RequestAccepted(identifier))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        view, fsid = _view(manager, fsid)
        known = manager.requests.known(caller)
        if known is not None:
            return Result(202, RequestAccepted(known))
        row = self.get(manager, fsid, identifier)
        view.asker.minion()
        return Result(202, RequestAccepted(manager.flags.unset(fsid, Place.of_id(row.id), caller)))

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        attributes: dict[str, Any],
    ) -> Sequence[str]:
        view, _ = _view(manager, fsid)
        wanted = method == "POST"
        place = _place(manager, view, attributes) if wanted else Place.of_id(rest[0])
        return command_lines(place.plan(wanted, view.name))


def _place(manager: Manager, view: ClusterView, attributes: dict[str, Any]) -> Place:
    """Where the flag is to be set. Raises Invalid."""
    scope = str(attributes.get("scope", "cluster"))
    target = str(attributes.get("target") or "")
    if scope == "host":
        target = _host_name(manager, target)
    host_type = manager.config.crush_host_type
    return place_for(str(attributes.get("flag", "")), scope, target, view.osd_map, host_type)


def _view(manager: Manager, fsid: str | None) -> tuple[ClusterView, str]:
    if fsid is None:
        raise MethodNotAllowed("Flags are those of one cluster")
    return manager.cluster(fsid).view, fsid


def _waits(manager: Manager, hold: FlagHold) -> bool:
    return hold.unset_request is None and manager.flags.is_pending(hold)


def _row(place: Place, hold: FlagHold | None, there: bool) -> FlagRow:
    state = "set" if there else "setting"
    if hold is not None and hold.unset_request is not None:
        state = "unsetting"
    return FlagRow(
        id=place.id,
        flag=place.flag,
        scope=place.scope,
        target=place.target or None,
        set_by=hold.set_by if hold else None,
        reason=(hold.reason or None) if hold else None,
        expires_at=iso(hold.expires_at) if hold else None,
        since=iso(hold.since) if hold else None,
        state=state,
    )


def _host_name(manager: Manager, target: str) -> str:
    """A host's bucket has its short name; the FQDN of a server will do, too."""
    return next((s.hostname for s in manager.servers.servers() if s.fqdn == target), target)


def _expiry(attributes: dict[str, Any]) -> datetime | None:
    """Out of `expires_in` (seconds) or `expires_at` (ISO 8601). Raises Invalid."""
    seconds, when = attributes.get("expires_in"), attributes.get("expires_at")
    if seconds is not None and when is not None:
        raise Invalid("Either expires_in or expires_at, not both", field="expires_in")
    if seconds is not None:
        if (
            isinstance(seconds, bool)
            or not isinstance(seconds, int | float)
            or not (1 <= seconds <= LONGEST)
        ):
            raise Invalid(f"Must be a number of seconds from 1 to {LONGEST}", field="expires_in")
        return now() + timedelta(seconds=seconds)
    if when is None:
        return None
    try:
        end = moment(str(when))
    except (ValueError, OverflowError):
        raise Invalid("Must be a time in ISO 8601", field="expires_at") from None
    if not now() < end <= now() + timedelta(seconds=LONGEST):
        raise Invalid("Must lie in the future, ten years at most", field="expires_at")
    return end


RESOURCE = FlagResource()
