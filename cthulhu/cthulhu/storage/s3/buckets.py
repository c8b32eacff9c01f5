"""The buckets of a cluster."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from calamari_api.resources.bucket import STATISTICS, BucketEndpoint, BucketRow

from ...base.clock import from_epoch, iso
from ...base.yielding import yielding
from ...cluster import full_read
from ...cluster.command_output import typed
from ...cluster.queries import QUERY_TIMEOUT
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotFound
from ...listing.parameters import parse
from ...listing.rows import RowList
from . import amounts
from .gateways import ask, has_gateway
from .inventory import AT_ONCE, MAX_AGE, S3Inventory

log = logging.getLogger(__name__)

LISTED_WHEN_READ = 1000
"""A bucket with at most so many objects is listed when it is read alone: that takes one call."""


def names_of(identifier: str) -> tuple[str, str]:
    tenant, _, name = identifier.rpartition("/")
    return tenant, name


class BucketInventory(S3Inventory[BucketRow]):
    resource, noun, row_type = "bucket", "bucket", BucketRow
    share, has_scan = 0.009, True
    names_of = staticmethod(names_of)

    def __init__(self) -> None:
        super().__init__()
        self._statistics_read = full_read.FullRead()
        self._statistics: tuple[RowList, float] | None = None
        """They are kept apart, because such a row would seem to have no policy and no ACL."""
        self.amounts: dict[str, amounts.Amounts] = {}
        self.listing_jobs = 0
        """It changes with `amounts`."""

    def one(self, identifier: str) -> tuple[BucketRow, Callable[[], tuple[float, bool]]]:
        row, age = super().one(identifier)
        last = self.amounts.get(identifier)
        is_current = last and last.has_same_objects(row) and time.time() - last.when < MAX_AGE
        is_small = (row.objects or 0) <= LISTED_WHEN_READ
        listings = amounts.listings_for(row, last)
        if listings and is_small and not is_current and not age()[1]:
            try:
                row = next(iter(next(self.list_contents([(row, listings)], QUERY_TIMEOUT))), row)
            except CalamariError as error:
                log.info("Listing the bucket %s: %s", identifier, error)
        return row, age

    def list_contents(
        self, wanted: Sequence[amounts.Wanted], timeout: float
    ) -> Iterator[list[BucketRow]]:
        """Find the amounts of these buckets by these listings. After each job, yield the new
        rows of those that it has finished."""
        for gone in self.amounts.keys() - self.by_id.keys():
            del self.amounts[gone]
        for finished in amounts.measure(self._view, self.amounts, wanted, timeout):
            self.listing_jobs += 1
            yield self.measured(finished)

    def show(self, ids: Iterable[str]) -> None:
        """Refresh these rows before those that no page shows."""
        self.shown = list(dict.fromkeys([*ids, *self.shown]))[:AT_ONCE]

    def _row(self, identifier: str, **more: Any) -> BucketRow:
        return amounts.completed(super()._row(identifier, **more), self.amounts.get(identifier))

    def statistics(
        self, query: dict[str, list[str]]
    ) -> tuple[Sequence[BucketRow], Callable[[], tuple[float, bool]]]:
        """As `listed`, for a query that `needs_only_statistics`."""
        if full_read.is_asked_for(query) or self._statistics is None:
            self._statistics_read.wait(self._read_statistics)
        assert self._statistics is not None
        rows, when = self._statistics
        return rows, lambda: (when, False)

    def _read_statistics(self) -> Iterator[tuple[int, int]]:
        began, found = time.time(), dict[str, BucketRow]()
        self.read_names()
        ids, at = list(self.by_id), iso(from_epoch(began))
        yield 0, len(ids)
        for parts, _ in self._scanned(only_statistics=True) if len(ids) > AT_ONCE else ():
            for name, facts in yielding(pair for part in parts for pair in part.items()):
                found[name] = self._row(name, **facts, measured_at=at)
            yield len(found), len(ids)
        found |= {row.id: row for row in self.measured([n for n in ids if n not in found])}
        self._statistics = RowList(found[name] for name in sorted(found)), began

    def cost(self, row: BucketRow) -> float:
        settings = (row.object_lock, row.policy, row.lifecycle, row.acl, row.public_access_block)
        return 0.003 + 0.00025 * (row.shards or 1) + 0.001 * sum(map(bool, settings))


inventory = BucketInventory.of


def needs_only_statistics(query: dict[str, list[str]]) -> bool:
    """Whether it is a fresh read that shows, filters and sorts by nothing else."""
    listing = parse(query) if query.get("fresh", [""])[-1] == "True" else None
    if listing is None or not listing.fields:
        return False
    used = [*listing.fields, *(f.path for f in listing.filters), *(o.path for o in listing.sort)]
    return all(path[0] in STATISTICS for path in used)


def ask_about(view: ClusterView, identifier: str, verb: str) -> Any:
    """The reply of the agent's `s3 bucket <verb>`. Raises NotFound, and what `ask` raises."""
    found = ask(view, f"bucket {verb}", bucket=identifier) if has_gateway(view) else None
    if found is None:
        raise NotFound.of("bucket", identifier)
    return found


def endpoint(view: ClusterView, identifier: str) -> BucketEndpoint:
    return typed(ask_about(view, identifier, "endpoint"), BucketEndpoint)
