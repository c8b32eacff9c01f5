"""CRUSH buckets, which the original calls nodes."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.common import AT
from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import CRUSH_NAME
from calamari_api.inputs import MAX_INT32, UNSET, Input, Int32, Name, Unset, between, matching
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class CrushItemRow(msgspec.Struct, gc=False):
    id: int
    """OSDs have ids from 0, buckets below 0"""
    weight: float
    pos: int


class CrushNodeRow(msgspec.Struct, gc=False):
    """A CRUSH bucket and its items."""

    bucket_type: str
    """Type of the bucket, such as host or rack"""
    hash: str
    name: str
    """Name of the bucket"""
    weight: float
    """By convention 1.0 for 1 TiB"""
    alg: str
    items: list[CrushItemRow]
    """OSDs and buckets in it"""
    id: int


class CrushParent(Input):
    type: Name
    """Type of the bucket, such as host or rack"""
    name: Name
    """Name of the bucket"""


class CrushItemInput(Input):
    id: Annotated[int, between(-MAX_INT32, MAX_INT32)]
    """Id of an OSD, or the negative id of a bucket"""
    weight: Annotated[float, between(0.0, 65535.0)] | Unset = UNSET
    """CRUSH weight of an OSD; unchanged if omitted. A bucket's weight is the sum of its items"""
    pos: Int32 | Unset = UNSET
    """This value is ignored"""


class CrushNodeUpdate(AcceptsRisks):
    name: Annotated[Name, matching(CRUSH_NAME)] | Unset = UNSET
    bucket_type: Name | Unset = UNSET
    items: list[CrushItemInput] | Unset = UNSET
    """The complete list of items. New items are moved here. An omitted OSD is removed from the
    CRUSH map; an omitted bucket becomes a root, or is removed if it is empty"""
    id: Annotated[int, between(-MAX_INT32, MAX_INT32)] | Unset = UNSET
    """Id of the bucket. Ceph assigns it, and it cannot be changed"""


class CrushNodeCreate(CrushNodeUpdate, kw_only=True):
    name: Annotated[Name, matching(CRUSH_NAME)]
    bucket_type: Name
    items: list[CrushItemInput]
    """Items to move into the bucket"""
    parent: Annotated[int, between(-MAX_INT32, -1)] | Unset = UNSET
    """Id of the parent bucket; if omitted, the bucket is a root"""


class CrushNodeMove(AcceptsRisks):
    to: CrushParent
    """The new parent bucket"""


class CrushNodeRename(Input):
    name: Annotated[Name, matching(CRUSH_NAME)]
    """New name of the bucket"""


class CrushNodeReweight(AcceptsRisks):
    weight: Annotated[float, between(0.0, 65535.0)]
    """New CRUSH weight of each OSD below the bucket"""


RESOURCE = Resource(
    name="crush_node",
    scope=Scope.CRUSH,
    help="CRUSH buckets (racks, hosts and so on) and their items. A moved OSD keeps its location "
    "when it restarts. Only an empty bucket that no rule uses can be deleted.",
    row=CrushNodeRow,
    in_cluster=True,
    query=(AT,),
    id_pattern=r"-?[0-9]{1,10}",
    written="weight",
    unmeasured=True,
    create=Operation("Create a CRUSH bucket", CREATE, WITH_KEY, CrushNodeCreate),
    update=Operation("Change the CRUSH bucket or its items", UPDATE, WITH_KEY, CrushNodeUpdate),
    delete=Operation(
        "Delete the CRUSH bucket if it is empty",
        DELETE,
        WITH_KEY,
        harmless="Only an empty bucket is deleted.",
    ),
    commands={
        "move": Operation(
            "Move the CRUSH bucket to another parent", UPDATE, WITH_KEY, CrushNodeMove
        ),
        "rename": Operation(
            "Rename the CRUSH bucket",
            UPDATE,
            WITH_KEY,
            CrushNodeRename,
            harmless="Rules refer to a bucket by its id.",
        ),
        "reweight": Operation(
            "Set the CRUSH weight of each OSD below the bucket", UPDATE, WITH_KEY, CrushNodeReweight
        ),
    },
)
