"""What an SMB share needs is in use, even while Samba has nothing mounted.

Ceph's manager module `smb` is real. It is told to deploy nothing, so no Samba runs.
"""

from __future__ import annotations

import pytest

from calamari_demo.ceph_bootstrap import MGR_MODULES
from tests.fixtures.cephfs import agent_with_mds_cap, wait_until_served
from tests.fixtures.changes import pool_named
from tests.fixtures.manager import restart_by, switch_module
from tests.fixtures.release import ceph_release
from tests.fixtures.subvolumes import Subvolumes

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(600)]

POOL = ".smb"


@pytest.fixture
def volumes(calamari, cephfs):
    if ceph_release() < 20:
        pytest.skip("earmarks and the module smb are new in Ceph 20")
    with agent_with_mds_cap(calamari.cluster):
        wait_until_served(calamari, cephfs)
        with Subvolumes.of(calamari, cephfs) as made:
            made.ceph("create")
            yield made


@pytest.fixture
def smb_pool(calamari, volumes):
    """Create the SMB cluster `office`, and give the path of the pool that Ceph makes for it."""
    ceph = calamari.cluster
    calamari.ceph("config", "set", "mgr", "mgr/smb/update_orchestration", "false", "--force")
    link = ceph.directory / "mgr_modules/smb"
    if not link.is_symlink():
        link.symlink_to(MGR_MODULES / "smb")
    restart_by(ceph, "mgr module enable", module="smb", force=True)
    try:
        calamari.wait_for(lambda: "[" in ceph.ceph("smb", "cluster", "ls", check=False), 120, 1)
        calamari.ceph("smb", "cluster", "create", "office", "user", "--define-user-pass=ann%secret")
        yield f"pool/{calamari.wait_for(lambda: pool_named(calamari, POOL), 60)['id']}"
    finally:
        switch_module(ceph, "disable", "smb")
        ceph.command("osd pool delete", pool=POOL, pool2=POOL, yes_i_really_really_mean_it=True)
        calamari.wait_for(lambda: not pool_named(calamari, POOL), 60)


def used_by(calamari, path, query="?fresh=true"):
    reply = calamari.admin.get(calamari.cluster_path(f"used_by/{path}{query}"))
    assert reply.status_code == 200, reply.text
    return reply.json()


def smb_users(calamari, path, query="?fresh=true"):
    found = used_by(calamari, path, query)
    assert [gap for gap in found["unknown"] if gap["damaged"]] == []
    return [row["name"] for row in found["dependents"] if row["kind"].startswith("smb_")]


def remove(calamari, path):
    reply = calamari.admin.post(calamari.cluster_path(f"{path}/command/remove"), {})
    assert reply.status_code == 409, reply.text
    return reply.json()["detail"]


def test_an_earmark_for_smb_keeps_an_empty_subvolume(calamari, volumes):
    subvolume = f"subvolume/{volumes.id}"
    assert not used_by(calamari, subvolume)["in_use"]
    volumes.ceph("earmark set", earmark="smb.cluster.office")
    assert smb_users(calamari, subvolume) == ["(earmark smb.cluster.office)"]
    assert "SMB cluster (earmark smb.cluster.office)" in remove(calamari, subvolume)
    volumes.ceph("earmark rm")
    assert not used_by(calamari, subvolume)["in_use"]


def test_a_share_is_named_by_all_that_it_needs(calamari, volumes, smb_pool):
    subvolume = f"subvolume/{volumes.id}"
    assert "SMB cluster office" in remove(calamari, smb_pool)
    share = "smb", "share", "create", "office"
    calamari.ceph(*share, "docs", volumes.filesystem, "/", f"--subvolume={volumes.name}")
    assert smb_users(calamari, subvolume) == ["docs of office", "(earmark smb.cluster.office)"]
    assert smb_users(calamari, f"filesystem/{volumes.filesystem}", "") == ["docs of office"]
    for path in (subvolume, smb_pool, f"filesystem/{volumes.filesystem}"):
        assert "SMB share docs of office" in remove(calamari, path)

    # Ceph earmarks only the shared directory, and not the subvolumes below it
    volumes.ceph("create", "below")
    below = f"subvolume/{volumes.filesystem}/_nogroup/below"
    assert smb_users(calamari, below) == []
    calamari.ceph(*share, "all", volumes.filesystem, "/volumes")
    assert smb_users(calamari, below) == ["all of office"]

    # Samba goes on serving its shares without the module
    switch_module(calamari.cluster, "disable", "smb")
    assert "The SMB shares cannot be read" in remove(calamari, smb_pool)
    assert used_by(calamari, below)["verdict"]["state"] == "unknown"
