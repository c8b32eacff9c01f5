"""S3Gateways: whether a gateway serves the object store, and whether one should."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from calamari_agent.protocol.service_map import gateways_by_key

from .osd_map import OsdMap, Pool
from .releases import numbers
from .view import ClusterView

RETIRED_AFTER = 86400.0
"""Seconds after which a gateway that no orchestrator lists counts as removed on purpose."""
SILENCE_HOLDS = 20.0
"""Seconds for which reports that have no sample of the beacons leave the last one in force."""
DELETES_WHILE_FULL_SINCE = {18: (18, 2, 8), 19: (19, 2, 3)}
"""By release; all later releases do (https://tracker.ceph.com/issues/69723)."""


class S3Gateways:
    """Ceph keeps no record of a gateway that has left the service map, and its pools stay when it
    is removed on purpose. So the pools alone never prove that a gateway is missing."""

    def __init__(self) -> None:
        self.serving: frozenset[str] | None = None
        """The names of those in the service map that send beacons; None: not known."""
        self.last_serving: frozenset[str] = frozenset()
        self.is_listed_by_cephadm = False
        self.was_seen = False
        """One has served, and is not known to have been removed since."""
        self._silent: frozenset[str] = frozenset()
        self._sampled_at = 0.0
        self._was_deployed = False
        self._absent_since: float | None = None

    def observe(self, payload: Mapping[str, Any]) -> None:
        """Take a `ceph/cluster/<fsid>` event. An older agent lists no gateways."""
        now = time.monotonic()
        if "status" in payload or now - self._sampled_at > SILENCE_HOLDS:
            self._silent = frozenset(map(str, payload.get("silent_gateways") or ()))
            self._sampled_at = now
        names = payload.get("gateways")
        if isinstance(names, list):
            self.serving = frozenset(map(str, names)) - self._silent
        else:
            self.serving = None

    def is_missing(self, view: ClusterView, now: float) -> bool | None:
        """Return whether no gateway serves although one should; None if that is not known.

        Call it every few seconds, with monotonic seconds.
        """
        pools = pools_of(view.osd_map)
        if not pools:
            self._forget()
            return False
        if self.serving is None or view.manager_contact.lost:
            return None
        if self.serving:
            self._note_serving(view, self.serving)
            return False
        if self._absent_since is None:
            self._absent_since = now
        if self._is_deployed(view):
            self._was_deployed = True
            # Before the first gateway of a new object store has started, no client can wait for it
            return self.was_seen or any(map(_is_for_data, pools))
        if self._was_deployed or now - self._absent_since >= RETIRED_AFTER:
            self._forget()
        return self.was_seen

    def _note_serving(self, view: ClusterView, names: frozenset[str]) -> None:
        self.was_seen = True
        self._absent_since = None
        self._was_deployed |= self.is_listed_by_cephadm
        if names != self.last_serving:  # listing the deployed daemons walks all hosts
            self.last_serving = names
            self._was_deployed |= self._is_deployed(view)

    def _forget(self) -> None:
        self.was_seen = self._was_deployed = False
        self.last_serving = frozenset()

    def _is_deployed(self, view: ClusterView) -> bool:
        return self.is_listed_by_cephadm or bool(view.endpoints("rgw"))


def take_service_map(
    view: ClusterView, service_map: Mapping[str, Any], objects_by_pool: Mapping[int, int]
) -> None:
    """Take the gateways from a saved `ceph report`. The view must have its OSD map.

    A report cannot show that a gateway has run before, so objects in buckets stand for that.
    """
    gateways = view.state(S3Gateways)
    by_key = gateways_by_key(service_map)
    gateways.serving = None if by_key is None else frozenset(by_key.values())
    data_pools = filter(_is_for_data, pools_of(view.osd_map))
    gateways.was_seen = any(objects_by_pool.get(pool.id) for pool in data_pools)


def pools_of(osd_map: OsdMap) -> list[Pool]:
    """Return the pools of object stores, without `.rgw.root`, which outlasts the zones' pools."""
    pools = (pool for pool in osd_map.pools if not pool.name.endswith(".rgw.root"))
    return [pool for pool in pools if "rgw" in pool.application_metadata or ".rgw." in pool.name]


def why_deletions_wait(osd_map: OsdMap) -> str | None:
    """Return why the gateway cannot even delete now. An old one waits until no pool is full.

    The versions of the running OSDs stand for those of the gateways, which are upgraded later.
    """
    full = [pool.name for pool in pools_of(osd_map) if "full" in pool.flags]
    if not full:
        return None
    up = {osd.id for osd in osd_map.osds if osd.up}
    texts = {each.ceph_version for each in osd_map.osd_metadata if each.id in up}
    oldest = min(filter(None, map(numbers, texts)), default=None)
    if oldest is None or oldest >= DELETES_WHILE_FULL_SINCE.get(oldest[0], (20,)):
        return None
    return (
        f"A gateway of Ceph {'.'.join(map(str, oldest))} cannot delete while the pool {max(full)} "
        "is full. First free other space, or raise the full ratio or the pool's quota for a while"
    )


def _is_for_data(pool: Pool) -> bool:
    return pool.name.endswith(".data")
