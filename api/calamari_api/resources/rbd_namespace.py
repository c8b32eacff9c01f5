"""RBD pools and their namespaces."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, one_of
from calamari_api.inputs import UNSET, Id, Input, NewName, Unset
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class RbdProblem(msgspec.Struct, frozen=True):
    """Why the agent cannot list or change images."""

    code: str
    """`no_list_caps`, `no_change_caps`, `no_answer` or `unreadable`"""
    message: str
    fix: str
    """A command for an administrator; may be empty"""


class RbdNamespaceRow(msgspec.Struct):
    """A namespace of a pool with the application `rbd`. Each such pool has a default one."""

    id: str
    """`pool` for the default namespace, or `pool/name`"""
    pool: str
    name: str
    """Empty for the default namespace"""
    images: int
    size: int
    """The total size of its images"""
    used_bytes: int
    """The bytes that its images use, as far as they are known"""
    trash_images: int
    trash_bytes: int
    """The bytes that the images in its trash use, as far as they are known"""
    mirroring: str | None
    """`disabled`; `image`: where it is enabled; `pool`: all images with journaling. null: not
    known"""
    problem: RbdProblem | None
    """Why its images cannot be listed or changed"""


class RbdNamespaceCreate(Input):
    pool: Id
    """Name of the pool"""
    name: NewName
    """The namespace's name, without `/` and `@`"""


class RbdNamespaceUpdate(AcceptsRisks):
    mirroring: Annotated[str, one_of("disabled", "image", "pool")] | Unset = UNSET


RESOURCE = Resource(
    name="rbd_namespace",
    scope=Scope.RBD,
    help="The namespaces of RBD pools, with their totals, mirroring and problems of access.",
    row=RbdNamespaceRow,
    in_cluster=True,
    id_pattern=PATH,
    bulk=False,
    create=Operation(
        "Create a namespace",
        CREATE,
        WITH_KEY,
        RbdNamespaceCreate,
        harmless="A new namespace is empty, and no cephx user gets a cap for it.",
    ),
    update=Operation(
        "Change the mirroring mode of the pool or namespace", UPDATE, WITH_KEY, RbdNamespaceUpdate
    ),
    delete=Operation(
        "Delete the namespace if it is empty",
        DELETE,
        WITH_KEY,
        harmless="Ceph deletes a namespace only if it has no images, not even in its trash.",
    ),
)
