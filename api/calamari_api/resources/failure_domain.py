"""What the loss of a host, rack or data center would do."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import CRUSH_NAME, Time
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict


class FailureDomainRow(msgspec.Struct, kw_only=True):
    """The effect of losing all OSDs below one CRUSH bucket."""

    id: str
    """Name of the bucket"""
    type: str
    """Its CRUSH type, such as host"""
    verdict: Verdict
    """ok: all data stays available, and the cluster heals by itself. warning: it does not heal by
    itself. error: clients block"""
    osds: int
    is_required: bool
    """It is a host, or a pool's rule spreads replicas over buckets of this type. Only these count
    for the safe capacity"""
    loses_quorum: bool | None
    """Too few monitors are left. Null if it is not known where they are"""
    is_marked_out: bool | None
    """The monitors mark its OSDs out by themselves. Null if their options are not known"""
    pgs_unavailable: int
    """PGs that are then below min_size, or in too few sites of a stretch pool, and block their
    clients"""
    pgs_down: int
    """Those of them that have too few replicas or shards left to be recovered"""
    pgs_degraded: int
    """PGs that lose a replica or shard, and still serve their clients"""
    pgs_cannot_heal: int | None
    """PGs that lack a replica or shard even after the OSDs are marked out. Null, like all figures of
    the recovery, if a pool's placement cannot be calculated"""
    pools: list[str]
    """The pools of the PGs that are unavailable or cannot heal"""
    fullest_osd: int | None
    """After recovery; null if no OSD is left"""
    fullest_percent: float | None
    is_too_full: bool | None
    """Recovery would stop at backfillfull_ratio"""
    safe_bytes: int | None
    """What may be stored in all, so that it would not"""
    when: Time = ""
    """Time of the maps and statistics used"""


RESOURCE = Resource(
    name="failure_domain",
    scope=Scope.OSD,
    help="The effects of losing each host, rack or data center: which PGs its loss makes unavailable, which cannot "
    "heal, and how full the fullest OSD gets.",
    row=FailureDomainRow,
    in_cluster=True,
    id_pattern=CRUSH_NAME,
    timeout=300,
)
