"""node-exporter: host metrics for Prometheus."""

from __future__ import annotations

from ..monitoring import PORT, MonitoringType


class NodeExporter(MonitoringType):
    name = "node-exporter"
    program = "prometheus-node-exporter"
    packages = ("prometheus-node-exporter",)
    default_count = None
    port = 9100
    package_units = (program,)
    options = {"port": PORT.format(port)}


TYPE = NodeExporter()
