"""A cephx user's key, sealed for the process that asks: cthulhu cannot read it."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import ALWAYS, UPDATE, Operation, Resource
from calamari_api.inputs import INTERNAL, Id, Input
from calamari_api.scopes import Scope


class CephxKey(msgspec.Struct):
    """What a client needs to connect as a cephx user."""

    user: str
    """The name of the user"""
    key: str
    """The secret"""
    pending: bool
    """Whether this is the pending key, whose first use invalidates the old key"""
    keyring: str
    """The content of /etc/ceph/ceph.<user>.keyring"""
    conf: str
    """The content of /etc/ceph/ceph.conf"""


class CephxKeyInput(Input):
    user: Id
    """The name of the cephx user, such as client.backup"""
    public_key: Annotated[str, INTERNAL] = ""
    """The secret is sealed for this key"""


RESOURCE = Resource(
    name="cephx_key",
    scope=Scope.CEPHX_KEY,
    help="Show a cephx user's key, with a keyring and a ceph.conf for its clients. It changes "
    "nothing; it is a POST so that it is audited and needs more than the right to read.",
    row=CephxKey,
    in_cluster=True,
    post_only=True,
    timeout=60,
    create=Operation(
        "Show the key of a cephx user",
        UPDATE,
        ALWAYS,
        CephxKeyInput,
        replies={200: CephxKey},
        harmless="It changes nothing, and shows the key only to a caller who may see keys.",
    ),
)
