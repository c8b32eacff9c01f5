"""Erasure-code profiles, from the OSD map. A profile that a pool uses never changes."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import MAX_INT32, UNSET, Bytes, Name, NewName, Unset, at_most, between
from calamari_api.resources.pool import PrintableInput
from calamari_api.risks import REPLACES_PROFILE, AcceptsRisks
from calamari_api.scopes import Scope

PLUGINS = ("jerasure", "isa", "lrc", "shec", "clay")
MAX_CHUNKS = 254
Count = Annotated[int, between(1, MAX_CHUNKS)]


class ErasureProfileRow(msgspec.Struct):
    """An erasure-code profile. Parameters that its plugin lacks are null."""

    id: str
    """The name"""
    name: str
    """Name of the profile"""
    plugin: str
    technique: str | None
    k: int | None
    """Number of data chunks, at least 2"""
    m: int | None
    """Number of coding chunks, which is how many chunks may be lost"""
    l: int | None  # noqa: E741 (Ceph's name)
    """Number of chunks in a locality group of lrc; k + m must be a multiple of it"""
    c: int | None
    """Durability estimator of shec, at most m"""
    d: int | None
    """Number of chunks that clay reads for a repair, from k to k + m - 1"""
    w: int | None
    """Word size of jerasure or shec, in bits"""
    crush_root: str | None
    """CRUSH bucket below which chunks are placed; `default` if not set"""
    crush_failure_domain: str | None
    """CRUSH type across which chunks are spread; `host` if not set"""
    crush_device_class: str | None
    """Device class of the OSDs on which chunks are placed"""
    pools: list[str]
    """Pools that use it"""
    parameters: dict[str, str]
    """All parameters, as Ceph stores them"""


class ErasureProfileCreate(AcceptsRisks, PrintableInput):
    name: NewName
    plugin: Annotated[str, one_of(*PLUGINS)] | Unset = UNSET
    """The erasure code plugin. The default is the cluster's (isa since Ceph 20), or jerasure if
    only jerasure accepts the other parameters"""
    technique: Annotated[str, at_most(64)] | Unset = UNSET
    """The plugin's technique. jerasure has reed_sol_van, reed_sol_r6_op, cauchy_orig, cauchy_good,
    liberation, blaum_roth and liber8tion; isa has reed_sol_van and cauchy; shec has single and
    multiple"""
    packetsize: Annotated[Bytes, between(1, MAX_INT32)] | Unset = UNSET
    """Size of the packets that jerasure encodes"""
    stripe_unit: Annotated[Bytes, between(1, MAX_INT32)] | Unset = UNSET
    """Amount of data in each chunk of a stripe"""
    mapping: Annotated[str, at_most(4096)] | Unset = UNSET
    """Positions of the chunks for lrc, instead of k, m and l"""
    layers: Annotated[str, at_most(4096)] | Unset = UNSET
    """Layers of lrc as a JSON string, instead of k, m and l"""
    crush_steps: Annotated[str, at_most(4096)] | Unset = UNSET
    """Steps of the CRUSH rule as a JSON string, for lrc with layers"""
    crush_locality: Name | Unset = UNSET
    """CRUSH type that holds each locality group of lrc"""
    scalar_mds: Annotated[str, one_of("jerasure", "isa", "shec")] | Unset = UNSET
    """The plugin that clay builds on"""
    force: bool = False
    """Replace an existing profile with this name, unless a pool uses it"""
    forces = (REPLACES_PROFILE,)
    k: Count | Unset = UNSET
    m: Count | Unset = UNSET
    l: Count | Unset = UNSET  # noqa: E741
    c: Count | Unset = UNSET
    d: Count | Unset = UNSET
    w: Count | Unset = UNSET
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
    delete=Operation(
        "Delete the profile if no pool uses it",
        DELETE,
        WITH_KEY,
        harmless="A profile that a pool uses is never deleted.",
    ),
)
