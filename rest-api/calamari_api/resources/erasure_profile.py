"""Erasure-code profiles, from the OSD map. A profile that a pool uses never changes."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import MAX_INT32, UNSET, Bytes, Input, Name, Unset, at_most, between
from calamari_api.scopes import Scope

PLUGINS = ("jerasure", "isa", "lrc", "shec", "clay")


class ErasureProfileRow(msgspec.Struct):
    """An erasure-code profile. Parameters that its plugin lacks are null."""

    id: str
    """The name"""
    name: str
    plugin: str
    technique: str | None
    k: int | None
    """Data chunks, at least 2"""
    m: int | None
    """Coding chunks: the number that may be lost"""
    l: int | None  # noqa: E741 (Ceph's name)
    """lrc: chunks in a locality group; k + m is a multiple of it"""
    c: int | None
    """shec: durability estimator, at most m"""
    d: int | None
    """clay: chunks read for a repair, from k to k + m - 1"""
    w: int | None
    """jerasure, shec: word size in bits"""
    crush_root: str | None
    """CRUSH bucket below which chunks are placed; default: `default`"""
    crush_failure_domain: str | None
    """CRUSH type across which chunks are spread; default: `host`"""
    crush_device_class: str | None
    """Only OSDs of this class"""
    pools: list[str]
    """Pools that use it"""
    parameters: dict[str, str]
    """All parameters, as Ceph stores them"""


class ErasureProfileCreate(Input):
    name: Name
    plugin: Annotated[str, one_of(*PLUGINS)] | Unset = UNSET
    """By default the cluster's (isa since Ceph 20), or jerasure if only that takes the other
    parameters"""
    technique: Annotated[str, at_most(64)] | Unset = UNSET
    """jerasure: reed_sol_van, reed_sol_r6_op, cauchy_orig, cauchy_good, liberation, blaum_roth,
    liber8tion; isa: reed_sol_van, cauchy; shec: single, multiple"""
    packetsize: Annotated[Bytes, between(1, MAX_INT32)] | Unset = UNSET
    """jerasure: bytes"""
    stripe_unit: Annotated[Bytes, between(1, MAX_INT32)] | Unset = UNSET
    """Bytes of a stripe per chunk"""
    mapping: Annotated[str, at_most(4096)] | Unset = UNSET
    """lrc, instead of k, m and l"""
    layers: Annotated[str, at_most(4096)] | Unset = UNSET
    """lrc, instead of k, m and l: a JSON string"""
    crush_steps: Annotated[str, at_most(4096)] | Unset = UNSET
    """lrc with layers: a JSON string"""
    crush_locality: Name | Unset = UNSET
    """lrc: CRUSH type that holds a locality group"""
    scalar_mds: Annotated[str, one_of("jerasure", "isa", "shec")] | Unset = UNSET
    """clay: the plugin underneath"""
    force: bool = False
    """Replace a profile of that name, unless a pool uses it"""
    k: Annotated[int, between(1, 254)] | Unset = UNSET
    m: Annotated[int, between(1, 254)] | Unset = UNSET
    l: Annotated[int, between(1, 254)] | Unset = UNSET  # noqa: E741
    c: Annotated[int, between(1, 254)] | Unset = UNSET
    d: Annotated[int, between(1, 254)] | Unset = UNSET
    w: Annotated[int, between(1, 254)] | Unset = UNSET
    crush_root: Name | Unset = UNSET
    crush_failure_domain: Name | Unset = UNSET
    crush_device_class: Name | Unset = UNSET


RESOURCE = Resource(
    name="erasure_profile",
    scope=Scope.POOL,
    help="Erasure code profiles. Parameters are validated against the plugin's rules before they "
    "are sent to the monitors. A profile cannot be updated; one that a pool uses cannot be "
    "deleted.",
    row=ErasureProfileRow,
    in_cluster=True,
    id_pattern=r"[^/]{1,255}",
    written="parameters",
    unmeasured=True,
    create=Operation("Create an erasure code profile", CREATE, WITH_KEY, ErasureProfileCreate),
    delete=Operation("Delete the profile if no pool uses it", DELETE, WITH_KEY),
)
