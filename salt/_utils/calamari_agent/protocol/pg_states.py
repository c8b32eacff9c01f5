"""The words of which Ceph makes the state of a PG, such as `active+clean`."""

from __future__ import annotations

from collections.abc import Mapping

_WORDS = """
    activating active backfill_toofull backfill_unfound backfill_wait backfilling clean creating
    deep degraded down failed_repair forced_backfill forced_recovery incomplete inconsistent laggy
    peered peering premerge recovering recovery_toofull recovery_unfound recovery_wait remapped
    repair scrubbing snaptrim snaptrim_error snaptrim_wait stale undersized unknown wait
"""
PG_STATES = frozenset(_WORDS.split())
_OF_PROGRESS = frozenset(
    ["activating", "backfilling", "deep", "peering", "recovering", "scrubbing", "wait"]
)
"""These come and go all the time during a recovery."""


def is_only_progress(before: Mapping[str, int], now: Mapping[str, int]) -> bool:
    """Return whether these numbers of PGs by state show the same recovery, and nothing new."""
    is_recovering = any("backfill" in state or "recover" in state for state in now)
    return is_recovering and not has_new_word(before, now) and _unclean(now) <= _unclean(before)


def has_new_word(before: Mapping[str, int], now: Mapping[str, int]) -> bool:
    """Return whether some PGs have entered a kind of state that none had, such as `degraded`."""
    return bool(_words(now) - _words(before) - _OF_PROGRESS)


def _words(counts: Mapping[str, int]) -> set[str]:
    return {word for state in counts for word in state.split("+")}


def _unclean(counts: Mapping[str, int]) -> int:
    return sum(count for state, count in counts.items() if "clean" not in state)
