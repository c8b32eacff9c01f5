"""Compares the cluster's volumes with the lists of their platforms."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import ALWAYS, READ, Operation, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import (
    BLANK,
    EXACT,
    INTERNAL,
    UNSET,
    Input,
    InvalidInput,
    Unset,
    at_most,
    between,
)
from calamari_api.scopes import Scope

MAX_BODY = 8 << 20
MAX_TEXT = 64 << 20
"""Bytes of all files together, after unpacking. 10,000 PersistentVolumes as JSON take 25 MB."""


class ListFile(Input):
    """Needs one of `content` and `gzip`."""

    name: Annotated[str, at_most(255)] = "list"
    """How messages name the file"""
    content: Annotated[str, BLANK, EXACT, at_most(MAX_BODY)] | Unset = UNSET
    """Its text"""
    gzip: Annotated[str, at_most(MAX_BODY)] | Unset = UNSET
    """Its bytes, compressed with gzip and encoded as Base64"""

    def check(self) -> None:
        if (self.content is UNSET) == (self.gzip is UNSET):
            raise InvalidInput.of("content", "Give exactly one of content and gzip")


class OrphanSearch(Input):
    files: Annotated[list[ListFile], between(1, 1000)]
    """The platforms' lists, as JSON, YAML, CSV or a table"""
    complete: bool = False
    """The lists cover all projects, nodes and installations that use this cluster, and have no limit"""
    hidden_scopes: Annotated[list[str], INTERNAL] = []
    """Those that the caller may not read"""


class OrphanCandidate(msgspec.Struct, kw_only=True):
    """A volume that its platform does not list."""

    resource: Annotated[str, one_of("rbd_image", "subvolume")]
    id: str
    """Its id in that resource"""
    owner: str
    """The owner that it was made for"""
    state: Annotated[str, one_of("orphan", "uncertain", "needed")]
    """`orphan`: the lists are known to have all volumes of its kind, and nothing uses it.
    `uncertain`: the lists may lack it for another reason. `needed`: a client or a clone uses it"""
    reason: str
    size: int | None
    """Its size or quota, in bytes"""
    used_bytes: int | None
    last_write: Time | None
    """When librbd last wrote to it; null for a subvolume. The kernel's client leaves no trace"""


class MissingVolume(msgspec.Struct):
    """A volume that a platform lists, and that the cluster lacks."""

    name: str
    file: str
    reason: str


class ReadList(msgspec.Struct):
    """What was found in a file."""

    file: str
    platform: str
    entries: int
    """How many volumes, snapshots or guests it lists"""
    matched: int
    """How many of them have a volume in this cluster"""
    doubts: list[str]
    """Why it may be incomplete"""


class OrphanReport(msgspec.Struct):
    """The result of the comparison. Calamari changes nothing."""

    candidates: list[OrphanCandidate]
    """The orphans come first, and the largest first among them"""
    missing: list[MissingVolume]
    lists: list[ReadList]
    notes: list[str]
    """What was not compared, and what Calamari cannot know"""


RESOURCE = Resource(
    name="orphan_search",
    scope=Scope.CLUSTER,
    combines=(Scope.RBD, Scope.CEPHFS),
    help="Finds the images and subvolumes that Kubernetes, OpenStack or Proxmox no longer list, and "
    "the volumes that they list but the cluster lacks. It changes and stores nothing.",
    row=OrphanReport,
    in_cluster=True,
    post_only=True,
    timeout=120,
    create=Operation(
        "Find volumes that Kubernetes, Proxmox or OpenStack no longer lists",
        READ,
        ALWAYS,
        OrphanSearch,
        replies={200: OrphanReport},
        harmless="It only compares lists, and changes and stores nothing.",
    ),
)
