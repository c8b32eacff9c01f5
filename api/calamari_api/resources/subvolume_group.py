"""Groups of CephFS subvolumes."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH
from calamari_api.inputs import Input, Name
from calamari_api.resources.subvolume import check_new_name
from calamari_api.scopes import Scope


class SubvolumeGroupRow(msgspec.Struct):
    """A directory of subvolumes."""

    id: str
    """`<file system>/<name>`"""
    filesystem: str
    """The name of the file system"""
    name: str
    """The name, which is unique in the file system"""
    subvolumes: int
    """The number of subvolumes in the group"""


class SubvolumeGroupCreate(Input):
    name: Name
    """The new name: up to 100 ASCII letters, digits and `_ . -`"""
    filesystem: Name

    def check(self) -> None:
        check_new_name(self.name)


RESOURCE = Resource(
    name="subvolume_group",
    scope=Scope.CEPHFS,
    help="Groups of CephFS subvolumes. Only an empty one can be deleted.",
    row=SubvolumeGroupRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=70,
    bulk=False,
    create=Operation(
        "Create a subvolume group",
        CREATE,
        WITH_KEY,
        SubvolumeGroupCreate,
        harmless="It adds an empty directory under a free name.",
    ),
    delete=Operation("Delete the group if it is empty", DELETE, WITH_KEY),
    commands={"remove": Operation("Delete the group if it is empty", DELETE, WITH_KEY)},
)
