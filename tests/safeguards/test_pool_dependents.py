"""Deleting a pool is refused if it damages something, and needs a confirmation if it has objects."""

from __future__ import annotations

import shlex

import pytest

from calamari_demo import processes
from tests.fixtures import load
from tests.fixtures.changes import carried_out, ceph_pools, pool_named
from tests.fixtures.erasure import erasure as erasure

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(400),
]


def made_by_ceph(calamari, name, application="rbd", **more):
    """Its URL."""
    calamari.cluster.command("osd pool create", pool=name, pg_num=1, **more)
    if application:
        calamari.cluster.command("osd pool application enable", pool=name, app=application)

    def known():
        row = pool_named(calamari, name)
        return row and bool(row["applications"]) == bool(application) and row

    return calamari.cluster_path(f"pool/{calamari.wait_for(known, 60)['id']}")


def refusal(reply):
    problem = reply.json()
    assert (reply.status_code, problem.get("code"), problem.get("field")) == (
        409,
        "in_use",
        "accept_risks",
    )
    return problem["detail"]


def removal(api, url, **more):
    """Send `remove` with the sentence that the pool needs now."""
    sentence = api.get(f"{url}/deletion").json()["confirm"]
    return api.post(f"{url}/command/remove", {"confirm": sentence, **more})


def clone(images, parent, child):
    images.rbd("snap", "create", f"{parent}@s")
    images.rbd("clone", "--rbd-default-clone-format=2", f"{parent}@s", child)


@pytest.mark.smoke
@pytest.mark.refuses("pool delete", "pool remove")
def test_a_clone_in_another_pool_and_an_open_image_keep_a_pool(calamari, images, pool_name):
    api, url = calamari.admin, made_by_ceph(calamari, pool_name)
    number, base, child = int(url.rpartition("/")[2]), f"{pool_name}/base", f"{images.pool}/vm"
    images.rbd("create", "--size=4M", base)
    assert not images.get("used_by/pool", str(number))["in_use"]  # which is now in the cache
    clone(images, base, child)
    assert api.delete(url).json()["code"] == "confirmation_required"
    assert f"image {child}" in refusal(api.post(f"{url}/command/remove", {}))
    found = api.get(f"{url}/deletion").json()["dependents"]
    assert [(it["id"], it["relation"], it["damaged"]) for it in found] == [
        (child, "clone", True),
        (base, "inside", False),
    ]
    images.rbd("rm", child)
    with type(images)(calamari, images.ceph, pool_name).opened("base"):
        assert f"({base})" in refusal(removal(api, url))
    assert api.post(f"{url}/command/remove", {}).json()["code"] == "confirmation_required"
    # The statistics may catch up with the pool's size between the two calls
    carried_out(
        calamari, calamari.wait_for(lambda: (it := removal(api, url)).status_code == 202 and it)
    )
    assert pool_name not in ceph_pools(calamari)


def test_a_data_pool_is_kept_by_every_entry_point_until_that_is_accepted(
    calamari, images, erasure, pool_name
):
    api, url = calamari.admin, made_by_ceph(calamari, pool_name, None, **erasure)
    number = url.rpartition("/")[2]
    calamari.cluster.command("osd pool set", pool=pool_name, var="allow_ec_overwrites", val="true")
    split = images.create("split", f"--data-pool={pool_name}")
    clone(images, split, f"{split}-child")
    images.rbd("trash", "mv", f"{split}-child")
    assert f"image {split}, image {split}-child" in refusal(api.post(f"{url}/command/remove", {}))
    assert api.request("DELETE", calamari.cluster_path("pool"), [{"id": int(number)}]).json()[
        "failed"
    ]
    for words in ((), ("--accept-risk", "in_use"), ("--confirm", pool_name)):
        done = calamari.server.ctl("pool", "remove", pool_name, *words, check=False)
        assert done.returncode
        assert split in done.stdout, done
    images.shown(split, timeout=60)
    (child,) = images.get("used_by/rbd_image", split, "?fresh=true")["dependents"]
    assert images.shown(child["id"], child["resource"], 60)["name"] == "split-child"

    with load.role_client(calamari, "cluster", "pool") as client:
        for path in (f"{url}/deletion", images.path("used_by/pool", number)):
            reply = client.get(path)
            assert reply.json()["in_use"]
            assert "rbd_image" in reply.json()["hidden"]
            assert "split" not in reply.text
        assert client.get(images.path("used_by/rbd_image", split)).status_code == 403

    advice = calamari.server.ctl("pool", "remove", pool_name, check=False).stderr
    calamari.server.ctl("pool", "remove", pool_name, *shlex.split(advice.rpartition(", add ")[2]))
    assert pool_name not in ceph_pools(calamari)


def test_images_are_found_in_a_pool_without_an_application(calamari, images, pool_name):
    url = made_by_ceph(calamari, pool_name, None)
    images.rbd("create", "--size=4M", f"{pool_name}/base")
    clone(images, f"{pool_name}/base", f"{images.pool}/untagged")
    assert "untagged" in refusal(calamari.admin.post(f"{url}/command/remove", {}))


def test_a_pool_whose_images_cannot_be_read_is_kept_until_that_is_accepted(calamari, pool_name):
    ceph, url = calamari.cluster, made_by_ceph(calamari, pool_name)
    ceph.command("osd pause")
    try:
        assert "not known" in refusal(calamari.admin.post(f"{url}/command/remove", {}))
        carried_out(calamari, removal(calamari.admin, url, accept_risks=["cannot_check"]))
    finally:
        ceph.command("osd unpause")


def test_the_pool_of_a_stopped_vm_is_kept(calamari, images, pool_name):
    url = made_by_ceph(calamari, pool_name)
    images.rbd("create", "--size=4M", f"{pool_name}/vm-200-disk-0")
    reply = removal(calamari.admin, url)
    assert "Proxmox VM 200" in refusal(reply)
    assert [risk["code"] for risk in reply.json()["risks"]] == ["owned"]


def test_an_object_that_the_statistics_do_not_show_yet_needs_the_confirmation(calamari, pool_name):
    url = made_by_ceph(calamari, pool_name, "test")
    calamari.wait_for(lambda: calamari.admin.get(f"{url}/deletion").json()["confirm"] is None, 60)
    processes.run(
        ["rados", "-c", str(calamari.cluster.conf), "-p", pool_name, "create", "precious"]
    )
    assert calamari.admin.delete(url).json()["code"] == "confirmation_required"
