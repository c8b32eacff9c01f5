"""Salt's core grains of the server's own host."""

from __future__ import annotations

from typing import Any

from cthulhu.errors import NotFound
from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource


class GrainsResource(ServiceResource):
    name = "grains"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> dict[str, Any]:
        """Raises GatewayUnavailable, GatewayError."""
        return manager.gateway.grains()

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        raise NotFound.of(self.name, identifier)


RESOURCE = GrainsResource()
