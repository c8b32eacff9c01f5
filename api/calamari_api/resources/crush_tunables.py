"""CRUSH tunables, as one object."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import UNSET, Unset, at_most, between
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

PROFILES = ("legacy", "argonaut", "bobtail", "firefly", "hammer", "jewel", "optimal", "default")
UNKNOWN = "unknown"


class CrushTunablesRow(msgspec.Struct):
    """The CRUSH tunables and their profile."""

    profile: str
    """`unknown` if the values match no profile"""
    optimal_tunables: bool
    """The values are this release's optimal profile"""
    legacy_tunables: bool
    minimum_required_version: str
    """Oldest release that clients may run"""
    choose_local_tries: int
    """Number of retries within a bucket (a legacy setting)"""
    choose_local_fallback_tries: int
    """Number of retries before all items of a bucket are tried (a legacy setting)"""
    choose_total_tries: int
    """Total number of attempts to choose an item"""
    chooseleaf_descend_once: int
    """With 1, a chooseleaf step descends into a bucket only once for each attempt"""
    chooseleaf_vary_r: int
    """With 1 or more, each attempt of a chooseleaf step varies its choice inside a bucket"""
    chooseleaf_stable: int
    """With 1, less data moves when an OSD is marked out"""
    straw_calc_version: int
    """Version of the weight calculation in straw buckets"""
    allowed_bucket_algs: int
    """Bit mask of the allowed bucket algorithms"""


class CrushTunablesUpdate(AcceptsRisks):
    profile: Annotated[str, one_of(*PROFILES, UNKNOWN)] | Unset = UNSET
    """The profile, which sets all tunables. Only the current profile, which may be `unknown`, can
    be combined with other fields"""
    choose_local_tries: Annotated[int, at_most(10000)] | Unset = UNSET
    choose_local_fallback_tries: Annotated[int, at_most(10000)] | Unset = UNSET
    choose_total_tries: Annotated[int, between(1, 10000)] | Unset = UNSET
    chooseleaf_descend_once: Annotated[int, at_most(1)] | Unset = UNSET
    chooseleaf_vary_r: Annotated[int, at_most(255)] | Unset = UNSET
    chooseleaf_stable: Annotated[int, at_most(1)] | Unset = UNSET
    straw_calc_version: Annotated[int, at_most(1)] | Unset = UNSET
    allowed_bucket_algs: Annotated[int, at_most(2**32 - 1)] | Unset = UNSET


RESOURCE = Resource(
    name="crush_tunables",
    scope=Scope.CRUSH,
    help="CRUSH tunables. Changing them moves data, often most of it.",
    row=CrushTunablesRow,
    in_cluster=True,
    singleton=True,
    unmeasured=True,
    update=Operation("Change the CRUSH tunables", UPDATE, WITH_KEY, CrushTunablesUpdate),
)
