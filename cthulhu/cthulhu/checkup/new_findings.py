"""The rule that refuses a change after which the checkup would find more than it does now."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from calamari_api.risks import FINDING, Risk

from ..availability.change import Change
from ..cluster.osd_map import OsdMap
from ..cluster.sync_objects import SyncType
from .check import INFO, SEVERITIES, Check, Facts, Found
from .facts import Options, Setting

MOST_DETAILS = 5


class _Flaw(NamedTuple):
    """One object of a finding."""

    check: Check
    about: str
    object: str
    rank: int
    """The position of its severity in SEVERITIES, so 0 is the worst."""
    evidence: str


def risks_of(change: Change, checks: Sequence[Check], known: Facts) -> Iterator[Risk]:
    """Yield one risk for each check that finds an object which it does not find now, or worse.

    A finding that replaces one of the same object, and is no worse, is no risk.
    """
    before, after = _changed_facts(change, known)
    checks = [check for check in checks if not after.keys().isdisjoint(check.needs)]
    coming = _flaws([check for check in checks if check.guards], {**known, **after})
    if not coming:
        return
    present = _flaws([*{flaw.check: None for flaw in coming.values()}], {**known, **before})
    worse = [it for key, it in coming.items() if key not in present or it.rank < present[key].rank]
    if change.edits_map:
        # A new pool that only joins an old finding of others makes nothing worse
        new = {f"pool-{it}" for it in change.after.pool_by_id.keys() - change.before.pool_by_id}
        old = {(flaw.check, flaw.about) for flaw in present.values()}
        worse = [it for it in worse if it.object not in new or (it.check, it.about) not in old]
    if not worse:
        return
    remaining = _flaws(checks, {**known, **after})
    mended = [it for key, it in _flaws(checks, {**known, **before}).items() if key not in remaining]
    excused = _pools_that_get_io_back(change)
    by_check: dict[Check, dict[str, None]] = {}
    for flaw in worse:
        replaces = any(gone.object == flaw.object and gone.rank <= flaw.rank for gone in mended)
        if not replaces and flaw.object not in excused:
            by_check.setdefault(flaw.check, {})[flaw.evidence] = None
    for check, evidence in by_check.items():
        detail = ". ".join([*evidence][:MOST_DETAILS])
        yield Risk.of(FINDING, f"After this change: {detail}. {check.consequence}", [check.name])


def _flaws(checks: Sequence[Check], facts: Facts) -> dict[tuple[str, str], _Flaw]:
    """Return the errors and warnings, by the name of the check and the object."""
    flaws = {}
    for check in checks:
        for found in check.found(facts):
            severity = found.severity or check.severity
            for name in _objects_of(check, found) if severity != INFO else ():
                flaw = _Flaw(
                    check, found.about, name, SEVERITIES.index(severity), str(found.evidence)
                )
                flaws[check.name, name] = flaw
    return flaws


def _objects_of(check: Check, found: Found) -> Sequence[str]:
    return [f"pool-{pool}" for pool in found.pools] or [found.about or check.name]


def _changed_facts(change: Change, known: Facts) -> tuple[dict[type, Any], dict[type, Any]]:
    """Return the facts that the change affects, as they are before and after it."""
    before: dict[type, Any] = {}
    after: dict[type, Any] = {}
    if change.edits_map:
        before[OsdMap], after[OsdMap] = change.before, change.after
    if written := change.arguments_of("config set", "config rm"):
        options = known[Options] if isinstance(known[Options], Options) else Options((), {})
        touched = {(given["who"], given["name"]) for given in written}
        others = [it for it in options.settings if it.is_local or (it.who, it.name) not in touched]
        new = [Setting(it["who"], it["name"], it["value"]) for it in written if "value" in it]
        # The last reading may be old, and must not excuse the very value that is being set
        same = {(it.who, it.name, it.value) for it in new}
        held = [it for it in options.settings if (it.who, it.name, it.value) not in same]
        before[Options] = replace(options, settings=held)
        after[Options] = replace(options, settings=[*others, *new])
    return before, after


def _pools_that_get_io_back(change: Change) -> set[str]:
    """Return the pools whose `min_size` is lowered while it keeps some of their PGs inactive."""
    summary = change.view.sync_objects.peek(SyncType.PG_SUMMARY)
    if summary is None or change.view.why_stale(SyncType.PG_SUMMARY):
        return set()
    return {
        f"pool-{old.id}"
        for old, new in change.kept_pools
        if new.min_size < old.min_size and new.size >= old.size
        for state in map(_words_of, summary.data.by_pool.get(str(old.id), {}))
        if "active" not in state and not state.isdisjoint({"undersized", "incomplete"})
    }


def _words_of(state: str) -> set[str]:
    return set(state.split("+"))
