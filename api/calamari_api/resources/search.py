"""The search over all clusters."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.clusters import LABEL, Cluster
from calamari_api.declaration import Parameter, Resource
from calamari_api.inputs import at_most
from calamari_api.scopes import Scope

SEARCHED = {
    "cluster": Scope.CLUSTER,
    "server": Scope.HOST,
    "osd": Scope.OSD,
    "pool": Scope.POOL,
    "health_check": Scope.HEALTH,
    "flag": Scope.CONFIG,
    "config_option": Scope.CONFIG,
    "filesystem": Scope.CEPHFS,
    "subvolume": Scope.CEPHFS,
    "rbd_image": Scope.RBD,
    "bucket": Scope.S3,
    "s3_user": Scope.S3,
}


class Hit(msgspec.Struct):
    """An object that matches."""

    fsid: str
    cluster: str
    """The cluster's name"""
    resource: str
    id: str
    name: str
    hint: str
    """Such as the host of an OSD, or the owner of an image"""


class SearchGap(msgspec.Struct):
    """What could not be searched, or only as it last was."""

    fsid: str
    cluster: str
    resource: str | None
    """null: all of this cluster"""
    reason: str


class SearchRow(msgspec.Struct):
    """The result of a search."""

    hits: list[Hit]
    """The 50 best"""
    count: int
    """How many objects match"""
    gaps: list[SearchGap]


RESOURCE = Resource(
    name="search",
    scope=Scope.CLUSTER,
    combines=tuple(sorted(set(SEARCHED.values()) - {Scope.CLUSTER})),
    help="Objects of all clusters by their names: hosts, OSDs, pools, health checks, flags, options, "
    "file systems, subvolumes, images, buckets and S3 users.",
    row=SearchRow,
    is_global=True,
    singleton=True,
    serves_limited=True,
    query=(
        Parameter("text", Annotated[str, at_most(200)], "Words that must all occur, in any case"),
        Parameter("prefer", Cluster, "The cluster whose objects come first among equal matches"),
        Parameter(
            "storage",
            bool,
            "Also search what has to be read from Ceph. With false, the search never waits",
        ),
        LABEL,
    ),
)
