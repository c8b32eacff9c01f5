"""Base of the monitoring daemons (Prometheus and others), which run as the user `ceph`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from .daemon_type import DaemonType, endpoint

if TYPE_CHECKING:
    from .site import Site

PORT = "Port; by default {}."


class MonitoringType(DaemonType):
    """A program that serves HTTP at `port`."""

    has_key = False
    port = 0

    def ports(self, options: Mapping[str, Any]) -> list[int]:
        return [int(options.get("port") or self.port)]

    def command(self, site: Site) -> list[str]:
        as_ceph = ["setpriv", "--reuid=ceph", "--regid=ceph", "--clear-groups", "--no-new-privs"]
        listen = f"--web.listen-address={endpoint(site.daemon.address, site.ports[0])}"
        return [*as_ceph, self.program, listen, *self.arguments(site)]

    def arguments(self, site: Site) -> list[str]:
        return []
