"""File and object storage name their exports and clients, and deletions respect them."""

from __future__ import annotations

import json

import pytest

from calamari_demo.ceph_bootstrap import AGENT
from tests.fixtures import load, nfs
from tests.fixtures.cephfs import wait_until_served
from tests.fixtures.cephx import agent_managing_users, words_of
from tests.fixtures.changes import carried_out, pool_named
from tests.fixtures.refusals import risk_codes
from tests.fixtures.storage import fuse_mount
from tests.fixtures.subvolumes import Subvolumes

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(400)]


@pytest.fixture(scope="module", autouse=True)
def _storage(calamari, cephfs):
    wait_until_served(calamari, cephfs)
    with nfs.nfs_cluster(calamari), agent_managing_users(calamari.cluster):
        caps = calamari.cluster.command("auth get", entity=AGENT)[0]["caps"] | {"mds": "allow r"}
        calamari.cluster.command("auth caps", entity=AGENT, caps=words_of(caps))
        yield


@pytest.fixture
def volumes(calamari, cephfs):
    with Subvolumes.of(calamari, cephfs) as made:
        made.ceph("create")
        yield made


def export(calamari, pseudo_path, **source):
    body = {"pseudo_path": pseudo_path, "clients": ["192.0.2.0/24"], **source}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("nfs_export"), body), 150)
    return f"{pseudo_path} of {nfs.CLUSTER}"


def users(calamari, path):
    """Their names; each link must lead somewhere."""
    reply = calamari.admin.get(calamari.cluster_path(f"used_by/{path}?fresh=true"))
    assert reply.status_code == 200
    assert reply.json()["unknown"] == [], reply.text
    for each in reply.json()["dependents"]:
        link = calamari.cluster_path(f"{each['resource']}/{each['id']}")
        assert not each["id"] or calamari.admin.get(link).status_code == 200, link
    return [each["name"] for each in reply.json()["dependents"]]


def pool(calamari, name):
    return f"pool/{calamari.wait_for(lambda: pool_named(calamari, name), 60)['id']}"


def remove(calamari, path, **body):
    return calamari.admin.post(calamari.cluster_path(f"{path}/command/remove"), body)


def refusal(reply):
    assert "in_use" in {reply.json().get("code"), *risk_codes(reply)}, reply.text
    return reply.json()["detail"]


def test_an_export_is_named_by_all_that_it_needs(calamari, volumes):
    name = export(calamari, "/projects", subvolume=volumes.id)
    assert users(calamari, f"subvolume/{volumes.id}") == [name]
    assert {name, volumes.id} <= {*users(calamari, "filesystem/shared")}
    assert f"NFS export {name}" in remove(calamari, "filesystem/shared").json()["detail"]
    assert name in refusal(remove(calamari, pool(calamari, ".nfs")))
    held = calamari.cluster.command("nfs export info", cluster_id="share", pseudo_path="/projects")
    assert users(calamari, f"cephx_user/client.{held['fsal']['user_id']}") == [name]
    with load.role_client(calamari, "cluster", "cephfs") as client:
        found = client.get(calamari.cluster_path(f"used_by/subvolume/{volumes.id}")).json()
    assert (found["dependents"], found["hidden"], found["in_use"]) == ([], ["nfs_export"], True)


def test_an_exported_group_needs_in_use(calamari):
    calamari.ceph("fs", "subvolumegroup", "create", "shared", "team")
    name = export(calamari, "/team", filesystem="shared", path="/volumes/team")
    group = "subvolume_group/shared/team"
    assert users(calamari, group) == [name]
    assert name in refusal(calamari.admin.delete(calamari.cluster_path(group)))
    calamari.server.ctl("subvolume", "group", "remove", "shared/team", "--accept-risk=in_use")
    assert calamari.admin.get(calamari.cluster_path(f"used_by/{group}")).status_code == 404


def test_the_pool_of_a_file_system_is_refused_whatever_is_accepted(calamari):
    for name in ("cephfs.shared.data", "cephfs.shared.meta"):
        reply = remove(calamari, pool(calamari, name), accept_risks=["in_use", "cannot_check"])
        assert (reply.status_code, reply.json()["code"]) == (409, "in_use")
        assert "file system shared" in reply.json()["detail"]


def test_a_file_system_does_not_take_the_data_of_an_image_with_it(calamari):
    """Only older releases of Ceph made such images without this option."""
    options = "--data-pool=cephfs.shared.data", "--rbd-validate-pool=false"
    with load.image(calamari, "rbd/guest", *options):
        problem = remove(calamari, "filesystem/shared").json()
    assert problem["field"] == "keep_pools"
    assert "image rbd/guest" in problem["detail"]


def test_revoking_access_names_the_clients_and_can_evict_them(calamari, volumes, tmp_path):
    ceph, user = calamari.cluster, volumes.user
    volumes.done(volumes.command("authorize", user=user))
    assert user in users(calamari, pool(calamari, "cephfs.shared.data"))
    (tmp_path / "keyring").write_text(calamari.ceph("auth", "get", user))
    root = volumes.ceph("info")["path"]
    options = ["-c", ceph.conf, "-k", tmp_path / "keyring", "-n", user, "-r", root]
    with fuse_mount(tmp_path / "mnt", options):
        mounts = calamari.cluster_path("fs_client")
        calamari.wait_for(lambda: calamari.admin.get(mounts).json(), 30)
        (client,) = users(calamari, f"subvolume/{volumes.id}")
        assert len(users(calamari, f"cephx_user/{user}")) == 1
        revoked = carried_out(calamari, volumes.command("deauthorize", user=user, evict=False))
        assert f"still mounted by {client}" in revoked["headline"]
        volumes.done(volumes.command("authorize", user=user))
        calamari.server.ctl("subvolume", "deauthorize", volumes.id, user, "--evict")
        calamari.wait_for(lambda: calamari.admin.get(mounts).json() == [], 60)


def test_the_key_of_an_exported_bucket_and_its_pools_are_in_use(calamari, radosgw, s3):
    client = load.s3_user(radosgw, "ann")
    client.create_bucket(Bucket="photos")
    client.put_object(Bucket="photos", Key="a", Body=b"picture")
    name, used = export(calamari, "/photos", bucket="photos"), s3.in_ceph("ann")["keys"][0]
    made = radosgw.admin("key", "create", "--uid=ann", "--gen-access-key", "--gen-secret")
    (spare,) = [it["access_key"] for it in json.loads(made)["keys"] if it != used]
    key = used["access_key"]
    assert users(calamari, "bucket/photos") == users(calamari, f"s3_key/ann/{key}") == [name]
    assert users(calamari, "s3_user/ann") == ["photos", name]
    assert "bucket photos" in refusal(remove(calamari, pool(calamari, "default.rgw.buckets.data")))
    assert "S3 gateway" in refusal(remove(calamari, pool(calamari, "default.rgw.meta")))

    assert name in refusal(s3.command("s3_user", "ann", "remove_key", access_key=key))
    s3.done(s3.command("s3_user", "ann", "remove_key", access_key=spare))
    s3.done(s3.command("s3_user", "ann", "remove_key", access_key=key, accept_risks=["in_use"]))


def test_a_mistyped_id_is_not_reported_as_unused(calamari):
    kinds = "pool rbd_image filesystem subvolume_group subvolume bucket s3_user s3_key cephx_user"
    for kind in kinds.split():
        for identifier in ("999", "shared/_nogroup/none"):
            reply = calamari.admin.get(calamari.cluster_path(f"used_by/{kind}/{identifier}"))
            assert reply.status_code == 404, (kind, reply.text)
