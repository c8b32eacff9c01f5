"""The system under test: a whole Calamari on a real cluster, started and stopped for one run."""

from __future__ import annotations

import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from calamari_demo import ports, processes, reaper
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.server import ADMIN, CalamariServer

from .client import Api

SALT_OFFSET, WEB_OFFSET, DASHBOARD_OFFSET, CARBON_OFFSET, PORTS = 500, 510, 520, 530, 600


@dataclass(frozen=True)
class Stack:
    """A running Calamari and the cluster behind it."""

    api: Api
    fsid: str
    cluster: CephCluster
    server: CalamariServer

    def another_api(self) -> Api:
        """A client with a connection of its own."""
        return Api(self.server.url, ADMIN, self.server.password())

    def restart_cthulhu(self) -> None:
        """Afterwards it knows the cluster's maps, and no row of a list that it has to query."""
        self.server.restart("cthulhu")
        self.server.wait_for_cluster(self.fsid)
        time.sleep(2)
        self.api.time_of(f"cluster/{self.fsid}/pool")  # the web process connects again

    @property
    def ceph_conf(self) -> Path:
        return self.cluster.conf

    def ceph(self, *words: str) -> str:
        """The `ceph` command, as an operator would type it."""
        command = ["ceph", "-c", str(self.ceph_conf), *words]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout


@contextmanager
def scratch() -> Iterator[tuple[Path, int]]:
    """A directory with a short path, and the base of a free port range; kills its processes."""
    directory = Path(tempfile.mkdtemp(prefix="cal-bench-", dir="/tmp"))
    guard = reaper.guard(directory)
    # Playwright and Lighthouse start their own browsers, which inherit the marks for the reaper.
    marks = processes.marks(directory, "bench")
    os.environ.update(marks)
    band = ports.claim_band(PORTS)
    try:
        yield directory, band.start
    finally:
        band.release()
        for mark in marks:
            del os.environ[mark]
        guard.communicate()  # no timeout: deleting whisper files can take minutes


@contextmanager
def calamari(cluster: CephCluster, directory: Path, port: int) -> Iterator[Stack]:
    """Salt on the cluster's hosts, and Calamari; yields once the cluster is known."""
    salt = SaltCluster(directory / "salt", cluster.hosts, port + SALT_OFFSET)
    salt.start()
    server = CalamariServer(
        directory, port + WEB_OFFSET, salt.master_config, carbon_port=port + CARBON_OFFSET
    )
    try:
        server.configure()
        server.initialize()
        for name in server.services:
            server.launch(name)
        for name in server.services:
            server.wait_ready(name)
        server.wait_for_cluster(cluster.fsid)
        api = Api(server.url, ADMIN, server.password())
        yield Stack(api, cluster.fsid, cluster, server)
    finally:
        server.stop()
        salt.stop()
