"""`calamari orphans` on real subvolumes. No ceph-csi runs: the test gives them its names."""

from __future__ import annotations

import time

import pytest

from tests.fixtures import nfs
from tests.fixtures.cephfs import agent_with_mds_cap, wait_until_served
from tests.fixtures.changes import carried_out
from tests.fixtures.release import ceph_release
from tests.fixtures.subvolumes import Subvolumes

from .lists import kubectl, persistent_volume, uid

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(400)]


def name_of(key: str) -> str:
    return f"csi-vol-{uid(key)}"


def volume_object(key: str, **attributes: str) -> dict:
    made = persistent_volume(key)
    made["spec"]["csi"]["driver"] = "rook-ceph.cephfs.csi.ceph.com"
    made["spec"]["csi"]["volumeAttributes"] = {"subvolumeName": name_of(key), **attributes}
    return made


@pytest.fixture
def subvolumes(calamari, cephfs):
    with agent_with_mds_cap(calamari.cluster), nfs.nfs_cluster(calamari):
        wait_until_served(calamari, cephfs)
        with Subvolumes.of(calamari, cephfs) as made:
            yield made


def test_a_subvolume_with_a_snapshot_an_export_or_an_earmark_is_no_orphan(calamari, subvolumes):
    unlisted = "orphan", "backed up", "retained", "exported", "earmarked"
    for key in (*unlisted, "behind a shallow volume"):
        subvolumes.ceph("create", name_of(key))
    for key in ("backed up", "retained"):
        subvolumes.ceph("snapshot create", name_of(key), snap_name=f"csi-snap-{uid(key)}")
    subvolumes.ceph("rm", name_of("retained"), retain_snapshots=True)
    ids = {key: f"{subvolumes.filesystem}/_nogroup/{name_of(key)}" for key in unlisted}
    export = {"pseudo_path": "/files", "subvolume": ids["exported"], "clients": ["192.0.2.0/24"]}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("nfs_export"), export), 150)
    expected = {"backed up": "Velero", "retained": "Velero", "exported": "NFS export /files"}
    if ceph_release() >= 20:
        subvolumes.ceph("earmark rm", name_of("exported"))  # as if an older release had exported it
        subvolumes.ceph("earmark set", name_of("earmarked"), earmark="smb.cluster.office")
        expected["earmarked"] = "earmark smb.cluster.office"
    time.sleep(1.1)  # Ceph's times are whole seconds
    subvolumes.ceph("create", name_of("listed"))
    # A read-only claim of a snapshot is shallow by default, without the attribute backingSnapshot
    path = f"/volumes/_nogroup/{name_of('behind a shallow volume')}/"
    text = kubectl("json", [volume_object("listed"), volume_object("shallow", subvolumePath=path)])

    def search():
        body = {"files": [{"content": text}], "complete": True}
        report = calamari.admin.post(calamari.cluster_path("orphan_search"), body).json()
        return report["lists"][0]["matched"] == 2 and report

    report = calamari.wait_for(search, 30, 1)
    rows = {row["id"]: row for row in report["candidates"]}
    assert rows.keys() == {*ids.values()}
    assert rows[ids["orphan"]]["state"] == "orphan", rows
    for key, reason in expected.items():
        assert rows[ids[key]]["state"] == "uncertain", key
        assert reason in rows[ids[key]]["reason"]
    assert report["missing"] == []
