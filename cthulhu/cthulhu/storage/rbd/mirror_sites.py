"""Finds the other half of a mirrored image among the clusters of this server, by its `global_id`."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

import gevent
from msgspec.structs import replace

from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError, ClusterUnavailable, NoReply
from . import mirror_content, mirror_copies
from .mirror_copies import Copy, Known, Listed, Peering, Survey
from .mirror_pairs import Pair, Side
from .specs import Spec

PEER_TIMEOUT_SECONDS = 12.0
"""A failover must not wait long for the cluster that has just failed."""
SILENCE_SECONDS = 30.0
"""After such a time-out, the steps of a failover do not each wait for it again."""


class _Silence:
    until = 0.0
    error = ""


class Neighbours:
    """`MirrorWatch` gives each cluster's view access to those of all clusters."""

    def __init__(self) -> None:
        self.all: Callable[[], Sequence[ClusterView]] = tuple


def neighbours_of(view: ClusterView) -> list[ClusterView]:
    return [other for other in view.state(Neighbours).all() if other is not view]


def is_in_contact(view: ClusterView) -> bool:
    has_map = view.sync_objects.peek(SyncType.OSD_MAP) is not None
    return has_map and not view.why_stale(SyncType.OSD_MAP)


@dataclass(frozen=True)
class Site:
    """Some pools of one cluster, as they are now or else as they were last seen."""

    view: ClusterView
    pools: dict[int, str]
    survey: Survey
    error: str = ""
    """Why it could not be read."""

    @classmethod
    def read(
        cls,
        view: ClusterView,
        pools: Sequence[str],
        timeout: float,
        with_others: bool = False,
        is_urgent: bool = False,
    ) -> Site:
        """Read the pools of these names. Ceph mirrors only between pools of the same name."""
        held = view.sync_objects.peek(SyncType.OSD_MAP)
        if held is None:
            return cls(view, {}, Survey(), "Calamari has no state of it")
        found = {pool.id: pool.name for pool in held.data.pools if pool.name in pools}
        silence = view.state(_Silence)
        # The cause may have addresses, which a role for the other cluster must not see
        error = "" if is_in_contact(view) else "There is no contact with it"
        if timeout <= PEER_TIMEOUT_SECONDS and time.monotonic() < silence.until:
            error = error or silence.error
        if found and not error:
            try:
                survey = mirror_copies.read(view, found, timeout, with_others, is_urgent)
            except CalamariError as failure:
                error = failure.detail
                # Another reading may only have waited for the manager
                if is_urgent and isinstance(failure, NoReply):
                    silence.until = time.monotonic() + SILENCE_SECONDS
                    silence.error = error
            else:
                silence.until = 0.0
                return cls(view, found, survey)
        images = [copy for copy in mirror_copies.known(view).values() if copy.pool in found]
        return cls(view, found, Survey(images, pools=view.state(Known).pools), error)

    def examined(self) -> Site:
        """Return it with what a forced promotion would restore of each interrupted copy."""
        if self.error:
            return self
        images = mirror_content.examined(self.view, self.pools, self.survey.images)
        return dataclasses.replace(self, survey=replace(self.survey, images=images))

    @property
    def name(self) -> str:
        return self.view.name

    @property
    def fsid(self) -> str:
        return self.view.fsid

    @property
    def why_unread(self) -> str:
        """Return why its images are not all known as they are now; empty if they are."""
        if self.error:
            return f"{self.name} cannot be read: {self.error}"
        return f"Some images of {self.name} cannot be read" if self.survey.unread else ""

    def require_read(self, advice: str = "") -> None:
        if self.why_unread:
            raise ClusterUnavailable(self.why_unread + advice)

    @cached_property
    def copies(self) -> dict[str, Copy]:
        """Return the mirrored images by their global ids."""
        return {copy.global_id: copy for copy in self.survey.images}

    def spec_of(self, image: Listed) -> str:
        return str(Spec(self.pools[image.pool], image.namespace, image.name))

    def peering(self, pool: str) -> Peering | None:
        found = (
            self.survey.pools.get(number) for number in self.pools if self.pools[number] == pool
        )
        return next(found, None)

    def side(self, global_id: str) -> Side:
        copy = self.copies.get(global_id)
        if copy is None and self.survey.unread:  # it may be one of those
            return Side(self.name, self.view.state(Known).by_global_id.get(global_id), False)
        return Side(self.name, copy, not self.error)

    def pair(self, own: Copy, peer: Site | None) -> Pair:
        return Pair(self.spec_of(own), self.name, own, peer.side(own.global_id) if peer else None)


def read_together(
    timeouts: Mapping[ClusterView, float], pools: Sequence[str], with_others: bool, is_urgent: bool
) -> list[Site]:
    """Read the clusters at once, each for at most its seconds."""
    readers = [
        gevent.spawn(Site.read, view, pools, timeout, with_others, is_urgent)
        for view, timeout in timeouts.items()
    ]
    return [reader.get() for reader in readers]


@dataclass(frozen=True)
class Sites:
    """A cluster, and all others that have pools of the same names."""

    own: Site
    others: Sequence[Site]

    @classmethod
    def read(cls, view: ClusterView, pools: Sequence[str], expects_loss: bool) -> Sites:
        """Read all of them. With `expects_loss`, the other clusters get less time to answer.

        The reading is urgent, because comparing two sides needs no manager.
        """
        own = gevent.spawn(Site.read, view, pools, mirror_copies.TIMEOUT, False, True)
        timeout = PEER_TIMEOUT_SECONDS if expects_loss else mirror_copies.TIMEOUT
        others = read_together(
            dict.fromkeys(neighbours_of(view), timeout), pools, with_others=False, is_urgent=True
        )
        return cls(own.get(), others)

    def pair(self, own: Copy) -> Pair:
        """Pair an image with the side that has most to lose, which matters with three sites."""
        found = [site for site in self.others if own.global_id in site.copies]
        found = found or [site for site in self.others if self._is_peer(site, own)]
        pairs = [self.own.pair(own, site) for site in found]
        return max(pairs, key=_weight, default=self.own.pair(own, None))

    def _is_peer(self, site: Site, own: Copy) -> bool:
        pool = self.own.pools[own.pool]
        ours, theirs = self.own.peering(pool), site.peering(pool)
        return bool(ours and theirs and are_peered(ours, theirs))


def are_peered(first: Peering, second: Peering) -> bool:
    """Return whether the rbd-mirror of either pool has connected to the other."""
    return any(
        peer.mirror_uuid and peer.mirror_uuid == other.mirror_uuid
        for one, other in ((first, second), (second, first))
        for peer in one.peers
    )


def _weight(pair: Pair) -> tuple[bool, bool]:
    return bool(pair.other and pair.other.primary), not pair.is_proved_complete


def known_pair(
    view: ClusterView, spec: str, own: Copy, others: Sequence[ClusterView]
) -> tuple[Pair, ClusterView | None]:
    """Pair an image by the last readings, without a query. Return the other cluster, too."""
    found = [(other, other.state(Known).by_global_id.get(own.global_id)) for other in others]
    sides = [(other, copy) for other, copy in found if copy]
    if not sides:
        return Pair(spec, view.name, own, None), None
    other, copy = max(sides, key=lambda side: side[1].primary)
    is_current = is_in_contact(other) and not copy.is_outdated
    return Pair(spec, view.name, own, Side(other.name, copy, is_current)), other
