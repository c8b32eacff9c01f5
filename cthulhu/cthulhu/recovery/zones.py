"""The age of RGW zones: their markers in the secondary cluster, against the logs in the primary."""

from __future__ import annotations

import time
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import msgspec

from calamari_api.resources.recovery_plan import WatchedCopy
from calamari_api.verdict import Verdict

from ..cluster.view import ClusterView
from ..errors import CalamariError, listed
from . import ages
from .plan import RecoveryPlan
from .zone_progress import METADATA, Feed, Heads, Progress

MAX_LOOKUPS = 8
"""For each log and reading. Each starts a `radosgw-admin`."""
NO_GATEWAY = "No gateway of the zone is running"


class _Status(msgspec.Struct):
    exists: bool = True
    feeds: list[Feed] = []
    realm_id: str = ""
    gateways: int | None = None
    has_policy: bool = False
    """Whether the zone group has a sync policy."""
    excluded: list[str] = []
    """The buckets whose sync is disabled, or that have a sync policy."""
    why_no_buckets: str = ""

    @property
    def why_incomplete(self) -> str:
        """Return why the zone may lack objects although it has applied all logs; empty if it cannot."""
        if self.excluded:
            buckets = listed(self.excluded, 5)
            return f"It may lack the objects of {buckets}, whose sync is disabled or has a policy"
        if self.has_policy:
            return "It may lack buckets, because its zone group has a sync policy"
        if self.why_no_buckets:
            return f"It is not known whether all buckets are synced: {self.why_no_buckets}"
        return ""


class _Memory:
    """A secondary cluster's part of `ClusterView.state`. After a restart it fills again."""

    def __init__(self) -> None:
        self.progress = defaultdict[tuple[object, ...], Progress](Progress)


@dataclass(frozen=True)
class Lag:
    """The result for one log."""

    complete_until: float = 0.0
    incomplete: str = ""
    """Why the zone has no complete copy of any time."""
    behind: str = ""
    """What the zone is known to lack."""
    is_stuck: bool = False
    """It lacks something that the next poll of the log does not bring."""
    error: str = ""
    """Why the log could not be read."""


def read(plan: RecoveryPlan, primary: ClusterView, secondary: ClusterView) -> list[WatchedCopy]:
    """Return the rows of the plan's zones, and note the late ones in `plan.late_zones`."""
    rows = [ages.row(zone, *_read_zone(plan, primary, secondary, zone)) for zone in plan.zones]
    plan.late_zones = [row.name for row in rows if _is_late(row, plan.late_zones)]
    return rows


def _is_late(row: WatchedCopy, late_before: Sequence[str]) -> bool:
    if row.verdict.is_unknown:
        return row.name in late_before
    return row.copy_time is not None and not row.verdict.is_ok


def judge(
    lags: Sequence[Lag], last: float, target_age: int, now: float, hint: str = ""
) -> tuple[float, Verdict]:
    """Return the time up to which a zone has everything, or 0, and the verdict.

    `last` is the time that earlier readings have proved. `hint` is added to a warning.
    """
    if incomplete := [lag.incomplete for lag in lags if lag.incomplete]:
        return 0.0, ages.warning(*incomplete, hint)
    copy_time = min(max(last, min(lag.complete_until for lag in lags)), now)
    error = next((lag.error for lag in lags if lag.error), "")
    late = [lag for lag in lags if lag.behind and now - max(last, lag.complete_until) > target_age]
    behind = [lag.behind for lag in late]
    if late and copy_time:
        return copy_time, ages.warning(
            ages.too_old(now - copy_time, target_age), *behind, hint, error
        )
    if late and (hint or any(lag.is_stuck for lag in late)):
        return 0.0, ages.warning(*behind, hint, error)
    if error:
        return copy_time, Verdict.unknown(error)
    if now - copy_time > target_age:
        why = behind[0] if behind else "Its newest changes may not have been logged yet"
        return copy_time, Verdict.unknown(f"The age of its copy is not known. {why}")
    return copy_time, Verdict.ok(hint)


