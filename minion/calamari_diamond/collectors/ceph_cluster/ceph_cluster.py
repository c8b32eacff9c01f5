"""Cluster-wide metrics, published by the quorum leader's host (docs/metrics.md)."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from diamond.collector import Collector, str_to_bool

from calamari_agent.settings import Settings
from calamari_diamond.leader import Access, LeaderWatch
from calamari_diamond.settings import listed

# Connecting can be slow on a busy host, however short the interval
MIN_TIMEOUT = 5


class CephClusterCollector(Collector):
    """Pools, space, client IO, recovery, placement groups, OSDs, monitors, health, RBD images."""

    def get_default_config_help(self) -> Any:
        return {
            **super().get_default_config_help(),
            "run_dirs": "Directories of admin sockets; their subdirectories are searched, too",
            "ceph_conf": "Patterns of ceph.conf files",
            "client": "The cephx user; falls back to client.admin",
            "keyring": "Its keyring; empty: Ceph's default",
            "timeout": "Command timeout in seconds",
            "state_dir": "Where totals are saved across restarts; empty: not saved",
            "rbd_images": "Collect the busiest RBD images, which makes the OSDs count by image",
        }

    def get_default_config(self) -> Any:
        return {
            **super().get_default_config(),
            "path_prefix": "",
            "run_dirs": "/var/run/ceph",
            "ceph_conf": "/etc/ceph/*.conf",
            "client": "client.calamari",
            "keyring": "",
            "timeout": 10,
            "state_dir": "",
            "rbd_images": True,
        }

    def process_config(self) -> None:
        super().process_config()
        interval = float(self.config["interval"])
        access = Access(
            run_dirs=[Path(path) for path in listed(self.config["run_dirs"])],
            settings=Settings(
                ceph_conf=tuple(listed(self.config["ceph_conf"])),
                client_name=self.config["client"],
                keyring=_path(self.config["keyring"]),
                command_timeout=max(MIN_TIMEOUT, int(min(float(self.config["timeout"]), interval))),
            ),
            state_dir=_path(self.config["state_dir"]),
        )
        rbd_images = str_to_bool(self.config["rbd_images"])
        self._watch = LeaderWatch(access, self.get_hostname(), interval, rbd_images)

    def has_saved_totals(self) -> bool:
        """The runner then skips the warm-up collection, which would overwrite the saved totals."""
        return self._watch.has_saved_totals()

    def get_metric_path(self, name: str, instance: str | None = None) -> str:
        """No host prefix: the series belong to the cluster."""
        return name

    def collect(self) -> None:
        self._watch.collect(lambda name, value: self.publish(name, float(value), precision=6))


def _path(text: str) -> Path | None:
    return Path(text) if text else None
