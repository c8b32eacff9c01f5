"""MirrorWatch: follows the copies of mirrored images for the alert, even while nobody looks."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import gevent
import msgspec

from ...base.hooks import Hooks, Listeners
from ...base.timers import scaled
from ...cluster.monitor import ClusterMonitor
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError, listed
from ...monitoring.alerts.measures import Sampled
from ...persistence import mirror_copies as table
from ...persistence.store import Store
from . import mirror_copies
from .cache import rbd_pools
from .mirror_copies import REASONS, Copy, Known, known
from .mirror_pairs import Pair, has_own_writes
from .mirror_sites import Neighbours, is_in_contact
from .mirror_verdicts import judge_known
from .specs import Spec

log = logging.getLogger(__name__)

EVERY, WHILE_NONE = scaled(30.0), scaled(600.0)
"""Seconds between two readings; the second for a cluster without mirrored images."""

_decode = msgspec.json.Decoder(dict[str, Copy]).decode


class Delay(NamedTuple):
    minutes: float
    why: str


@dataclass
class _Rounds:
    began: float = field(default_factory=time.monotonic)
    changes: int | None = None
    """`view.changes` when the last began."""
    running: Any = None
    stored: dict[str, Copy] = field(default_factory=dict)


class MirrorWatch:
    def __init__(self, store: Store, clusters: Callable[[], list[ClusterMonitor]]) -> None:
        self._store, self._clusters = store, clusters
        self._rounds: dict[str, _Rounds] = {}
        self.after_round = Listeners[[str]]()
        """The mirrored images of this cluster have been read. It may block."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self._restore)
        hooks.on_cluster_added.append(lambda _: self._introduce())
        hooks.on_tick.append(self._tick)
        hooks.on_forget_cluster.append(self._forget)

    def delays(self, fsid: str) -> dict[str, Delay | None] | None:
        """By the id of each mirrored image. None: not known."""
        if (view := self._view_with_copies(fsid)) is None:
            return None
        pools = rbd_pools(view)
        return {
            str(Spec(pools[each.pool], each.namespace, each.name)): _delay(each)
            for each in known(view).values()
            if each.pool in pools
        }

    def troubled(self, fsid: str, problems: Collection[str]) -> Sampled | None:
        """Count for an alert the images that have one of these problems. None: not known.

        If both clusters are connected, only one of them counts an image.
        """
        view = self._view_with_copies(fsid)
        if view is None or not is_in_contact(view):
            return None
        judged = [*judge_known(view, rbd_pools(view))]
        found = sorted(
            (pair.spec, judgement.verdict.reason)
            for _, pair, judgement in judged
            if judgement.problem in problems and _is_counted_here(pair)
        )
        if not found:
            # Two primaries do not end because one of them can no longer be read
            is_known = not any(
                copy.is_outdated or (copy.primary and judgement.problem == "peer_lost")
                for copy, _, judgement in judged
            )
            return Sampled([fsid], {fsid: 0.0} if is_known else {}, {})
        reason = f"{listed([spec for spec, _ in found], 3)}: {found[0][1]}"
        return Sampled([fsid], {fsid: float(len(found))}, {}, reasons={fsid: reason})

    def _view_with_copies(self, fsid: str) -> ClusterView | None:
        for view in self._views():
            is_read = view.state(Known).copies is not None
            if view.fsid == fsid and is_read and view.sync_objects.peek(SyncType.OSD_MAP):
                return view
        return None

    def _views(self) -> list[ClusterView]:
        return [cluster.view for cluster in self._clusters()]

    def _introduce(self) -> None:
        for view in self._views():
            view.state(Neighbours).all = self._views

    def _restore(self) -> None:
        self._introduce()
        stored = self._store.run(table.load)
        for cluster in self._clusters():
            if cluster.fsid in stored:
                cluster.view.state(Known).copies = _decode(stored[cluster.fsid])
                self._rounds[cluster.fsid] = _Rounds(stored=known(cluster.view))

    def _tick(self) -> None:
        for cluster in self._clusters():
            rounds = self._rounds.setdefault(cluster.fsid, _Rounds())
            if not rounds.running:
                rounds.running = gevent.spawn(self._round, cluster.view, rounds)

    def _round(self, view: ClusterView, rounds: _Rounds) -> None:
        every = EVERY if known(view) or rounds.changes != view.changes else WHILE_NONE
        try:
            if time.monotonic() - rounds.began >= every:
                rounds.began, rounds.changes = time.monotonic(), view.changes
                mirror_copies.refresh(view, rbd_pools(view))
                if known(view):
                    self.after_round(view.fsid)
        except CalamariError as error:
            log.debug("Reading the mirrored images of %s: %s", view.name, error)
        # Readers of the list refresh it, too
        copies = known(view)
        if copies != rounds.stored and self._rounds.get(view.fsid) is rounds:
            self._store.run(table.save, view.fsid, msgspec.json.encode(copies))
            rounds.stored = copies

    def _forget(self, fsid: str) -> None:
        self._rounds.pop(fsid, None)
        self._store.run(table.forget_cluster, fsid)


def _is_counted_here(pair: Pair) -> bool:
    """Return whether this is the side that has the copy, or that would have to give way."""
    if pair.peer is None or pair.other is None or not pair.peer.is_current:
        return True
    if has_own_writes(pair.own) and has_own_writes(pair.other):
        return not pair.is_promoted_last or bool(pair.reversed.is_promoted_last)
    return not has_own_writes(pair.own)


def _delay(copy: Copy) -> Delay | None:
    """By how much the copy is older than its interval."""
    if copy.why_unknown:
        return None
    when = mirror_copies.iso(copy)
    parts = (
        f"the copy is from {when}" if when else "the age of the copy is not known",
        REASONS.get(copy.problem or ""),
        copy.description,
    )
    return Delay(copy.overdue // 60, "; ".join(filter(None, parts)))
