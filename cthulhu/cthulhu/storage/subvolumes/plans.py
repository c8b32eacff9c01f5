"""Builds the plans for subvolumes, groups and snapshots."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from calamari_agent.protocol.subvolumes import PREFIX, SubvolumeId

from ...requests.plan import Plan
from ...requests.query_expectations import AnswerHas
from .kinds import SubvolumeChange


def plan(
    headline: str,
    verb: str,
    place: SubvolumeId,
    arguments: Mapping[str, Any],
    words: Sequence[str],
    proof: Sequence[AnswerHas],
    about: Sequence[str] = (),
) -> Plan:
    """`verb` is the agent's command, and `words` are the equivalent command line."""
    return Plan(
        kind=SubvolumeChange.name,
        headline=headline,
        commands=[(f"{PREFIX} {verb}", {"id": str(place), **arguments, "__words__": list(words)})],
        asks=list(proof),
        about=list(about),
    )


def answers(verb: str, place: SubvolumeId, value: Any, present: bool = True) -> AnswerHas:
    """Expects that the agent's answer to `verb` has `value`, or lacks it."""
    return AnswerHas((f"{PREFIX} {verb}", {"id": str(place)}), value, present)
