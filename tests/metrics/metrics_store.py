"""Hosts with Diamond and a carbon-cache of their own, and what its whisper files hold."""

from __future__ import annotations

import configparser
import signal
import sys
import time
from pathlib import Path
from typing import Any

import whisper

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.diamond_hosts import DiamondHosts
from cthulhu.config import Config
from cthulhu.metrics.carbon_files import files
from tests.fixtures.whisper_files import is_created

CARBON = "carbon-cache"
# Seconds for which carbon's files keep points of these short intervals, and a little less
FINE = 6 * 3600 - 600


class MetricsStore:
    """carbon-cache (three ports from `port` on) and one Diamond for each host of `cluster`."""

    def __init__(self, directory: Path, cluster: CephCluster, port: int, interval: int) -> None:
        self.directory = directory.resolve()
        self.cluster = cluster
        self.interval = interval
        self.port = port
        self.diamond = DiamondHosts(directory / "diamond", cluster.hosts, port, interval)
        self._config = self.directory / "calamari.conf"
        self._children: list[Any] = []

    def start(self) -> None:
        for name in ("state", "run", "log"):
            (self.directory / name).mkdir(parents=True, exist_ok=True)
        parser = configparser.ConfigParser(interpolation=None)
        parser["calamari"] = {
            f"{name}_dir": str(self.directory / name) for name in ("state", "run", "log")
        }
        parser["graphite"] = {
            "carbon_line": f"{ports.LOOPBACK}:{self.port}",
            "carbon_query": f"{ports.LOOPBACK}:{self.port + 2}",
            "interval": str(self.interval),
            "preallocate": "false",
        }
        with self._config.open("w") as file:
            parser.write(file)
        config = Config.load(self._config)
        config.carbon_config.mkdir(exist_ok=True)
        for name, text in files(config).items():
            (config.carbon_config / name).write_text(text)
        self.start_carbon()
        self.diamond.start()

    def start_carbon(self) -> None:
        """Returns when it listens."""
        argv = [sys.executable, "-m", "cthulhu.metrics.carbon_process"]
        environment = {"CALAMARI_CONFIG": str(self._config)}
        log = self.directory / "log/carbon.log"
        self._children.append(
            processes.spawn(self.directory, CARBON, argv, log=log, environment=environment)
        )
        assert processes.wait_until(lambda: not ports.is_free(self.port), 30), log.read_text()

    def kill_carbon(self) -> None:
        processes.end(self.directory, [CARBON], number=signal.SIGKILL)

    def stop(self) -> None:
        self.diamond.stop()
        processes.end(self.directory, [CARBON])
        for child in self._children:
            child.poll()

    # -- what is stored --------------------------------------------------------------------------

    @property
    def whisper(self) -> Path:
        return self.directory / "state/graphite/whisper"

    def names(self) -> set[str]:
        """Every series that was ever made."""
        return {
            ".".join(path.relative_to(self.whisper).with_suffix("").parts)
            for path in self.whisper.rglob("*.wsp")
        }

    def points(self, name: str, since: float, until: float) -> dict[int, float | None]:
        """Each interval that began in (since, until], None where nothing was stored.

        `name` without `ceph.cluster.<fsid>.` for what is the cluster's.
        """
        whole = name if name.startswith("servers.") else f"ceph.cluster.{self.cluster.fsid}.{name}"
        path = self.whisper / (whole.replace(".", "/") + ".wsp")
        if not is_created(path):
            return {}
        # of an earlier start whisper takes points of another time round
        start = max(int(since) - self.interval, int(time.time()) - FINE)
        fetched = whisper.fetch(str(path), start, int(until), archiveToSelect=self.interval)
        if fetched is None:
            return {}
        (first, _, step), values = fetched
        stored = {first + step * place: value for place, value in enumerate(values)}
        return {at: value for at, value in stored.items() if since < at <= until}

    def wait_for(self, name: str, since: float, timeout: float = 60) -> float:
        """The first value of a series after `since`; fails when there is none in time."""
        found: list[float] = []

        def there() -> bool:
            values = self.points(name, since, time.time() + self.interval).values()
            found[:] = [value for value in values if value is not None]
            return bool(found)

        assert processes.wait_until(there, timeout, 0.25), f"no point of {name} in {timeout:g} s"
        return found[0]
