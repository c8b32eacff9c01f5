"""A cephx user that `ceph auth` made keeps all that a change does not name."""

import pytest

from tests.fixtures.cephx import connected, user_in_ceph, words_of
from tests.fixtures.changes import carried_out
from tests.fixtures.one_field import changes_only

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]

WIDER = {"accept_risks": ["wider_access"]}
CAPS = {
    "mon": 'allow r network 127.0.0.0/8, allow command "osd blocklist"',
    "mgr": "allow r",
    "osd": "allow class-read object_prefix rbd_children, allow rwx pool=a namespace=b",
    "mds": "allow rw path=/a uid=1 gids=1,2, allow r root_squash",
}


def test_each_entry_point_changes_one_cap_alone(calamari, cephx_user, declared):
    def one_cap():
        return changes_only(lambda: user_in_ceph(calamari.cluster, cephx_user), "caps.mgr")

    calamari.cluster.command("auth add", entity=cephx_user, caps=words_of(CAPS))
    path = calamari.cluster_path(f"cephx_user/{cephx_user}")
    with one_cap():
        carried_out(calamari, calamari.admin.patch(path, {"caps": {"mgr": "allow rw"}} | WIDER))
    with one_cap():
        calamari.server.ctl("cephx", "caps", cephx_user, "--mgr", "allow r")
    caps = calamari.admin.get(path).json()["caps"]
    assert calamari.admin.patch(path, {"caps": caps}).status_code == 304
    storage = {"cephx_users": [{"name": cephx_user, "caps": caps | {"mgr": "allow rw"}}]}
    assert "wider_access" in declared.plan(storage)["plan"][0]["risks"]
    with one_cap():
        declared.apply(storage)


def test_ceph_csi_can_take_the_lock_of_an_encrypted_volume(calamari, cephfs, cephx_user):
    ceph, body = calamari.cluster, {"name": cephx_user, "template": "kubernetes_cephfs"}
    path = calamari.cluster_path("cephx_user")
    calamari.wait_for(
        lambda: cephfs in calamari.admin.get(calamari.cluster_path("filesystem")).text
    )
    carried_out(calamari, calamari.admin.post(path, body | {"fs": cephfs} | WIDER))
    (pool,) = [each["metadata_pool"] for each in ceph.command("fs ls") if each["name"] == cephfs]
    key = user_in_ceph(ceph, cephx_user)["key"]
    with connected(ceph.conf, cephx_user, key=key) as client, client.open_ioctx(pool) as objects:
        objects.lock_exclusive("volume", "mutex", "cookie")
        assert objects.remove_object("volume")


@pytest.mark.usefixtures("quick_timers")
def test_the_checkup_finds_a_client_that_stays_connected_as_admin(calamari):
    with connected(calamari.cluster.conf, "client.admin"):
        found = calamari.wait_for(lambda: calamari.findings("admin_key_in_use"), 150, 2)
    assert "stay connected as client.admin" in found[""]["evidence"]
    calamari.wait_for(lambda: not calamari.findings("admin_key_in_use"), 90, 2)
