"""Words what the full pools hold: what has grown, and what can be freed. These functions are pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from calamari_api.breakdown import BreakdownRow, LargeObject
from calamari_api.resources.breakdown import ClusterBreakdown
from calamari_api.scopes import Scope

from ..cluster.confirmation import rounded_size
from ..cluster.osd_map import Pool
from ..incidents.evidence import Growth
from ..unclean.words import duration

MIB = 1 << 20
MOST_NAMED = 3
_NOT_LIVE = {
    "garbage": "S3 garbage",
    "uploads": "unfinished uploads",
    "trash": "the RBD trash",
    "old_versions": "old S3 versions",
    "snapshots": "snapshots",
}
"""The safest comes first."""
_LIVE = {"rbd": "RBD images", "cephfs": "CephFS files", "s3": "S3 buckets"}
_SERVICES = {"rbd": "RBD", "cephfs": "CephFS", "s3": "S3"}
_SCOPES = {"rbd": Scope.RBD, "cephfs": Scope.CEPHFS, "s3": Scope.S3}
_WRITTEN_BY_GATEWAY = "garbage", "old_versions"
"""To free these, the gateway first writes to its own pools. Uploads and whole buckets can go without."""


@dataclass(frozen=True)
class _Part:
    """The rows of one kind in all full pools."""

    kind: str
    rows: Sequence[BreakdownRow]

    @property
    def bytes(self) -> int:
        return sum(row.bytes for row in self.rows)

    @property
    def text(self) -> str:
        accuracies = {row.accuracy for row in self.rows} - {"exact"}
        bound = accuracies.pop() if len(accuracies) == 1 else "estimate" if accuracies else "exact"
        words = {"exact": "", "at_most": "at most ", "at_least": "at least "}.get(bound, "about ")
        return f"{(_NOT_LIVE | _LIVE)[self.kind]} ({words}{rounded_size(self.bytes)})"


class Contents:
    """Of some pools. `are_writes_blocked`: the gateway cannot write to its own pools either.
    `are_deletions_blocked`: it is too old to delete while a pool is full."""

    def __init__(
        self,
        breakdown: ClusterBreakdown,
        pools: Sequence[Pool],
        are_writes_blocked: bool,
        are_deletions_blocked: bool,
    ) -> None:
        ids = {pool.id for pool in pools}
        own = [pool for pool in breakdown.pools if pool.id in ids]
        self.stored_bytes = sum(pool.stored_bytes for pool in own)
        rows = [row for pool in own for row in pool.breakdown]
        self._unexplained = sum(row.bytes for row in rows if row.kind == "unexplained")

        def parts(kinds: Mapping[str, str]) -> list[_Part]:
            found = (_Part(kind, [row for row in rows if row.kind == kind]) for kind in kinds)
            return [part for part in found if part.bytes >= MIB]

        blocked = {*_WRITTEN_BY_GATEWAY} if are_writes_blocked else set[str]()
        # Without a list of the buckets, Calamari may first have to create its S3 user
        has_buckets = any(it.resource == "bucket" for row in rows for it in row.largest)
        if are_deletions_blocked or (blocked and not has_buckets):
            blocked = {*_WRITTEN_BY_GATEWAY, "uploads", "s3"}
        live = sorted(parts(_LIVE), key=lambda part: -part.bytes)
        possible = [part for part in parts(_NOT_LIVE) if part.kind not in blocked]
        self._now = [part for part in possible if part.kind != "old_versions"]
        self._by_rule = [part for part in possible if part.kind == "old_versions"]
        self._live = [part for part in live if part.kind not in blocked]
        self._later = [part for part in (*parts(_NOT_LIVE), *live) if part.kind in blocked]

    @property
    def spare_bytes(self) -> int:
        """Return what can be freed now, without deleting live data. Upper bounds count too: if they
        were too high, the row says so after the deletion."""
        return sum(part.bytes for part in self._now)

    def lines(self) -> Iterator[str]:
        """They name no image, subvolume or bucket."""
        if self._now:
            yield f"Can be freed now, the safest first: {_texts(self._now)}"
        if self._by_rule:
            yield f"Can be freed within two days, by a lifecycle rule: {_texts(self._by_rule)}"
        if self._later:
            yield f"Can be freed only while writes are possible: {_texts(self._later)}"
        if self._live:
            yield f"Live data that can be deleted now: {_texts(self._live)}"
        if self._unexplained >= max(MIB, self.stored_bytes / 10):
            yield f"No image, file or bucket explains {rounded_size(self._unexplained)}"

    def largest_by_scope(self) -> dict[str, str]:
        """Return a line with the largest live objects of each service, by the scope that reads them."""
        lines = {}
        for part in self._live:
            objects = [it for row in part.rows for it in row.largest if (it.bytes or 0) >= MIB]
            objects.sort(key=lambda it: -(it.bytes or 0))
            if objects:
                names = ", ".join(map(_named, objects[:MOST_NAMED]))
                lines[_SCOPES[part.kind].value] = f"The largest in {_SERVICES[part.kind]}: {names}"
        return lines


def growth_lines(growth: Mapping[int, Growth], pools: Sequence[Pool]) -> Iterator[str]:
    """Yield a line with the pools that have a notable part in the growth, if there are any."""
    grown = [(growth[pool.id], pool.name) for pool in pools if pool.id in growth]
    grown.sort(key=lambda pair: -pair[0].bytes)
    least = max(MIB, grown[0][0].bytes / 4) if grown else MIB
    amounts = [
        f"{name} by {rounded_size(round(found.bytes))} in {duration(found.seconds)}"
        for found, name in grown[:MOST_NAMED]
        if found.bytes >= least
    ]
    if amounts:
        yield f"Pools that have grown: {', '.join(amounts)}"


def _texts(parts: Sequence[_Part]) -> str:
    return ", ".join(part.text for part in parts)


def _named(found: LargeObject) -> str:
    return f"{found.name} ({rounded_size(found.bytes or 0)})"
