"""Builds the requests that set and restore held settings."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from calamari_agent.protocol.movement import TOGETHER

from ...cluster.sync_objects import SyncType
from ...errors import listed
from ...requests.plan import Plan
from .hold import Hold
from .raising import RatioRaising
from .settings import SET, Flag, FullRatio

Write = tuple[Hold, str]
"""A hold with the value to send."""


def batches(writes: Sequence[Write]) -> Iterator[list[Write]]:
    """Group the writes by request. The monitors need a second for each change that comes alone."""
    groups: dict[object, list[Write]] = {}
    for hold, value in writes:
        if hold.setting.source is SyncType.OSD_MAP:
            key = bool(hold.holders), hold.owner.work if hold.owner else ""
            groups.setdefault(key, []).append((hold, value))
        else:
            yield [(hold, value)]
    yield from groups.values()


def plan_of(batch: Sequence[Write], cluster: str) -> Plan:
    hold, value = batch[0]
    setting = hold.setting
    if len(batch) == 1 and isinstance(setting, Flag):
        reason = hold.owner.reason if hold.owner and hold.holders else ""
        return setting.scoped.plan(value == SET, cluster, reason)
    commands = [hold.setting.command(hold.name, value) for hold, value in batch]
    what = listed([str(hold.claim) for hold, _ in batch], 3)
    if len(batch) > 1:
        commands = [(TOGETHER, {"commands": commands, "osds": {}})]
    elif value:
        what += f" to {value}"
    is_raise = isinstance(setting, FullRatio) and hold.holders
    return Plan(
        kind=RatioRaising.name if is_raise else str(setting.source or "rados"),
        headline=f"{'Setting' if hold.holders else 'Restoring'} {what} in {cluster}",
        commands=commands,
        about=["work"],
    )
