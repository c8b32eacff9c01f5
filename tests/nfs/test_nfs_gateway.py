"""A gateway that Calamari deploys serves new exports, without and with the backend of `ceph orch`."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Iterator
from typing import Any

import pytest

from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, declare
from tests.fixtures.rack import own_rack

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("installed", "ceph20"),
    pytest.mark.timeout(1200),
]

PORT = 2050
CLOSING = {"clients": ["192.0.2.1"], "accept_risks": ["in_use", "clients_disconnected"]}
SERVICES = [
    {"service_type": "mds", "service_id": "home"},
    {"service_type": "rgw", "service_id": "web"},
    {"service_type": "nfs", "service_id": "share", "spec": {"port": PORT}},
]
FILESYSTEM = "osd pool create meta", "osd pool create data", "fs new home meta data"
BUCKET = "radosgw-admin user create --uid anna --display-name Anna --access-key a --secret b"
UPLOAD = """
from tests.fixtures.storage import s3_client
s3_client("http://10.88.0.1:80", "a", "b").put_object(Bucket="photos", Key="z", Body=b"x")
"""
"""The first object creates the data pool, which an NFS gateway may not do."""


@pytest.fixture(scope="module")
def lab(new_path: NewPath) -> Iterator[Deployed]:
    """Not `deployed`, which tests wait for until it is healthy: one OSD never is."""
    with own_rack(new_path("nfs"), hosts=1) as managed:
        made = declare(
            managed,
            "lab",
            hosts=["n1"],
            mon={"count": 1},
            mgr={"count": 1},
            osds=[{"data_devices": {"all": True}}],
            services=[{**each, "placement": {"count": 1}} for each in SERVICES],
            config={"global": {"osd_pool_default_size": 1, "mon_max_pg_per_osd": 1000}},
        )
        made.until(lambda: made.admin.get(made.path("daemon")).status_code == 200)
        made.until(lambda: made.daemons("nfs") and made.daemons("rgw"))
        for line in FILESYSTEM:
            made.says(line)
        made.until(lambda: "up:active" in made.says("fs get home"))
        yield made


def export(lab: Deployed, pseudo_path: str, **body: Any) -> tuple[str, str]:
    """The export's path in the API, and libnfs' URL of the file `a` by its mount command."""
    body |= {"pseudo_path": pseudo_path, "clients": ["*"], "squash": "none"}
    body["accept_risks"] = ["wider_access"]
    lab.wait_for_request(lab.admin.post(lab.path("nfs_export"), body))
    (row,) = lab.get(f"nfs_export?pseudo_path={pseudo_path}")
    *_, options, source, _ = shlex.split(row["mount"])
    assert options == f"nfsvers=4.1,port={PORT}"
    url = f"nfs://{source.replace(':', '')}/a?version=4&nfsport={PORT}"
    return lab.path(f"nfs_export/{row['id']}"), url


def succeeds(lab: Deployed, *words: str) -> bool:
    return not lab.hosts["n1"].run(*words, check=False).returncode


def test_a_directory_is_served_without_an_orchestrator(lab: Deployed) -> None:
    assert lab.get("nfs_export") == []
    (cluster,) = lab.get("nfs_cluster")
    assert [(it["host"], it["port"]) for it in cluster["gateways"]] == [("n1", PORT)]
    path, url = export(lab, "/files", filesystem="home")
    lab.until(lambda: succeeds(lab, "nfs-cp", "/etc/hostname", url))
    assert succeeds(lab, "nfs-cat", url)
    lab.wait_for_request(lab.admin.patch(path, CLOSING))
    lab.until(lambda: not succeeds(lab, "nfs-cat", url))


def test_a_bucket_is_served_with_calamari_as_the_orchestrator(lab: Deployed) -> None:
    lab.change(mgr={"count": 1, "module": True})
    lab.until(lambda: succeeds(lab, "ceph", "nfs", "cluster", "ls"))
    bucket = {"name": "photos", "owner": "anna"}
    lab.hosts["n1"].run(*BUCKET.split())
    lab.wait_for_request(lab.admin.post(lab.path("bucket"), bucket))
    lab.hosts["n1"].run("env", "-C", str(REPOSITORY), sys.executable, "-c", UPLOAD)
    path, url = export(lab, "/photos", bucket="photos")
    lab.until(lambda: succeeds(lab, "nfs-cp", "/etc/hostname", url))
    assert succeeds(lab, "nfs-cat", url)
    lab.wait_for_request(lab.admin.patch(path, CLOSING))
    lab.until(lambda: not succeeds(lab, "nfs-cat", url))
    lab.until(lambda: succeeds(lab, "nfs-ls", url.replace("/photos/a", "/")))
