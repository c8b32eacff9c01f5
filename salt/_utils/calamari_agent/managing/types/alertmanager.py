"""Alertmanager, which routes Prometheus alerts."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from ..monitoring import PORT, MonitoringType

if TYPE_CHECKING:
    from ..site import Site


class Alertmanager(MonitoringType):
    name = "alertmanager"
    program = "prometheus-alertmanager"
    packages = ("prometheus-alertmanager",)
    stateful = True
    port = 9093
    more_ports = ("9094/tcp", "9094/udp")
    package_units = (program,)
    options = {
        "port": PORT.format(port),
        "webhooks": "URLs that get each alert.",
        "peers": "The other Alertmanagers, as a list of `host:9094`.",
    }

    def prepare(self, site: Site) -> None:
        webhooks = [{"url": url} for url in site.daemon.options.get("webhooks") or []]
        configuration = {
            "route": {"receiver": "default", "group_by": ["alertname"]},
            "receivers": [{"name": "default", "webhook_configs": webhooks}],
        }
        site.write("alertmanager.yml", json.dumps(configuration, indent=2))  # JSON is YAML

    def arguments(self, site: Site) -> list[str]:
        place = site.directory
        peers = [f"--cluster.peer={peer}" for peer in site.daemon.options.get("peers") or []]
        if ":" in site.daemon.address:  # by default it meets its peers by IPv4 alone
            peers.append(f"--cluster.listen-address=[{site.daemon.address}]:9094")
        return [f"--config.file={place}/alertmanager.yml", f"--storage.path={place}/data", *peers]


TYPE = Alertmanager()
