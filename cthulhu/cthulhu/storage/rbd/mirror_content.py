"""Asks the agent what the snapshots of a copy hold (docs/dev/forced-promotion.md)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress

from msgspec.structs import replace

from calamari_agent.protocol.rbd_copy_content import EARLIER_DATA, NOT_KNOWN, OWN_DATA
from calamari_agent.protocol.rbd_history import Mark

from ...cluster.view import ClusterView
from ...errors import CalamariError
from . import mirror_batches
from .mirror_copies import Copy
from .mirror_pairs import is_interrupted

EXAMINE_SECONDS = 6.0
"""An image that takes longer counts as not known. The promotion itself looks without a limit."""
TIMEOUT_SECONDS = 15.0
SAMPLE = 20


class _Found:
    def __init__(self) -> None:
        self.by_key: dict[str, tuple[tuple[Mark, ...], str]] = {}
        """An answer holds while the image has the same mirror snapshots."""


def examined(view: ClusterView, pools: Mapping[int, str], copies: Sequence[Copy]) -> list[Copy]:
    """Return the copies, with `last_complete_in` for each that was interrupted."""
    found = view.state(_Found).by_key
    for copy in copies:
        if copy.key in found and found[copy.key][0] != copy.marks:
            del found[copy.key]
    asked = [copy for copy in copies if is_interrupted(copy) and copy.key not in found]
    for copy, answer in _ask(view, pools, "last_complete", asked):
        found[copy.key] = copy.marks, answer

    def with_answer(copy: Copy) -> Copy:
        marks, answer = found.get(copy.key, ((), ""))
        return replace(copy, last_complete_in=answer if marks == copy.marks else NOT_KNOWN)

    return [with_answer(copy) if is_interrupted(copy) else copy for copy in copies]


def content_at_rest(view: ClusterView, pools: Mapping[int, str], copies: Sequence[Copy]) -> str:
    """Return what the complete mirror snapshots of this cluster hold, judged by some images."""
    at_rest = [copy for copy in copies if not is_interrupted(copy)]
    sample = sorted(at_rest, key=lambda copy: copy.size)[:SAMPLE]
    answers = {answer for _, answer in _ask(view, pools, "content_at_rest", sample)}
    return next((answer for answer in (EARLIER_DATA, OWN_DATA) if answer in answers), NOT_KNOWN)


def _ask(
    view: ClusterView, pools: Mapping[int, str], action: str, copies: Sequence[Copy]
) -> list[tuple[Copy, str]]:
    """Return the copies for which the agent has an answer."""
    entries = [(copy, {"seconds": EXAMINE_SECONDS}) for copy in copies]
    with suppress(CalamariError):
        answers = mirror_batches.read(view, pools, action, entries, TIMEOUT_SECONDS)
        return [(copy, answer[0]) for copy, answer in zip(copies, answers, strict=True) if answer]
    return []
