"""Sparing: on which OSDs a movement that spares the clients holds a limit, and where it lifts that."""

from __future__ import annotations

import time
import zlib
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence

from msgspec.structs import replace

from ..base.timers import scaled
from ..cluster import config_dump
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import Conflict
from ..rados.holds.backfill_limit import PROFILE, SLEEP, BackfillLimit
from ..rados.holds.hold import Hold
from .latency_controller import UNLIMITED
from .messages import Spared
from .outcome import names
from .record import Record
from .schedulers import QUEUE, limits_of

SAMPLES = 20
"""OSDs that are asked before a movement may spare the clients."""
SETTLING = 10.0
"""Seconds for which the manager may still show a limit that has been lifted."""
ASK_AGAIN = 60.0
"""Seconds after which an OSD that could not be limited is asked again."""
LONGEST_TRIMMING = scaled(600.0)
"""Snapshot trimming has fallen behind on an OSD that has not finished it after these seconds."""
MORE_LATE_SCRUBS = 1.1
"""Scrubs fall behind when the late PGs exceed this multiple of their lowest number."""
_LATE_SCRUBS = {"PG_NOT_SCRUBBED": "noscrub", "PG_NOT_DEEP_SCRUBBED": "nodeep-scrub"}
"""Ceph's health checks, each with the flag under which no lifted limit would help."""
_FULL = frozenset({"nearfull", "backfillfull", "full"})


