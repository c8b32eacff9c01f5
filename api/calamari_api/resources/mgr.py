"""The active and standby managers (`ceph mgr dump`)."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import HOST
from calamari_api.scopes import Scope


class MgrRow(msgspec.Struct):
    """A manager."""

    name: str
    active: bool
    """If false, the manager is a standby"""
    available: bool
    """The manager is active and serves commands"""
    server: str | None
    """FQDN of the host"""
    addr: str | None
    """null for a standby"""
    version: str | None
    """Ceph version, such as 16.2.15"""
    hostname: str | None
    """The host name that it reports"""


RESOURCE = Resource(
    name="mgr",
    scope=Scope.CLUSTER,
    help="Managers of the cluster (`ceph mgr dump`, `ceph mgr metadata`).",
    row=MgrRow,
    in_cluster=True,
    id_pattern=HOST,
)
