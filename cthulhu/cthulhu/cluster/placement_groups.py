"""Placement groups: fetched on demand, pool by pool, and cached compressed.

The maps only count PGs by state. The agent lists them for just the pools that a page needs.
"""

from __future__ import annotations

import operator
import time
import zlib
from collections import OrderedDict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, Generic, TypeVar, overload

import msgspec

from ..base.yielding import Yielder, yielding
from ..errors import AgentFailed, ClusterUnavailable, NotFound, NotReady
from .manager_contact import Doubt
from .osd_map import Pool
from .query_cache import Cached, QueryCache
from .sync_objects import SyncType

if TYPE_CHECKING:
    from .view import ClusterView

T = TypeVar("T")

FUNCTION = "ceph.pg_brief"
FIELDS = ["pgid", "state", "up", "acting", "up_primary", "acting_primary"]
STATS_FUNCTION = "ceph.pg_stats"
STATS_FIELDS = [*FIELDS, "last_scrub", "last_deep_scrub", "objects", "bytes"]
TIMEOUT = 60.0
BUNDLE_PGS = 8192
"""Consecutive small pools are fetched together, up to about this many PGs."""
MAX_AGE = 60.0
"""Seconds after which rows expire even if no map has changed."""
INCOMPLETE_MAX_AGE = 2.0
"""The same for a new or growing pool, whose PGs the mgr has not all reported yet."""
COST_FACTOR = 10.0
"""However busy the cluster, rows are cached for this multiple of the last fetch's duration."""
MAX_BYTES = 32 * 1024 * 1024
"""Compressed bytes cached per cluster: about two million PGs."""
DECODED_BLOCKS = 8
MAX_SCAN_ROWS = 100_000
"""The largest scan that stays cached, with its sort orders."""
MAX_SCANS = 4


