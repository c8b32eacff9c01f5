"""Builds the requests that set and restore held settings."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from calamari_agent.protocol.movement import TOGETHER

from ...cluster.sync_objects import SyncType
from ...errors import listed
from ...requests.plan import Plan
from .backfill_limit import BackfillLimit, steps_of
from .hold import Hold
from .raising import RatioRaising
from .settings import SET, Flag, FullRatio

Write = tuple[Hold, str]
"""A hold with the value to send."""


def batches(writes: Sequence[Write]) -> Iterator[list[Write]]:
    """Group the writes by request. The monitors need a second for each change that comes alone."""
    groups: dict[object, list[Write]] = {}
    for hold, value in writes:
        source = hold.setting.source
        if source is SyncType.OSD_MAP or isinstance(hold.setting, BackfillLimit):
            key = source, bool(hold.holders), hold.owner.work if hold.owner else ""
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
    if isinstance(setting, BackfillLimit):
        return _plan_of_limits(batch, cluster)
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


def _plan_of_limits(batch: Sequence[Write], cluster: str) -> Plan:
    writes = [(hold.setting, it) for hold, it in batch if isinstance(hold.setting, BackfillLimit)]
    verb, names = "Lifting", [f"osd.{limit.osd}" for limit, _ in writes]
    if batch[0][0].holders:
        verb, names = "Setting", [f"osd.{limit.osd} ({limit.percent} %)" for limit, _ in writes]
    return Plan(
        kind="rados",
        headline=f"{verb} the limit on the backfills of {listed(names, 3)} in {cluster}",
        commands=[(TOGETHER, {"commands": step, "osds": {}}) for step in steps_of(writes)],
        about=["work"],
        is_routine=True,
    )
