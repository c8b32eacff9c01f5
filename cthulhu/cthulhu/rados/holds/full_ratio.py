"""Raises the full ratio for a while. It is a hold of the user who has asked for it.

The other two ratios stay. That keeps the three in order, and keeps backfill from using up the room.
"""

from __future__ import annotations

import time
from copy import copy
from dataclasses import dataclass

from calamari_api.risks import CANNOT_CHECK, IO_BLOCKED, Risk

from ...cluster.monitor import ClusterMonitor
from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict, NotFound, listed
from ...requests.caller import Caller
from ...risk_check import require_accepted
from . import headroom
from .hold import PERSON, Hold, Holder
from .keeper import Holds, new_hold
from .settings import FullRatio


@dataclass(frozen=True)
class Raised:
    ratio: float
    before: float
    user: str
    reason: str
    since: float
    expires_at: float
    """Both are epoch seconds."""
    is_restoring: bool


def raised_in(holds: Holds, fsid: str) -> Raised | None:
    """Return the raise that has not ended yet. It never blocks."""
    hold = _hold_of(holds, fsid)
    owner = hold.owner if hold else None
    if hold is None or owner is None or hold.before is None or not hold.has_changed_value:
        return None
    return Raised(
        ratio=float(hold.setting.values[0]),
        before=float(hold.before),
        user=owner.user,
        reason=owner.reason,
        since=owner.since,
        expires_at=owner.expires_at or 0.0,
        is_restoring=not hold.holders,
    )


def next_ratio(holds: Holds, cluster: ClusterMonitor) -> str:
    """Return the value that a raise would set now. While a raise has room left, a further one only
    moves the deadline. Raises Conflict, and what `view.ask` raises."""
    view, is_raised = cluster.view, _in_effect(holds, cluster) is not None
    if not (is_raised or headroom.full_osds(view.osd_map)):
        raise Conflict("No OSD is full. The full ratio has no effect on the quota of a pool")
    fills, failsafe = headroom.read_figures(view)
    if is_raised and not headroom.is_used_up(view.osd_map, fills):
        return FullRatio.text_of(view.osd_map.full_ratio)
    return FullRatio.text_of(headroom.raised_ratio(view.osd_map, fills, failsafe))


def raise_ratio(
    holds: Holds, cluster: ClusterMonitor, seconds: int, reason: str, caller: Caller
) -> str:
    """Return the id of the request. Raises as `next_ratio`."""
    cluster.require_writable()
    present = FullRatio.text_of(cluster.view.osd_map.full_ratio)
    value = next_ratio(holds, cluster)
    with holds.lock:
        former = _hold_of(holds, cluster.fsid)
        has_changed = present != FullRatio.text_of(cluster.view.osd_map.full_ratio)
        if has_changed or (former and former.request):
            raise _being_changed()
        hold = copy(former) if former else new_hold(cluster.fsid, FullRatio(value))
        if _in_effect(holds, cluster):
            hold.setting = FullRatio(value, former=present)
        else:
            hold.setting, hold.before = FullRatio(value), present
        hold.add(Holder(PERSON, caller.user, reason, False, time.time(), time.time() + seconds))
        return holds.write_now(cluster, hold, former, value, caller)


def value_to_restore(holds: Holds, cluster: ClusterMonitor) -> str:
    """Raises NotFound unless Ceph has a ratio that Calamari has raised."""
    hold = _in_effect(holds, cluster)
    reading = hold.setting.read(cluster.view) if hold else None
    if hold is None or hold.before is None or reading is None:
        raise NotFound("Calamari has not raised the full ratio")
    return hold.setting.to_restore(hold.before, reading)


def restore_ratio(holds: Holds, cluster: ClusterMonitor, caller: Caller) -> str:
    """Return the id of the request. Raises NotFound, Conflict."""
    cluster.require_writable()
    ratio = float(value_to_restore(holds, cluster))
    require_accepted(caller.override, _risks_of_restoring(cluster.view, ratio))
    with holds.lock:
        former = _hold_of(holds, cluster.fsid)
        if former and former.request:
            raise _being_changed()
        value = value_to_restore(holds, cluster)
        assert former
        hold = copy(former)
        hold.remove(hold.holders)
        return holds.write_now(cluster, hold, former, value, caller)


def _risks_of_restoring(view: ClusterView, ratio: float) -> list[Risk]:
    if headroom.full_osds(view.osd_map):
        return []  # writes are blocked already
    try:
        fills = headroom.read_figures(view).fills
    except CalamariError as error:
        return [Risk.of(CANNOT_CHECK, error.detail, ["full_ratio"])]
    names = [f"osd.{osd}" for osd, fill in sorted(fills.items()) if fill.ratio >= ratio]
    detail = f"{listed(names, 5)} would be full at {headroom.percent(ratio)}, which blocks writes"
    return [Risk.of(IO_BLOCKED, detail, ["full_ratio"])] if names else []


def end_if_there_is_room(holds: Holds, cluster: ClusterMonitor, fills: headroom.Fills) -> None:
    """Let the ratio be restored once that no longer stops any write."""
    with holds.lock:
        hold = _in_effect(holds, cluster)
        if hold is None or hold.before is None or hold.request or not hold.holders:
            return
        before = float(hold.before)
        is_allowed = not (cluster.read_only or holds.work.pauses.of(cluster.fsid))
        if is_allowed and headroom.has_room(cluster.view.osd_map, fills, before):
            hold.remove(hold.holders)
            holds.table.save(hold)
            text = f"ends, because all OSDs are below {headroom.percent(before)} again"
            holds.writer.emit(cluster, hold, text)


def _hold_of(holds: Holds, fsid: str) -> Hold | None:
    return next((it for it in holds.table.of(fsid) if isinstance(it.setting, FullRatio)), None)


def _in_effect(holds: Holds, cluster: ClusterMonitor) -> Hold | None:
    """Return the hold, unless somebody has set another ratio, which the next pass will notice."""
    hold = _hold_of(holds, cluster.fsid)
    present = FullRatio.text_of(cluster.view.osd_map.full_ratio)
    return hold if hold and hold.has_changed_value and present in hold.setting.values else None


def _being_changed() -> Conflict:
    return Conflict("The full ratio is being changed. Try again in a few seconds")
