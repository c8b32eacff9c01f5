"""Salt's core grains of the server's own host."""

from __future__ import annotations

from typing import Any

from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource


class GrainsResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> dict[str, Any]:
        """Raises GatewayUnavailable, GatewayError."""
        return manager.gateway.grains()


RESOURCE = GrainsResource()
