"""The perf counters of this host's Ceph daemons (docs/metrics.md)."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from diamond.collector import Collector

from calamari_diamond.daemons import DaemonWatch
from calamari_diamond.settings import listed


class CephDaemonCollector(Collector):
    """Reads `perf dump` from the admin sockets of mon, mgr, OSD, MDS and RGW daemons."""

    def get_default_config_help(self) -> Any:
        return {
            **super().get_default_config_help(),
            "run_dirs": "Directories of admin sockets; their subdirectories are searched, too",
            "socket_timeout": "Timeout of each admin socket command, in seconds",
            "detail": "essential (those of the graphs), useful (Ceph's priority 5 and more), all",
        }

    def get_default_config(self) -> Any:
        return {
            **super().get_default_config(),
            "path_prefix": "",
            "run_dirs": "/var/run/ceph",
            "socket_timeout": 3,
            "detail": "useful",
        }

    def process_config(self) -> None:
        super().process_config()
        self._watch = DaemonWatch(
            [Path(path) for path in listed(self.config["run_dirs"])],
            timeout=float(self.config["socket_timeout"]),
            detail=self.config["detail"],
        )

    def get_metric_path(self, name: str, instance: str | None = None) -> str:
        """No host prefix: the series belong to the cluster."""
        return name

    def collect(self) -> None:
        self._watch.collect(lambda name, value: self.publish(name, float(value), precision=6))
