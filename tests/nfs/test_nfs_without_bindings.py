"""The `ceph` program, which serves where Python has no librados, exports to named clients."""

from __future__ import annotations

import sys

import pytest

from calamari_demo.ceph_cluster import CephCluster
from tests.agent.test_agent_objects import no_containers
from tests.fixtures.agent import LoadAgent
from tests.fixtures.nfs import CLUSTER, nfs_pool

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]


def test_the_clients_of_an_export_are_a_named_argument(
    ceph: CephCluster, cephfs: str, load_agent: LoadAgent, monkeypatch: pytest.MonkeyPatch
) -> None:
    agent = load_agent()
    monkeypatch.setattr(sys.modules["calamari_agent.mon_client"], "HAS_RADOS", False)
    no_containers(monkeypatch)
    export = {"nfs_cluster": CLUSTER, "pseudo_path": "/a", "filesystem": cephfs, "path": "/"}
    clients = ["192.0.2.0/24", "2001:db8::5"]
    access = {"read_only": False, "squash": "none", "clients": clients, "custom": False}
    with nfs_pool(ceph):
        # It succeeds only if Ceph then shows the export with this access
        create = ["calamari nfs create", {"export": export, "access": access}]
        assert agent.rados_commands(ceph.fsid, "ceph", [create])["error_status"] == ""
