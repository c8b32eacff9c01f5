"""Collects the facts about one cluster's unclean PGs, and remembers what only time tells."""

from __future__ import annotations

import time
import zlib
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import fields, replace
from functools import lru_cache
from typing import Any

import msgspec

from calamari_agent.protocol.pg_states import has_new_word, is_only_progress

from ..base.timers import scaled
from ..base.yielding import Yielder, yield_now, yielding
from ..cluster import config_dump
from ..cluster.down_stamps import down_stamps
from ..cluster.maps import PgSummary
from ..cluster.osd_map import OsdMap, Pool
from ..cluster.placement_groups import PgBrief, rows_in_other_states
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import CalamariError, ClusterUnavailable
from ..movement import calculator
from ..movement.messages import Locate, Located, Reading, Task
from ..unclean.facts import Facts, Options, Placed, is_clean, is_short
from ..unclean.marking_out import why_staying_in
from ..unclean.shortage import Places

LASTING_SECONDS = max(scaled(60.0), 20.0)
"""Peering takes seconds, and a PG that a target has refused tries again after 30 s."""
MANY_PGS = 20_000
ROUTINE_PACING = 8
"""While a recovery only goes on, its PGs are read this many times less often."""
NEWS_PACING = 0.2
"""The same factor when the last reading cannot explain a new kind of state."""
_SECTIONS = {
    "mon_max_pg_per_osd": "osd",
    "osd_max_pg_per_osd_hard_ratio": "osd",
    "target_max_misplaced_ratio": "mgr",
}
"""The options that other daemons than the monitors act on."""
_NOT_OF_THE_DUMP = "tree", "crush", "crush_map_text", "osd_metadata", "osd_xinfo", "pg_temp"
_UPMAPS = "pg_upmap", "pg_upmap_items"


class FactCollector:
    def __init__(self, view: ClusterView) -> None:
        self._view = view
        self._since: dict[PgBrief, float] = {}
        """For the PGs that should not stay as they are: when they were first seen so."""
        self._since_in = 0
        """The placement hash of the map at the last look."""
        self._last_acting: dict[str, tuple[int, ...]] = {}
        self._down_at: dict[tuple[int, int], float] = {}
        """By OSD and the epoch in which it went down, in epoch seconds."""
        self._placed: dict[str, Placed] = {}
        self._located: set[str] = set()
        self._located_in: object = None
        self._read_at = 0.0
        self._read_in: tuple[int, Mapping[str, int]] | None = None
        """The placement hash and the numbers of PGs by state, when the PGs were last read."""

    def collect(self, pools: Sequence[Pool], unmapped: set[int], misplaced_ratio: float) -> Facts:
        """Read the PGs of these pools. It blocks, and raises as `PlacementGroups.of`."""
        view = self._view
        pgs, read_at = self._unclean_pgs(pools, unmapped)
        options = self._options()
        held = view.object(SyncType.OSD_MAP)
        osd_map: OsdMap = held.data
        summary: PgSummary = view.pg_summary
        yield_now()
        down_seconds = self._down_seconds(osd_map)
        staying = why_staying_in(osd_map, options, down_seconds)
        going_out = sorted(osd for osd, why in staying.items() if not why)
        has_health = view.sync_objects.peek(SyncType.HEALTH) is not None
        yield_now()
        placed = self._place(osd_map, held.parts, pgs, going_out)
        yield_now()
        lasting = self._lasting(osd_map, pgs, read_at)
        yield_now()
        return Facts(
            osd_map,
            summary,
            pgs,
            placed=placed,
            options=options,
            checks=frozenset(view.health.checks if has_health else ()),
            misplaced_ratio=misplaced_ratio,
            down_seconds=down_seconds,
            lasting=lasting,
            last_acting=self._remember_holders(pgs),
        )

    def _unclean_pgs(
        self, pools: Sequence[Pool], unmapped: set[int]
    ) -> tuple[list[PgBrief], float]:
        """Return them with the time of the oldest reading, in epoch seconds."""
        # Few PGs cost the manager nothing, however long a busy server takes to fetch them
        pacing = min(1.0, sum(pool.pg_num for pool in pools) / MANY_PGS)
        placement, counts = self._view.osd_map.placement_hash, self._view.pg_summary.all
        last = self._read_in
        if last and last[0] == placement and is_only_progress(last[1], counts):
            pacing *= ROUTINE_PACING
        elif last and has_new_word(last[1], counts):
            pacing *= NEWS_PACING
        readings = self._view.placement_groups.of(pools, pacing)
        read_at = min((held.when for held in readings.values()), default=time.time())
        if read_at != self._read_at:
            self._read_at, self._read_in = read_at, (placement, counts)
        pause = Yielder()
        pgs = []
        for pool, held in readings.items():
            if held.stale:
                raise ClusterUnavailable("The PGs cannot be listed now")
            for block in held.value.blocks:
                if pool in unmapped:
                    rows = [*map(_without_osds, self._view.placement_groups.decoded(block))]
                else:
                    rows = rows_in_other_states(block, "active+clean")
                pgs += [pg for pg in rows if not is_clean(pg.state)]
                pause()
        return pgs, read_at

    def _options(self) -> Options:
        view = self._view
        values = dict(view.config) if view.sync_objects.peek(SyncType.CONFIG) else {}
        with suppress(CalamariError):
            cache = view.cache("unclean_options", lambda: view.version(SyncType.CONFIG))
            values |= cache.get("", self._read_options_of_daemons, max_age=600).value
        options = Options()
        for option in fields(Options):
            with suppress(KeyError, ValueError):
                value = type(getattr(options, option.name))(values[option.name])
                options = replace(options, **{option.name: value})
        return options

    def _read_options_of_daemons(self) -> dict[str, Any]:
        stored = config_dump.options_in(self._view.ask([(config_dump.COMMAND, {})])[0])
        return {
            option.name: option.value
            for option in stored
            if not option.mask and _SECTIONS.get(option.name) == option.section
        }

    def _down_seconds(self, osd_map: OsdMap) -> dict[int, float]:
        now = time.time()
        down = [(osd.id, osd.down_at) for osd in osd_map.osds if osd.in_ and not osd.up]
        stamps = down_stamps(self._view).by_osd if self._down_at.keys() != set(down) else {}
        self._down_at = {key: self._down_at.get(key, stamps.get(key[0], now)) for key in down}
        return {osd: max(0.0, now - stamp) for (osd, _), stamp in self._down_at.items()}

    def _place(
        self,
        osd_map: OsdMap,
        parts: Mapping[str, msgspec.Raw],
        pgs: Sequence[PgBrief],
        going_out: list[int],
    ) -> dict[str, Placed]:
        """Calculate CRUSH for the PGs that need it, once for each state of the maps."""
        upmaps = [zlib.crc32(parts[name]) for name in _UPMAPS if name in parts]
        state = osd_map.placement_hash, upmaps, going_out
        if state != self._located_in:
            self._placed, self._located = {}, set()
            self._located_in = state
        if missing := _needing_crush(osd_map, [pg for pg in pgs if pg.pgid not in self._located]):
            located = _locate(osd_map, parts, sorted(missing), going_out)
            yield_now()
            self._placed |= located
            self._located |= missing
        return self._placed

    def _lasting(self, osd_map: OsdMap, pgs: Sequence[PgBrief], read_at: float) -> frozenset[str]:
        now = time.time()
        former = self._since
        if osd_map.placement_hash != self._since_in:
            # After a change of the map, the state of an active PG may just not be reported yet
            former = {pg: at for pg, at in former.items() if not pg.state.startswith("active")}
            self._since_in = osd_map.placement_hash
        since = self._since = {
            pg: former.get(pg, now) for pg in yielding(pgs) if _should_pass(pg.state)
        }
        # An unchanged summary confirms a reading, which is then not fetched again
        if read_at >= self._view.object(SyncType.PG_SUMMARY).when:
            read_at = now
        return frozenset(pg.pgid for pg, at in since.items() if read_at - at >= LASTING_SECONDS)

    def _remember_holders(self, pgs: Sequence[PgBrief]) -> dict[str, tuple[int, ...]]:
        former = self._last_acting
        self._last_acting = {pg.pgid: pg.acting for pg in pgs if "stale" in pg.state} | {
            pg.pgid: former[pg.pgid] for pg in pgs if pg.state == "unknown" and pg.pgid in former
        }
        return self._last_acting