def lag_of(feed: Feed, progress: Progress, error: str = "") -> Lag:
    """Sum up what is known of one log."""
    behind = progress.behind(feed)
    retrying = [shard for shard in behind if shard.retries]
    sync = f"Its {feed.kind} sync from {feed.source.name}"
    text = ""
    if retrying:
        text = f"{sync} retries failed changes on {len(retrying)} of {feed.shard_count} shards"
    elif behind:
        text = f"{sync} is behind on {len(behind)} of {feed.shard_count} shards"
    # Without the log, its window is not known, nor whether it is in the primary cluster at all
    complete_until = 0.0 if error else progress.complete_until(feed)
    return Lag(complete_until, behind=text, is_stuck=bool(retrying), error=error)


def _read_zone(
    plan: RecoveryPlan, primary: ClusterView, secondary: ClusterView, zone: str
) -> tuple[float, Verdict]:
    last = ages.last_copy_time(plan.zone_copies, zone)
    try:
        status = ages.ask(secondary, _Status, "calamari s3 sync status", zone=zone)
    except CalamariError as error:
        return last, Verdict.unknown(ages.cannot_read(secondary, error.detail))
    if not status.exists:
        return 0.0, Verdict.warning(f"{secondary.name} has no such zone")
    memory = secondary.state(_Memory).progress
    lags = []
    for feed in status.feeds:
        key = plan.id, zone, feed.kind, feed.source.id, feed.period
        if feed.why_incomplete:  # `sync init` begins again
            memory.pop(key, None)
        lag = _read_log(primary, status.realm_id, feed, memory[key], plan.target_age)
        if lag:
            lags.append((feed, lag))
    if all(feed.kind == METADATA for feed, _ in lags):
        return 0.0, Verdict.warning(f"It syncs data from no zone of {primary.name}")
    hint = NO_GATEWAY if status.gateways == 0 else ""
    now = time.time()
    copy_time, verdict = judge([lag for _, lag in lags], last, plan.target_age, now, hint)
    if verdict.is_unknown and copy_time and _is_still_late(plan, zone, status.feeds, now):
        verdict = ages.warning(ages.too_old(now - copy_time, plan.target_age), hint, verdict.reason)
    if verdict.is_ok and status.why_incomplete:
        plan.late_zones = [name for name in plan.late_zones if name != zone]
        verdict = Verdict.unknown(status.why_incomplete)
    return copy_time, verdict


def _is_still_late(plan: RecoveryPlan, zone: str, feeds: Sequence[Feed], now: float) -> bool:
    """Return whether the zone was late, and has applied no recent change.

    This keeps the warning when the server restarts while the primary cluster is lost.
    """
    applied = [shard.applied_at for feed in feeds for shard in feed.shards]
    newest = max([ages.last_copy_time(plan.zone_copies, zone), *applied])
    return zone in plan.late_zones and now - newest > plan.target_age


def _read_log(
    primary: ClusterView, realm_id: str, feed: Feed, progress: Progress, target_age: int
) -> Lag | None:
    """Compare a feed with its log. Return None if the log is not in the primary cluster."""
    log: dict[str, Any] = {
        "realm_id": realm_id,
        "kind": feed.kind,
        "source": msgspec.to_builtins(feed.source),
        "shards": 0 if feed.why_incomplete else feed.shard_count,
    }
    began = time.time()
    try:
        heads = ages.ask(primary, Heads, "calamari s3 sync heads", **log)
    except CalamariError as error:
        if feed.why_incomplete:
            return Lag(incomplete=feed.why_incomplete)
        progress.note_markers(feed)
        return lag_of(feed, progress, ages.cannot_read(primary, error.detail))
    if not heads.exists:
        return None
    if feed.why_incomplete:
        return Lag(incomplete=feed.why_incomplete)
    if heads.period != feed.period:  # each period has a log of its own
        return Lag(behind="Its metadata sync is in another period than the master", is_stuck=True)
    progress.note_heads(heads, began)
    progress.note_markers(feed)
    if shards := progress.to_look_up(feed, began - target_age / 2)[:MAX_LOOKUPS]:
        after = [[shard.id, shard.marker] for shard in shards]
        try:
            times = ages.ask(primary, list[float], "calamari s3 sync pending", after=after, **log)
        except CalamariError as error:
            return lag_of(feed, progress, ages.cannot_read(primary, error.detail))
        for shard, logged_at in zip(shards, times, strict=True):
            progress.note_next_entry(shard, logged_at)
    return lag_of(feed, progress)
