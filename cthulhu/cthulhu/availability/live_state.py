"""What the monitors and the manager report right now: the evidence of the admission check."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property

import msgspec

from calamari_agent.protocol.checks import LIVE_STATE

from ..cluster.command_output import typed
from ..cluster.manager_contact import Doubt
from ..cluster.view import ClusterView
from ..errors import NotReady

TYPES = ("mon", "mgr", "osd", "mds")
"""The daemons that are in a map. For the others, their hosts' reports are all there is."""
PENDING = "the cluster has not answered yet"


class Pg(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """A PG of one of `LiveState.osds`; or, without `epoch` and `osds`, another undersized one."""

    pool: int
    active: bool
    epoch: int | None
    """Of the OSD map that its primary had when it sent these statistics."""
    osds: tuple[int, ...]
    complete: tuple[int, ...]
    """The acting OSDs that miss no object."""
    target: tuple[int, ...] = ()
    """The up set, if it differs from the acting set."""
    id: str = ""
    """It is empty if the PG is clean, and from an agent before 2.5.0."""


class PoolLimits(msgspec.Struct, array_like=True, frozen=True):
    """A PG of a stretched pool is active only with OSDs in that many buckets of that type."""

    name: str
    min_size: int
    buckets: int = 0
    bucket_type: int = 0
    mandatory_bucket: int = 0
    """The site that has survived in stretch mode, until the other has recovered. A PG needs an OSD
    there. Only an id below 0 names a bucket."""
    buckets_after_recovery: int = 0
    """What `buckets` becomes when the present recovery of stretch mode ends; otherwise 0."""


class LiveState(msgspec.Struct, frozen=True, dict=True):
    """The fields from `osds` on are empty unless OSDs were named."""

    election_epoch: int
    quorum_since: float
    """By the clock of a monitor's host, which Ceph needs in step with the others."""
    mons: list[str]
    quorum: list[str]
    mgrs: list[str]
    mds_standbys: list[str]
    mds_ranks: list[tuple[str, list[str]]]
    """The file system of each rank, and the daemons that hold or follow it."""
    quorum_age: float | None = None
    """Seconds since the election, for which no clock need be right."""
    osds: frozenset[int] = frozenset()
    up_from: dict[int, int] = {}
    """Of the OSDs that are up."""
    unknown_pgs: int = 0
    pools: dict[int, PoolLimits] = {}
    pgs: list[Pg] = []

    @cached_property
    def pgs_by_osd(self) -> dict[int, list[int]]:
        """Return the positions in `pgs` for each OSD, without the PGs of deleted pools."""
        found: dict[int, list[int]] = {}
        for number, pg in enumerate(self.pgs):
            for osd in pg.osds if pg.pool in self.pools else ():
                found.setdefault(osd, []).append(number)
        return found

    @cached_property
    def endangered_pgs_cache(self) -> dict[tuple[int, frozenset[int]], list[int]]:
        """Return the cache that all `PgAvailability` of this state share."""
        return {}


def osd_ids(names: Iterable[str]) -> list[int]:
    return sorted({int(name.removeprefix("osd.")) for name in names if name.startswith("osd.")})


def read(view: ClusterView, names: Iterable[str]) -> LiveState:
    """What is needed to judge these daemons. Raises as `ClusterView.ask`, and NotReady for OSDs
    while some do not report: the manager would repeat the last states of their PGs."""
    osds = osd_ids(names)
    if osds and view.manager_contact.doubt is Doubt.NO_REPORTS:
        raise NotReady(Doubt.NO_REPORTS.sentence)
    command = LIVE_STATE, {"osds": osds}
    # Without `resume`: the late reply to an earlier call would be taken for the present state
    return typed(view.asker.ask([command], resume=False)[0], LiveState)
