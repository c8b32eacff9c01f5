"""The 1.x dashboard's classes of PG states: ok, warn and critical.

A PG has several states at once ("active+clean"); the worst counts. States that are not listed are
critical, as in the original. Newer Ceph states are listed, so that a backfill or a snaptrim is not.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

WARN: Final = frozenset(
    {"creating", "recovery_wait", "recovering", "replay", "splitting", "degraded", "remapped"}
    | {"scrubbing", "repair", "wait_backfill", "backfilling", "backfill_toofull"}
    | {"deep", "undersized", "backfill_wait", "recovery_toofull", "peered", "activating"}
    | {"forced_recovery", "forced_backfill", "snaptrim_error", "laggy", "wait", "premerge"}
)
OK: Final = frozenset({"active", "clean", "snaptrim", "snaptrim_wait"})


def split(state: str) -> list[str]:
    """The single states of "active+clean"."""
    return [word for word in state.lower().split("+") if word]


def class_of(word: str) -> str:
    if word in OK:
        return "ok"
    return "warn" if word in WARN else "critical"


def counted(states: Mapping[str, int]) -> dict[str, dict[str, object]]:
    """`{"ok"|"warn"|"critical": {"count", "states": {state: n}}}` of combined states and counts.

    A PG counts in the class of its worst state, and there under the states of that class.
    """
    counts = dict.fromkeys(("ok", "warn", "critical"), 0)
    words: dict[str, dict[str, int]] = {name: {} for name in counts}
    for combined, number in states.items():
        classes = {word: class_of(word) for word in split(combined)}
        worst = next((c for c in ("critical", "warn") if c in classes.values()), "ok")
        counts[worst] += number
        for word, name in classes.items():
            if name == worst:
                words[worst][word] = words[worst].get(word, 0) + number
    return {name: {"count": counts[name], "states": words[name]} for name in counts}
