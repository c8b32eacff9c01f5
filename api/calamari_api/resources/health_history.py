"""The history of health checks."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import Time
from calamari_api.scopes import Scope


class HealthHistoryRow(msgspec.Struct):
    """One period in which a health check was raised."""

    id: int
    code: str
    """Ceph's code of the check, such as OSD_DOWN"""
    severity: str
    """HEALTH_WARN or HEALTH_ERR"""
    message: str
    """Its worst summary: that with the highest percentage, or else the most affected objects"""
    since: Time | None = msgspec.field(name="from")
    """When Calamari first saw it"""
    until: Time | None = msgspec.field(name="to")
    """null: it is still raised"""


RESOURCE = Resource(
    name="health_history",
    scope=Scope.HEALTH,
    help="Every occurrence of a health check, newest first. A change of severity starts a new one.",
    row=HealthHistoryRow,
    in_cluster=True,
    paginated=True,
)
