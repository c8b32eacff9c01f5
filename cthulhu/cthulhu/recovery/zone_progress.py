"""Up to which time an RGW zone has applied one log of another zone.

A log has shards, and the zone keeps a marker for each. Three things prove that a shard is complete
up to a time:

- its marker has reached the end that the shard had at that time;
- the entry at its marker has that time;
- the first entry after its marker has that time.

None holds while the shard retries failed buckets, because its marker has moved past those.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field

import msgspec

METADATA = "metadata"
MAX_KEPT_HEADS = 30


class Source(msgspec.Struct, frozen=True):
    id: str
    name: str
    group: str


class Shard(msgspec.Struct, frozen=True):
    id: int
    marker: str
    applied_at: float = 0.0
    """The time of the entry at the marker."""
    is_incremental: bool = True
    retries: int = 0


class Feed(msgspec.Struct, frozen=True):
    """A zone's position in the metadata log or the data log of another zone."""

    kind: str
    source: Source
    state: str
    shard_count: int
    shards: list[Shard]
    period: str = ""

    @property
    def why_incomplete(self) -> str:
        """Return why the zone has no complete copy of any time; empty if it has one."""
        sync = f"{self.kind} sync from {self.source.name}"
        if self.state == "init" or not self.shard_count:
            return f"Its {sync} has never begun"
        finished = sum(shard.is_incremental for shard in self.shards)
        if self.state != "sync" or finished < self.shard_count:
            return f"Its first {sync} has not finished"
        return ""


class Heads(msgspec.Struct, frozen=True):
    """The ends of a log's shards."""

    markers: list[str] = []
    exists: bool = True
    """Whether the log's zone is in the cluster that was asked."""
    period: str = ""
    window: int = 0
    """`rgw_data_log_window`: a change may enter the log this many seconds after it was made."""


@dataclass
class _ShardProgress:
    logged_until: float = 0.0
    """The zone has applied all that was logged before this time."""
    unreached: dict[str, float] = field(default_factory=dict)
    """The ends that the marker has not reached, with the last time at which each was seen."""
    listed_after: str | None = None
    """The marker whose next entry has been looked up."""


class Progress:
    """What the readings of one feed have proved. Times are epoch seconds."""

    def __init__(self) -> None:
        self._shards = defaultdict[int, _ShardProgress](_ShardProgress)
        self._window = 0

    def note_heads(self, heads: Heads, read_at: float) -> None:
        """Remember the ends of the log. `read_at` is a time before they were read."""
        self._window = heads.window
        for number, marker in enumerate(heads.markers):
            unreached = self._shards[number].unreached
            if marker not in unreached and len(unreached) >= MAX_KEPT_HEADS:
                unreached.popitem()  # the oldest stay, because they are reached first
            unreached[marker] = read_at

    def note_markers(self, feed: Feed) -> None:
        for shard in feed.shards:
            known = self._shards[shard.id]
            reached = [head for head in known.unreached if head <= shard.marker]
            times = [known.unreached.pop(head) for head in reached]
            if not shard.retries:
                known.logged_until = max(known.logged_until, shard.applied_at, *times)

    def note_next_entry(self, shard: Shard, logged_at: float) -> None:
        known = self._shards[shard.id]
        known.listed_after = shard.marker
        known.logged_until = max(known.logged_until, logged_at)

    def to_look_up(self, feed: Feed, before: float) -> list[Shard]:
        """Return the shards that seem older than `before` and may be newer, oldest first."""
        found = [
            shard
            for shard in self.behind(feed)
            if not shard.retries
            if self._shards[shard.id].listed_after != shard.marker
            if self._shards[shard.id].logged_until - self._window < before
        ]
        return sorted(found, key=lambda shard: self._shards[shard.id].logged_until)

    def behind(self, feed: Feed) -> list[Shard]:
        """Return the shards that are known to lack a change."""
        return [shard for shard in feed.shards if shard.retries or self._shards[shard.id].unreached]

    def complete_until(self, feed: Feed) -> float:
        """Return the time before which the zone has all changes, or 0."""
        logged_until = min(self._shards[shard.id].logged_until for shard in feed.shards)
        return max(logged_until - self._window, 0.0)
