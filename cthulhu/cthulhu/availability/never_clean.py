"""Says whether a change leaves a CRUSH rule too few failure domains (docs/risks.md#never_clean)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from calamari_api.risks import IO_BLOCKED, NEVER_CLEAN, Risk

from ..cluster.crush import Crush
from ..cluster.osd_map import OsdMap, Pool
from ..errors import listed
from ..unclean.shortage import Places, Shortage, falls_below_min_size, lacks_more
from ..unclean.unmet_rule import cause_of
from .change import Change
from .effects import effects_of, relevant

MOST_POOLS = 5
TRIES, DEFAULT_TRIES = "choose_total_tries", 50


class Foresight:
    """The shortages after a change."""

    def __init__(self, change: Change) -> None:
        self._change, self._commands = change, relevant(change.commands)
        self._old: dict[int, Shortage] = {}
        self._shortages: list[Shortage] = []
        if not change.edits_map:
            return
        self._after = change.places_after
        self._shortages = [*_shortages_in(self._after)]
        if self._shortages:
            self._old = {each.pool.id: each for each in _shortages_in(change.places_before)}
            # A new pool that only shares the old trouble of others makes nothing worse
            alike = {_kind_of(each): each for each in self._old.values() if not each.blocks_io}
            for new in self._shortages:
                if new.pool.id not in change.before.pool_by_id and _kind_of(new) in alike:
                    self._old[new.pool.id] = alike[_kind_of(new)]

    def risks(self) -> list[Risk]:
        """Return what the commands cause or make worse."""
        to_replicas = [] if self._only_gives_up_dead_osds() else self._risks_to_replicas()
        return [*to_replicas, *self.risks_to_io()]

    def risks_to_io(self) -> list[Risk]:
        """Return those of the risks that leave PGs below `min_size`."""
        risks = []
        for alike in _grouped(filter(self._falls_below_min_size, self._shortages)):
            first = alike[0]
            detail = (
                f"I/O could stop on {_named(alike)}: CRUSH would place {first.placed} of "
                f"{first.pool.size} {first.parts}s, and min_size is {first.pool.min_size}"
            )
            if not self._lacks_more(first):  # otherwise another risk gives the cause
                detail += f". The cause is that {cause_of(self._after, first).text}"
            risks.append(_risk_to_io(self._change, detail, [each.pool for each in alike]))
        return risks

    def why_not_clean(self) -> str:
        """Return why the pools that the commands affect cannot be clean, also for an old cause."""
        if new := self._risks_to_replicas():
            return ". ".join(risk.detail for risk in new)
        if not self._shortages:
            return ""
        affected = effects_of(self._change.view.osd_map, self._commands).remapped
        groups = _grouped(each for each in self._shortages if each.pool.name in affected)
        return ". ".join(self._sentence(alike, "would still not be clean") for alike in groups)

    def _only_gives_up_dead_osds(self) -> bool:
        """Return whether it only marks out OSDs that are down, whose replicas are missing anyway."""
        if not self._shortages or any(prefix != "osd out" for prefix, _ in self._commands):
            return False
        named = {int(osd) for _, given in self._commands for osd in given["ids"]}
        return not any(osd.up and osd.id in named for osd in self._change.before.osds)

    def _risks_to_replicas(self) -> list[Risk]:
        return [
            Risk.of(
                NEVER_CLEAN,
                self._sentence(alike, "could never be clean"),
                [f"pool {each.pool.name}" for each in alike],
            )
            for alike in _grouped(filter(self._lacks_more, self._shortages))
        ]

    def _sentence(self, alike: Sequence[Shortage], outcome: str) -> str:
        cause = cause_of(self._after, alike[0]).text
        return f"After this change, the PGs of {_named(alike)} {outcome}, because {cause}"

    def _lacks_more(self, new: Shortage) -> bool:
        return lacks_more(new, self._old.get(new.pool.id))

    def _falls_below_min_size(self, new: Shortage) -> bool:
        return falls_below_min_size(new, self._old.get(new.pool.id))


def shortages(change: Change) -> list[Risk]:
    """Return the risks of `Foresight`, as a rule of the guard."""
    return [*Foresight(change).risks(), *_risks_without_emit(change)]


def risks_of_tries(crush: Crush, tries: int | None) -> list[Risk]:
    """Return the risk of letting CRUSH give up sooner than now, and than by default."""
    if tries is None or tries >= min(DEFAULT_TRIES, int(crush.tunables.get(TRIES, DEFAULT_TRIES))):
        return []
    detail = f"With {TRIES} {tries}, CRUSH can give up before it has found all OSDs of a PG"
    return [Risk.of(NEVER_CLEAN, detail, [TRIES])]


def _risks_without_emit(change: Change) -> Iterator[Risk]:
    """Yield a risk for each pool that gets a rule which chooses OSDs, and never returns them."""
    for pool in change.after.pools if change.edits_map else ():
        old = change.before.pool_by_id.get(pool.id)
        if _lacks_emit(change.after, pool) and not (old and _lacks_emit(change.before, old)):
            detail = f"I/O would stop on pool {pool.name}: its rule does not end with the step emit"
            yield _risk_to_io(change, detail, [pool])


def _risk_to_io(change: Change, detail: str, pools: Sequence[Pool]) -> Risk:
    """Return the risk that pools fall below `min_size`. A new pool has no clients to block."""
    is_in_use = any(pool.id in change.before.pool_by_id for pool in pools)
    about = [f"pool {pool.name} below min_size" for pool in pools]
    return Risk.of(IO_BLOCKED if is_in_use else NEVER_CLEAN, detail, about)


def _lacks_emit(osd_map: OsdMap, pool: Pool) -> bool:
    rule = osd_map.rule_by_id.get(pool.rule_id)
    operations = [str(step.get("op")) for step in rule.steps] if rule else []
    placing = [it for it in operations if it.startswith(("take", "choose", "emit"))]
    return bool(placing) and placing[-1] != "emit"


def _shortages_in(places: Places) -> Iterator[Shortage]:
    return filter(None, map(places.shortage_of, places.osd_map.pools))


def _kind_of(shortage: Shortage) -> tuple[str, int, int]:
    return shortage.rule_name, shortage.pool.size, shortage.pool.min_size


def _grouped(shortages: Iterable[Shortage]) -> list[list[Shortage]]:
    """Group the pools that one sentence describes."""
    groups: dict[object, list[Shortage]] = defaultdict(list)
    for each in shortages:
        groups[_kind_of(each)].append(each)
    return [*groups.values()]


def _named(alike: Sequence[Shortage]) -> str:
    names = listed([each.pool.name for each in alike], MOST_POOLS)
    return f"pool {names}" if len(alike) == 1 else f"the pools {names}"
