"""Usable and safe capacity."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import Time
from calamari_api.scopes import Scope
from calamari_api.space_left import SpaceLeft
from calamari_api.verdict import Verdict


class BalanceStep(msgspec.Struct):
    """What balancing gives for a limit on the bytes that it moves."""

    moved_bytes: int
    """Use it as `max_bytes` of a movement"""
    usable_bytes: int


class CapacityRow(msgspec.Struct, kw_only=True):
    """Sizes count data once, without its replicas, and assume that all pools grow alike."""

    when: Time
    """Time of the maps and statistics used"""
    stored_bytes: int
    """Of objects and their omap"""
    usable_bytes: int | None
    """What can still be stored until the first OSD is full. Null while nothing is stored, because it
    depends on which pools grow"""
    imbalance_bytes: int
    """What balancing would add to that"""
    balancing: list[BalanceStep]
    """From no move to the last that is worth its cost"""
    host_verdict: Verdict
    """The worst of the hosts in `failure_domain`, and of those that have only monitors"""
    survives_host: bool | None
    """No PG becomes unavailable and the quorum holds, whichever host is lost. Null: not known"""
    heals_host: bool | None
    """Also, the monitors mark its OSDs out, each PG gets its replicas back, and no OSD passes
    backfillfull_ratio. Null: not known"""
    safe_bytes: int | None
    """What may be stored in all, so that any failure domain can be lost without an OSD passing
    backfillfull_ratio. Null while nothing is stored, if no OSD would be left, or if a pool's
    placement cannot be calculated"""
    safe_limited_by: str | None
    """The failure domain whose loss decides that"""
    safe_reached_at: Time | None = None
    """When `stored_bytes` reaches `safe_bytes` at the past growth rate. Null if that is over ten
    years away, or with less than an hour of history"""
    warnings: list[str]
    """What the figures leave out, and why"""
    space_left: SpaceLeft | None = None
    """As in `df`"""


RESOURCE = Resource(
    name="capacity",
    scope=Scope.OSD,
    help="The usable space, the space lost to imbalance, and the safe capacity, calculated from "
    "the CRUSH map and the real sizes of PGs and OSDs.",
    row=CapacityRow,
    in_cluster=True,
    singleton=True,
    timeout=300,
)
