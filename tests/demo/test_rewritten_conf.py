"""A daemon may read the cluster's ceph.conf just while the next daemon is being added."""

from __future__ import annotations

from pathlib import Path

import pytest

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec

pytestmark = pytest.mark.thorough


def test_adding_a_daemon_leaves_the_file_alone_that_a_starting_one_has_opened(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """No daemon runs here, because a real one cannot be held between opening and reading."""
    (tmp_path / "fsid").write_text("5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001\n")
    cluster = CephCluster(tmp_path, ClusterSpec(base_port=16789))
    monkeypatch.setattr(cluster, "command", lambda prefix, **arguments: None)
    monkeypatch.setattr(cluster, "start_daemon", lambda daemon: None)
    cluster.add_mds()
    before = cluster.conf.read_text()
    with cluster.conf.open() as opened:
        cluster.add_mds()
        assert opened.read() == before
    assert "[mds.b]" in cluster.conf.read_text()
