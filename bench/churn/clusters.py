"""The clusters of the long run: two that last, and ever new ones that are connected for a while."""

from __future__ import annotations

import itertools
import time
from pathlib import Path

from calamari_demo import ports
from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import GIB, ClusterSpec, PoolSpec
from tests.fixtures.connected import access_to
from tests.incidents.lab import CEPHS_DEFAULTS

from ..stack import PORTS
from .calls import change, wait_until
from .clients import read_cluster
from .objects import LASTING_POOL, LIFETIME

WHOLE_EVERY = 4
"""One of this many passing clusters has a manager and an OSD, whose start costs much CPU time."""


class _MonitorOnly(CephCluster):
    def start_daemon(self, daemon: str) -> None:
        if daemon.startswith("mon."):
            super().start_daemon(daemon)


def claim_ports() -> int:
    """Claim the ports of one cluster until the process ends, and return the first."""
    return ports.claim_band(PORTS, 9000, 21_000).start


def small_cluster(directory: Path, port: int) -> CephCluster:
    """Create a cluster of a monitor, a manager and an OSD."""
    # Further OSDs get no PGs, so that the images stay available while they come and go
    conf = CEPHS_DEFAULTS | {
        "osd": CEPHS_DEFAULTS.get("osd", {}) | {"osd_crush_initial_weight": "0"},
        "osd.0": {"osd_crush_initial_weight": "1"},
    }
    pools = (PoolSpec(LASTING_POOL, 4),)
    spec = ClusterSpec(port, mons=1, osds=1, hosts=1, osd_size=GIB, pools=pools, extra_conf=conf)
    return CephCluster.create(directory, spec)


def connect(api: ApiClient, ceph: CephCluster) -> None:
    change(api, "POST", "connection", access_to(ceph))
    wait_for_maps(api, ceph)


def wait_for_maps(api: ApiClient, ceph: CephCluster) -> None:
    wait_until(lambda: api.rows(f"cluster/{ceph.fsid}/mon"), f"the maps of {ceph.fsid}")


class PassingClusters:
    """Each has a new fsid."""

    def __init__(self, directory: Path, api: ApiClient) -> None:
        self._directory, self._api = directory, api
        self._port = claim_ports()
        self._numbers = itertools.count(1)
        self._connected: set[str] = set()

    def connection(self) -> None:
        """Create a cluster, connect it, read it, delete the connection, and destroy the cluster."""
        spec = ClusterSpec(self._port, mons=1, osds=0, hosts=1, pools=())
        try:
            if next(self._numbers) % WHOLE_EVERY:
                self._visit(_MonitorOnly.create(self._directory, spec))
            else:
                self._visit(small_cluster(self._directory, self._port))
        finally:
            CephCluster(self._directory, spec).destroy()

    def _visit(self, ceph: CephCluster) -> None:
        self._connected.add(ceph.fsid)
        try:
            connect(self._api, ceph)
            time.sleep(LIFETIME)
            read_cluster(self._api, ceph.fsid)
        finally:
            wait_until(self.delete_connections, "the deletion of the connections")

    def delete_connections(self) -> bool:
        """Try to delete each passing connection, and return whether all are gone."""
        for fsid in sorted(self._connected):
            if self._api.delete(f"connection/{fsid}").status_code in (204, 404):
                self._connected.remove(fsid)
        return not self._connected