def require_possible(view: ClusterView) -> None:
    """Raise Conflict if none of a sample of the OSDs can be limited."""
    osds = [osd.id for osd in view.osd_map.osds if osd.up]
    found = limits_of(view, osds[:: len(osds) // SAMPLES + 1])
    reasons = {osd: why for osd, why in found.items() if isinstance(why, str)}
    if len(reasons) == len(found):
        why = "; ".join(_by_reason(reasons)) or "no OSD is up"
        raise Conflict(f"The clients cannot be spared ({why})")


class Sparing:
    """What must outlast a restart is in the record and in the holds."""

    def __init__(self, record: Record) -> None:
        self._record = record
        self._held_at: dict[int, float] = {}
        self._refusals: dict[int, tuple[str, float]] = {}
        """Why an OSD can have no limit, and when it was asked."""
        self._trimming_since: dict[int, float] = {}
        self.remark = ""
        """Where the clients are not spared although they are active, and why."""

    def limits(
        self, view: ClusterView, spared: Spared | None, holds: Sequence[Hold]
    ) -> list[BackfillLimit]:
        """Return the limits to hold after a pass. Raises CalamariError."""
        self.remark = ""
        held = self._held(holds)
        if spared is None or not spared.percent:
            return []
        why_not = self._why_not(view, spared.percent, spared.involved)
        wanted = [osd for osd in spared.percent if osd not in why_not]
        bases = _bases(view, wanted)
        # A limit whose basis has changed is lifted first, because it hides the OSD's own values
        limits = [held[osd] for osd in wanted if osd in held and held[osd].basis == bases[osd]]
        new = self._new_limits(view, [osd for osd in wanted if osd not in held], why_not)
        limits += [replace(limit, basis=bases[limit.osd]) for limit in new]
        if why_not:
            self.remark = "No limit on " + ", nor on ".join(_by_reason(why_not))
        limits = [replace(limit, percent=_percent(limit, spared)) for limit in limits]
        return [limit for limit in limits if limit.percent < UNLIMITED]

    def while_paused(self, view: ClusterView, holds: Sequence[Hold]) -> list[BackfillLimit]:
        """Return the limits that stay while no pass runs: those of backfills that have yet to end."""
        held = self._held(holds)
        why_not = self._why_not(view, held, held) if held else {}
        is_moving = bool(held) and any("backfilling" in state for state in view.pg_summary.all)
        return [limit for osd, limit in held.items() if is_moving and osd not in why_not]

    def _held(self, holds: Sequence[Hold]) -> dict[int, BackfillLimit]:
        """Return the limits that are held, and note those that somebody else has changed."""
        held = {}
        for hold in holds:
            if not isinstance(hold.setting, BackfillLimit):
                continue
            osd = hold.setting.osd
            self._held_at[osd] = time.monotonic()
            if hold.is_contested:
                self._record.changed_by_hand = sorted({*self._record.changed_by_hand, osd})
            elif hold.holders:
                held[osd] = hold.setting
        return held

    def _new_limits(
        self, view: ClusterView, osds: Sequence[int], why_not: dict[int, str]
    ) -> list[BackfillLimit]:
        """Ask these OSDs for their scheduler, and add to `why_not` those that allow no limit."""
        now = time.monotonic()
        self._refusals = {osd: it for osd, it in self._refusals.items() if now - it[1] < ASK_AGAIN}
        settled = [osd for osd in osds if now - self._held_at.get(osd, -SETTLING) >= SETTLING]
        found = limits_of(view, [osd for osd in settled if osd not in self._refusals])
        self._refusals |= {osd: (why, now) for osd, why in found.items() if isinstance(why, str)}
        why_not.update({osd: self._refusals[osd][0] for osd in osds if osd in self._refusals})
        return [limit for limit in found.values() if isinstance(limit, BackfillLimit)]

    def _why_not(
        self, view: ClusterView, osds: Iterable[int], involved: Iterable[int]
    ) -> dict[int, str]:
        """Return the OSDs on which a limit would do harm, each with the reason."""
        if why := _why_too_full(view, involved) or self._why_scrubs_are_late(view):
            return dict.fromkeys(osds, why)
        found = dict.fromkeys(self._behind_in_trimming(view), "snapshot trimming is behind")
        found |= dict.fromkeys(self._record.changed_by_hand, "somebody has changed the options")
        return {osd: found[osd] for osd in osds if osd in found}

    def _why_scrubs_are_late(self, view: ClusterView) -> str:
        """Many clusters always have some late PGs, so only a growing number counts."""
        why = ""
        for code, flag in _LATE_SCRUBS.items():
            check = view.health.checks.get(code)
            late = max(1, check.summary.count) if check else 0
            fewest = min(late, self._record.fewest_late_scrubs.get(code, late))
            if flag in view.osd_map.flag_names:
                fewest = late
            self._record.fewest_late_scrubs[code] = fewest
            if late > MORE_LATE_SCRUBS * fewest:
                why = f"scrubs fall behind, as {code} shows"
        return why

    def _behind_in_trimming(self, view: ClusterView) -> list[int]:
        now = time.monotonic()
        by_osd = {} if "nosnaptrim" in view.osd_map.flag_names else view.pg_summary.by_osd
        self._trimming_since = {
            int(osd): self._trimming_since.get(int(osd), now)
            for osd, states in by_osd.items()
            if any("snaptrim" in state and "snaptrim_error" not in state for state in states)
        }
        return [
            osd for osd, since in self._trimming_since.items() if now - since > LONGEST_TRIMMING
        ]


def _why_too_full(view: ClusterView, involved: Iterable[int]) -> str:
    """The limit of any OSD can delay the backfills and deletions that make room on another."""
    osds = view.osd_map.osd_by_id
    full = [osd for osd in involved if osd in osds and _FULL.intersection(osds[osd].state)]
    return f"nearfull_ratio is reached on {names(full)}" if full else ""


def _percent(limit: BackfillLimit, spared: Spared) -> int:
    """Only a primary sleeps, so it has to do that for its targets too."""
    own = spared.percent[limit.osd]
    return min(own, spared.of_targets.get(limit.osd, own)) if limit.name == SLEEP else own


def _bases(view: ClusterView, osds: Sequence[int]) -> dict[int, str]:
    """Return for each OSD a text that changes if its scheduler or its usual values may have."""
    if not osds:
        return {}
    cache = view.cache("scheduler_options", lambda: view.version(SyncType.CONFIG))
    checksum = cache.get("", lambda: _checksum_of_sections(view), max_age=60).value
    by_id = view.osd_map.osd_by_id
    return {osd: f"{checksum} {by_id[osd].up_from if osd in by_id else 0}" for osd in osds}


def _checksum_of_sections(view: ClusterView) -> int:
    stored = config_dump.options_in(view.ask([(config_dump.COMMAND, {})])[0])
    chosen = [
        (option.section, option.mask, option.name, str(option.value))
        for option in stored
        if option.section in ("global", "osd") and option.name.startswith((QUEUE, PROFILE, SLEEP))
    ]
    return zlib.crc32(repr(sorted(chosen)).encode())


def _by_reason(reasons: Mapping[int, str]) -> list[str]:
    osds = defaultdict[str, list[int]](list)
    for osd, why in reasons.items():
        osds[why].append(osd)
    return [f"{names(some)}: {why}" for why, some in osds.items()]
