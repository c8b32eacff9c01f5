"""Groups of CephFS subvolumes."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH
from calamari_api.inputs import Input, Name
from calamari_api.scopes import Scope


class SubvolumeGroupRow(msgspec.Struct):
    """A directory of subvolumes."""

    id: str
    """`<file system>/<name>`"""
    filesystem: str
    """Name of its file system"""
    name: str
    """Unique in its file system"""
    subvolumes: int
    """How many it has"""


class SubvolumeGroupCreate(Input):
    filesystem: Name
    name: Name
    """ASCII letters, digits and `_ . -`"""


class SubvolumeGroupRemove(Input):
    force: bool = False
    """Delete it even if it is in use (see `used_by`), or may be"""


RESOURCE = Resource(
    name="subvolume_group",
    scope=Scope.CEPHFS,
    help="Groups of CephFS subvolumes. Only an empty one can be deleted.",
    row=SubvolumeGroupRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=70,
    bulk=False,
    create=Operation("Create a subvolume group", CREATE, WITH_KEY, SubvolumeGroupCreate),
    delete=Operation("Delete the group if it is empty and unused", DELETE, WITH_KEY),
    commands={
        "remove": Operation(
            "Delete the group if it is empty", DELETE, WITH_KEY, SubvolumeGroupRemove
        )
    },
)
