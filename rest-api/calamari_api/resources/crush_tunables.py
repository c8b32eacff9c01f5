"""CRUSH tunables, as one object."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import UNSET, Input, Unset, at_most, between
from calamari_api.scopes import Scope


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
    choose_local_fallback_tries: int
    choose_total_tries: int
    chooseleaf_descend_once: int
    chooseleaf_vary_r: int
    chooseleaf_stable: int
    straw_calc_version: int
    allowed_bucket_algs: int
    """Bit 1 << algorithm for each"""


class CrushTunablesUpdate(Input):
    profile: (
        Annotated[
            str,
            one_of(
                "legacy",
                "argonaut",
                "bobtail",
                "firefly",
                "hammer",
                "jewel",
                "optimal",
                "default",
                "unknown",
            ),
        ]
        | Unset
    ) = UNSET
    """Sets all tunables. Only the present profile, which may be `unknown`, can be combined with
    other fields"""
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
