"""Today's agent executes the storage requests that a release has stored, on a real cluster.

Any of them could have been unfinished when the server was upgraded.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from operator import itemgetter
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from cthulhu.persistence import encryption
from tests.fixtures.ceph import NewPath
from tests.fixtures.manager import switch_module

from .database_text import rows_of
from .released import each_release_with
from .used_storage import IMAGE, MIB, NFS_CLUSTER, storage_daemons

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(1200)]

OF_STORAGE = re.compile(r'"(fs new|calamari (cephx|rbd|cephfs|subvolume|nfs|s3) )')
SUBVOLUME = ("shared", "design", "--group_name", "teams")


@pytest.fixture
def ceph(new_path: NewPath) -> Iterator[CephCluster]:
    """One of its own, since the requests leave much behind."""
    band = ports.claim_band(600)
    spec = ClusterSpec(base_port=band.start, mons=1, store="memstore")
    cluster = CephCluster.create(new_path("stored"), spec)
    try:
        cluster.wait_for_health()
        # The agent would enable them within a second of the manager's first mount. The manager then
        # restarts before it has reported that client, whose caps block its successor.
        for module in ("nfs", "snap_schedule"):
            switch_module(cluster, "enable", module)
        with storage_daemons(cluster):
            yield cluster
    finally:
        cluster.destroy()
        band.release()


def stored_commands(release: Path) -> Iterator[str]:
    """Of each request that has succeeded, as JSON."""
    rows = rows_of((release / "data/rows.jsonl").read_text(), "cthulhu_user_request")
    key = (release / "data/secret.key").read_text().strip()
    for row in sorted(rows, key=itemgetter("requested_at")):
        with patch.object(encryption, "_key", return_value=key):
            commands = json.dumps(encryption.decrypted(json.loads(row["params"])).get("commands"))
        if row["state"] == "complete" and OF_STORAGE.search(commands):
            yield commands


def tool(ceph: CephCluster, program: str, *words: str) -> Any:
    return json.loads(processes.run([program, "-c", ceph.conf, *words, "--format=json"]).stdout)


def with_todays_ids(ceph: CephCluster, commands: str) -> Any:
    """Ceph chooses the id of the image, and the last part of the subvolume's path."""
    if found := re.search(r"/volumes/teams/design/[0-9a-f-]{36}", commands):
        commands = commands.replace(
            found[0], ceph.ceph("fs", "subvolume", "getpath", *SUBVOLUME).strip()
        )
    if found := re.search(r'"name": "disk", "id": "(\w+)"', commands):
        commands = commands.replace(found[1], tool(ceph, "rbd", "info", IMAGE)["id"])
    return json.loads(commands)


@each_release_with("agent-commands.txt")
def test_they_have_their_effect(release: Path, ceph: CephCluster, load_agent: Any) -> None:
    agent = load_agent()
    for stored in stored_commands(release):
        result = agent.rados_commands(ceph.fsid, "ceph", with_todays_ids(ceph, stored))
        assert not result["error"], (stored, result["error_status"])
        if "fs new" in stored:  # cthulhu would wait for it
            assert processes.wait_until(lambda: "up:active" in str(ceph.command("fs dump")), 120, 1)

    image = tool(ceph, "rbd", "info", IMAGE)
    assert (image["size"], image["snapshot_count"]) == (16 * MIB, 2)
    assert tool(ceph, "ceph", "fs", "subvolume", "info", *SUBVOLUME)["bytes_quota"] == 10 * MIB
    (schedule,) = tool(ceph, "ceph", "fs", "snap-schedule", "status", "/volumes/teams/design")
    assert (schedule["schedule"], schedule["retention"]) == ("1d", {"d": 7})
    (export,) = tool(ceph, "ceph", "nfs", "export", "ls", NFS_CLUSTER, "--detailed")
    assert (export["pseudo"], export["access_type"]) == ("/design", "RO")
    bucket = tool(ceph, "radosgw-admin", "bucket", "stats", "--bucket=photos")
    assert (bucket["owner"], bucket["bucket_quota"]["max_size"]) == ("anna", 20 * MIB)
    users = {user["entity"] for user in ceph.command("auth ls")["auth_dump"]}
    assert users >= {"client.vms", "client.design"}
