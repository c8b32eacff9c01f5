"""The sets of caps from which an operator chooses one for a connection's key."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import one_of
from calamari_api.scopes import Scope

Profile = Annotated[str, one_of("read_only", "manage", "storage")]


class ConnectionProfileRow(msgspec.Struct):
    """A set of caps for the cephx user of a connection."""

    id: Profile
    allows: str
    """What Calamari can do with it"""
    caps: dict[str, str]
    """By service"""
    command: str
    """Creates the user `client.calamari` with these caps, and prints its keyring"""
    listing_command: str | None
    """The same with caps to list RBD images and CephFS directories; null if `caps` allow that"""


RESOURCE = Resource(
    name="connection_profile",
    scope=Scope.CLUSTER,
    help="The levels of access for a connection, each with the command that creates its key.",
    row=ConnectionProfileRow,
    is_global=True,
    serves_limited=True,
    id_pattern=r"[a-z_]{1,32}",
)
