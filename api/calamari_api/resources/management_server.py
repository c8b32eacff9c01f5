"""The servers that run Calamari: the active one and its standby."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import Time, one_of
from calamari_api.scopes import Scope


class ManagementServerRow(msgspec.Struct):
    """A server that runs Calamari."""

    id: str
    """Name of the server"""
    state: Annotated[str, one_of("active", "standby", "no_contact")]
    """The state is `no_contact` if the server has not written to the database for ten seconds"""
    address: str | None
    version: str
    active_since: Time | None
    last_contact: Time | None
    problem: str | None
    """Why the server cannot manage hosts"""

    @property
    def can_take_over(self) -> bool:
        return self.state == "standby" and self.problem is None


RESOURCE = Resource(
    name="management_server",
    scope=Scope.HOST,
    help="The servers that run Calamari: the active one, and its standby if there is one.",
    row=ManagementServerRow,
    is_global=True,
    id_pattern=r"[A-Za-z0-9][A-Za-z0-9._-]{0,254}",
)