@lru_cache(maxsize=1024)
def _should_pass(state: str) -> bool:
    """Return whether it is suspicious if this state lasts. A recovery can take days."""
    return "toofull" in state or not ("backfill" in state or "recover" in state)


def _without_osds(pg: PgBrief) -> PgBrief:
    """Correct the report of a PG for which CRUSH finds no OSD, so that no primary renews it."""
    return msgspec.structs.replace(pg, state="unknown", up=()) if is_clean(pg.state) else pg


def _needing_crush(osd_map: OsdMap, pgs: Sequence[PgBrief]) -> set[str]:
    """Return the PGs whose reason depends on OSDs that their reports do not tell."""
    sizes = {str(pool.id): pool.size for pool in osd_map.pools}
    running = {osd.id for osd in osd_map.osds if osd.up}
    has_osd_down = any(osd.in_ and not osd.up for osd in osd_map.osds)
    unmet = set() if has_osd_down else set(map(str, osd_map.pool_by_id.keys() - _fillable(osd_map)))
    found = set()
    for pg in yielding(pgs):
        pool = pg.pgid.partition(".")[0]
        if "stale" in pg.state:
            is_needed = not running.isdisjoint(pg.acting)
        else:
            is_explained = pool in unmet and pg.state != "unknown"
            is_needed = is_short(pg.up, sizes.get(pool, 0)) and not is_explained
        if is_needed:
            found.add(pg.pgid)
    return found


def _fillable(osd_map: OsdMap) -> list[int]:
    """Return the pools whose rule has enough failure domains."""
    pause = Yielder()
    places = Places(osd_map)
    found = []
    for pool in osd_map.pools:
        pause()
        if not places.shortage_of(pool):
            found.append(pool.id)
    return found


def _locate(
    osd_map: OsdMap, parts: Mapping[str, msgspec.Raw], pgs: list[str], going_out: list[int]
) -> dict[str, Placed]:
    yield_now()
    job = Locate(pgs, going_out, _fillable(osd_map))
    yield_now()
    dump = {name: part for name, part in parts.items() if name not in _NOT_OF_THE_DUMP}
    # The model expects zlib's format, but a pipe needs no compression
    reading = Reading(
        osd_map=zlib.compress(msgspec.json.encode(dump), 0),
        crush=zlib.compress(parts["crush"], 0),
        pgs=b"",
        usage=b"",
    )
    yield_now()
    return calculator.run(Task(job, reading, b""), Located).placed