class PgBrief(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """One row of `pg dump pgs_brief`. OSD 2147483647 in `up` or `acting` means none.

    The fields after the primaries are set only in rows from `pg ls`.
    """

    pgid: str
    state: str
    up: tuple[int, ...]
    acting: tuple[int, ...]
    up_primary: int
    acting_primary: int
    last_scrub: str | None = None
    last_deep_scrub: str | None = None
    objects: int | None = None
    bytes: int | None = None


_decode = msgspec.json.Decoder(list[PgBrief]).decode


@dataclass(frozen=True)
class PoolGroups:
    """The PGs of one pool, compressed."""

    blocks: tuple[bytes, ...]
    count: int
    made: dict[str, Any] = field(default_factory=dict, compare=False, repr=False)
    """Cache of derived values, by name."""

    @property
    def size(self) -> int:
        return sum(len(block) for block in self.blocks)


@dataclass(frozen=True)
class Scan(Generic[T]):
    """All rows of some pools. `orders` caches them by sort order."""

    held: tuple[PoolGroups, ...]
    rows: list[T]
    orders: dict[str, Sequence[Any]]


class PlacementGroups:
    """The PGs of one cluster; `with_stats` adds scrub times and usage, at a higher cost.

    Methods raise NotReady while maps are missing, and ClusterUnavailable, NoReply or AgentFailed if
    a fetch fails and nothing is cached.
    """

    def __init__(self, view: ClusterView, *, with_stats: bool = False) -> None:
        self._view = view
        self._function = STATS_FUNCTION if with_stats else FUNCTION
        self._fields = STATS_FIELDS if with_stats else FIELDS
        self._cache = QueryCache[int, PoolGroups](
            lambda: (view.version(SyncType.PG_SUMMARY), view.version(SyncType.OSD_MAP)),
            MAX_BYTES,
            lambda groups: groups.size,
        )
        self._decoded: OrderedDict[bytes, list[PgBrief]] = OrderedDict()
        self.scans: OrderedDict[tuple[Any, ...], Scan[Any]] = OrderedDict()

    def pool(self, pool_id: int) -> Pool:
        """Raises NotFound."""
        try:
            return self._view.osd_map.pool_by_id[pool_id]
        except KeyError:
            raise NotFound.of("pool", pool_id) from None

    def pool_of(self, pgid: str) -> Pool:
        """The pool of a placement group that exists, by the OSD map. Raises NotFound."""
        number, _, group = pgid.partition(".")
        pool = self._view.osd_map.pool_by_id.get(int(number))
        if pool is None or int(group, 16) >= pool.pg_num:
            raise NotFound.of("pg", pgid)
        return pool

    def one(self, pgid: str) -> tuple[PgBrief, Cached[PoolGroups]]:
        """One placement group. Raises NotFound; NotReady when no OSD has reported it yet."""
        pool = self.pool_of(pgid)
        held = self.of([pool])[pool.id]
        for block in held.value.blocks:
            rows = self.decoded(block)
            if int(rows[-1].pgid.partition(".")[2], 16) < int(pgid.partition(".")[2], 16):
                continue
            for row in rows:
                if row.pgid == pgid:
                    return row, held
        raise NotReady(f"The mgr has not reported placement group {pgid} yet")

    def of(self, pools: Sequence[Pool], pacing: float = 1.0) -> dict[int, Cached[PoolGroups]]:
        """Pool id to its PGs, with one fetch for all that are missing or expired.

        `pacing` multiplies COST_FACTOR. It does not lengthen a pause beyond MAX_AGE.
        """
        pg_nums = {pool.id: pool.pg_num for pool in pools}
        if self._view.manager_contact.lost:  # a fetch would hang until a manager is back
            held = self._cache.last_known(list(pg_nums))
            if len(held) < len(pg_nums):
                raise ClusterUnavailable(
                    f"No manager of cluster {self._view.name} answers, so its PGs cannot be listed",
                    errors={"cause": [Doubt.NO_MANAGER]},
                )
            return held
        version = self._cache.version()

        def is_current(pool_id: int, held: Cached[PoolGroups]) -> bool:
            age = time.time() - held.when
            most = INCOMPLETE_MAX_AGE if held.value.count < pg_nums[pool_id] else MAX_AGE
            paced = held.cost * COST_FACTOR
            paced = min(paced * pacing, max(paced, MAX_AGE))
            return 0 <= age < max(paced, most if held.version == version else 0)

        found = self._cache.get_many(list(pg_nums), self._fetch, is_current)
        if self._view.manager_contact.lacks_reports:  # the manager repeats what it last heard
            return {pool_id: replace(each, stale=True) for pool_id, each in found.items()}
        return found

    def is_behind(self, held: Cached[PoolGroups]) -> bool:
        """Whether a map has changed since their fetch began; see COST_FACTOR."""
        return held.version != self._cache.version()

    def decoded(self, block: bytes) -> list[PgBrief]:
        rows = self._decoded.get(block)
        if rows is None:
            rows = self._decoded[block] = _decode(zlib.decompress(block))
            while len(self._decoded) > DECODED_BLOCKS:
                self._decoded.popitem(last=False)
        return rows

    def _fetch(self, wanted: list[int]) -> dict[int, PoolGroups]:
        answer = self._view.call(
            self._function, self._view.fsid, self._view.conf_name, wanted, timeout=TIMEOUT
        )
        if not isinstance(answer, dict) or answer.get("fields") != self._fields:
            raise AgentFailed(f"The agent returned {answer!r:.200}")
        fetched, pause = {}, Yielder()
        for pool_id in wanted:
            blocks, count = tuple(answer["pools"].get(str(pool_id)) or ()), 0
            for block in blocks:
                count += _rows_in(block)
                pause()
            fetched[pool_id] = PoolGroups(blocks, count)
        return fetched


def rows_in_other_states(block: bytes, state: str) -> list[PgBrief]:
    """Decode the rows that do not have exactly this state, which is much cheaper than all."""
    # Only a row starts with a string, and only the list of rows begins and ends with two brackets
    rows = zlib.decompress(block)[3:-2].split(b'],["')
    skipped = f'"{state}"'.encode()
    others = [row for row in rows if skipped not in row]
    return _decode(b'[["%b]]' % b'],["'.join(others)) if others else []


def _rows_in(block: bytes) -> int:
    """Counts without decoding: only a row starts with a string."""
    return zlib.decompress(block).count(b'["')


class GroupList(Sequence[T]):
    """The PGs of some pools as a sequence that fetches each pool on access.

    Its length is the sum of `pg_num`; a slice is shorter if it covers PGs that are not reported
    yet.
    """

    def __init__(
        self,
        groups: PlacementGroups,
        pools: Sequence[Pool],
        row_of: Callable[[PgBrief, Pool], T],
    ) -> None:
        self._groups = groups
        self._pools = list(pools)
        self._row_of = row_of
        self._touched: list[Cached[PoolGroups]] = []

    @property
    def when(self) -> float:
        """Epoch seconds of the oldest rows that were read; now, when none were."""
        return min((held.when for held in self._touched), default=time.time())

    @property
    def unconfirmed(self) -> bool:
        """Whether any of the rows read had expired and could not be fetched again."""
        return any(held.stale for held in self._touched)

    def age(self) -> tuple[float, bool]:
        """For `Fetched`."""
        return self.when, self.unconfirmed

    def is_behind(self) -> bool:
        """Whether any of the rows read predates the last change of a map."""
        return any(self._groups.is_behind(held) for held in self._touched)

    def by_pool(self) -> Iterator[tuple[Pool, PoolGroups]]:
        for number, pool in enumerate(self._pools):
            yield pool, self._fetched(number)

    def filtered(self, accept: Callable[[PgBrief], bool]) -> list[T]:
        return [
            self._row_of(brief, pool)
            for pool, block in self._blocks()
            for brief in self._groups.decoded(block)
            if accept(brief)
        ]

    def scan(self) -> Scan[T]:
        """All rows, for searching and sorting; cached until one of the pools is fetched again."""
        held = tuple(self._fetched(number) for number in range(len(self._pools)))
        key = tuple((pool.id, pool.name) for pool in self._pools)
        known = self._groups.scans.get(key)
        if known is not None and all(map(operator.is_, known.held, held)):
            return known
        made: Scan[T] = Scan(held, list(yielding(self)), {})
        self._groups.scans.pop(key, None)
        if len(made.rows) <= MAX_SCAN_ROWS:
            self._groups.scans[key] = made
            while len(self._groups.scans) > MAX_SCANS:
                self._groups.scans.popitem(last=False)
        return made

    def place_of(self, identifier: Any) -> int:
        """Number of rows before the group of this (pool id, number). Raises TypeError."""
        pool_id, number = identifier if isinstance(identifier, tuple) else (None, None)
        if type(pool_id) is not int or type(number) is not int:
            raise TypeError(f"{identifier!r} is not a placement group")
        before = sum(pool.pg_num for pool in self._pools if pool.id < pool_id)
        size = sum(pool.pg_num for pool in self._pools if pool.id == pool_id)
        return before + max(0, min(number, size))

    def __len__(self) -> int:
        return sum(pool.pg_num for pool in self._pools)

    @overload
    def __getitem__(self, index: int) -> T: ...
    @overload
    def __getitem__(self, index: slice) -> list[T]: ...
    def __getitem__(self, index: int | slice) -> T | list[T]:
        if isinstance(index, slice):
            start, stop, step = index.indices(len(self))
            return self._between(start, stop)[::step] if start < stop and step > 0 else []
        position = index + len(self) if index < 0 else index
        found = self._between(position, position + 1)
        if not found:
            raise IndexError(index)
        return found[0]

    def __iter__(self) -> Iterator[T]:
        for pool, block in self._blocks():
            for brief in self._groups.decoded(block):
                yield self._row_of(brief, pool)

    def _between(self, start: int, stop: int) -> list[T]:
        rows: list[T] = []
        base = 0
        for number, pool in enumerate(self._pools):
            if base >= stop:
                break
            if start < base + pool.pg_num:
                held = self._fetched(number)
                first = 0
                for block in held.blocks:
                    low, high = max(start - base, first), stop - base
                    if first >= high:
                        break
                    briefs = self._groups.decoded(block)
                    rows += [
                        self._row_of(brief, pool)
                        for brief in briefs[low - first : max(0, high - first)]
                    ]
                    first += len(briefs)
            base += pool.pg_num
        return rows

    def _blocks(self) -> Iterator[tuple[Pool, bytes]]:
        pause = Yielder()
        for pool, held in self.by_pool():
            for block in held.blocks:
                yield pool, block
                pause()

    def _fetched(self, number: int) -> PoolGroups:
        """The PGs of the pool at that index, fetched together with the small pools after it."""
        bundle = [self._pools[number]]
        total = bundle[0].pg_num
        for pool in self._pools[number + 1 :]:
            total += pool.pg_num
            if total > BUNDLE_PGS:
                break
            bundle.append(pool)
        held = self._groups.of(bundle)[bundle[0].id]
        self._touched.append(held)
        return held.value
