"""What lives in a pool."""

from __future__ import annotations

from typing import Any

import pytest
import rados

from calamari_demo.storage import Gateway
from tests.fixtures import load, nfs
from tests.fixtures.changes import carried_out, pool_named
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]

MIB = 2**20
FIELDS = ("kind", "name", "role", "count", "used_bytes", "state")
ANY = pytest.approx(0, abs=1e12)


def path_of(calamari: Calamari, pool: str) -> str:
    found = calamari.wait_for(lambda: pool_named(calamari, pool), 60)
    assert found
    return calamari.cluster_path(f"pool/{found['id']}/contents")


def expect(calamari: Calamari, pool: str, *wanted: tuple[Any, ...]) -> list[Any]:
    path, parts = path_of(calamari, pool), []

    def are_there() -> bool:
        parts[:] = calamari.admin.get(path).json()["parts"]
        return [tuple(part[name] for name in FIELDS) for part in parts] == list(wanted)

    try:
        calamari.wait_for(are_there, 90, 0.5)
    finally:
        print(parts)
    for part in parts:
        if part["link"] and part["kind"] != "rgw":  # listing buckets would create the RGW user
            assert calamari.admin.get(calamari.cluster_path(part["link"])).status_code == 200
    return parts


@pytest.mark.smoke
def test_an_image_lives_in_its_pool_and_its_data_pool(calamari: Calamari) -> None:
    with load.image(calamari, "rbd/split", "--data-pool=data"):
        (part,) = expect(calamari, "data", ("rbd_image", "rbd", "data", 1, 4 * MIB, "known"))
        listed = calamari.admin.get(calamari.cluster_path(part["link"])).json()
        assert [row["id"] for row in listed] == ["rbd/split"]
        expect(calamari, "rbd", ("rbd_image", "rbd", "metadata", 1, None, "known"))
        with load.role_client(calamari, "pool", "nfs") as client:
            hidden = ["rbd_image", "filesystem", "subvolume", "rgw", "bucket"]
            found = client.get(path_of(calamari, "data")).json()
            assert (found["parts"], found["hidden"]) == ([], hidden)
    assert calamari.admin.get(calamari.cluster_path("pool/9999/contents")).status_code == 404


@pytest.mark.smoke
def test_a_measurement_names_the_objects_of_another_program(calamari: Calamari) -> None:
    path, measurements = path_of(calamari, "data"), calamari.cluster_path("measurement")

    def is_counted() -> bool:
        pools = calamari.cluster.command("df")["pools"]
        return any(it["name"] == "data" and it["stats"]["stored"] >= MIB for it in pools)

    def named() -> list[Any]:
        found = calamari.admin.get(path).json()
        assert sum(row["bytes"] for row in found["breakdown"]) == (found["stored_bytes"] or 0)
        objects = (each for row in found["breakdown"] for each in row["largest"])
        return [each["bytes"] for each in objects if each["id"] == "nightly_dump"]

    with (
        rados.Rados(conffile=str(calamari.cluster.conf)) as client,
        client.open_ioctx("data") as io,
    ):
        io.write_full("nightly_dump.1", bytes(MIB))
        try:
            calamari.wait_for(is_counted, 30, 0.5)
            assert calamari.admin.post(measurements, {"pool": "data"}).status_code == 201
            calamari.wait_for(lambda: named() == [MIB], 60, 0.5)
        finally:
            io.remove_object("nightly_dump.1")


def test_a_file_system_and_its_subvolumes(calamari: Calamari, cephfs: str) -> None:
    body = {"filesystem": cephfs, "name": "home"}
    path_of(calamari, "cephfs.shared.data")
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("subvolume"), body))
    expect(calamari, "cephfs.shared.meta", ("filesystem", cephfs, "metadata", 1, ANY, "known"))
    expect(
        calamari,
        "cephfs.shared.data",
        ("filesystem", cephfs, "data", 1, ANY, "known"),
        ("subvolume", cephfs, "data", 1, 0, "known"),
    )
    assert "subvolume" in calamari.server.ctl("usage", "pool", "cephfs.shared.data").stdout


def test_buckets_are_unknown_until_s3_is_used(calamari: Calamari, radosgw: Gateway) -> None:
    client, target = load.s3_user(radosgw, "ann"), "default-placement"
    client.create_bucket(Bucket="photos")
    client.put_object(Bucket="photos", Key="a", Body=bytes(MIB))
    data, own = "default.rgw.buckets.data", ("rgw", target, "data", None, ANY, "known")
    unknown = "bucket", None, None, None, None, "unknown"
    calamari.wait_for(
        lambda: "no RGW user" in expect(calamari, data, own, unknown)[1]["message"], 90
    )
    expect(calamari, "default.rgw.meta", ("rgw", None, "metadata", None, ANY, "known"))
    assert "calamari" not in radosgw.admin("user", "list")
    body = {"name": "bob"}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("s3_user"), body))
    expect(calamari, data, own, ("bucket", target, "data", 1, MIB, "known"))
    expect(
        calamari,
        "default.rgw.buckets.index",
        ("rgw", target, "index", None, ANY, "known"),
        ("bucket", target, "index", 1, None, "known"),
    )


def test_the_configuration_of_nfs(calamari: Calamari) -> None:
    with nfs.nfs_cluster(calamari):
        expect(calamari, ".nfs", ("nfs_export", nfs.CLUSTER, "configuration", 0, None, "known"))
