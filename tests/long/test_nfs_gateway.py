"""A gateway that Calamari deploys serves new exports, without and with the backend of `ceph orch`."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.grown import Grown, declare
from tests.fixtures.rack import own_rack

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.timeout(1200)]

PORT = 2050
SERVICES = [
    {"service_type": "mds", "service_id": "home"},
    {"service_type": "rgw", "service_id": "web"},
    {"service_type": "nfs", "service_id": "share", "spec": {"port": PORT}},
]
FILESYSTEM = "osd pool create meta", "osd pool create data", "fs new home meta data"
BUCKET = "radosgw-admin user create --uid anna --display-name Anna --access-key a --secret b"


@pytest.fixture(scope="module")
def grown(new_path: NewPath) -> Iterator[Grown]:
    with own_rack(new_path("nfs"), hosts=1) as managed:
        made = declare(
            managed,
            "lab",
            hosts=["n1"],
            mon={"count": 1},
            mgr={"count": 1},
            osds=[{"data_devices": {"all": True}}],
            services=[{**each, "placement": {"count": 1}} for each in SERVICES],
            config={"global": {"osd_pool_default_size": 1, "osd_pool_default_pg_num": 4}},
        )
        made.until(lambda: made.daemons("nfs") and made.daemons("rgw"))
        for line in FILESYSTEM:
            made.says(line)
        made.until(lambda: "up:active" in made.admin.get(made.path("sync_object/mds_map")).text)
        yield made


def export(grown: Grown, pseudo_path: str, **body: Any) -> tuple[str, str]:
    """The export's path in the API, and libnfs' URL of the file `a` by its mount command."""
    body["pseudo_path"] = pseudo_path
    grown.wait_for_request(grown.admin.post(grown.path("nfs_export"), body))
    (row,) = grown.get(f"nfs_export?pseudo_path={pseudo_path}")
    *_, options, source, _ = shlex.split(row["mount"])
    assert options == f"nfsvers=4.1,port={PORT}"
    url = f"nfs://{source.replace(':', '')}/a?version=4&nfsport={PORT}"
    return grown.path(f"nfs_export/{row['id']}"), url


def succeeds(grown: Grown, *words: str) -> bool:
    return not grown.hosts["n1"].run(*words, check=False).returncode


def test_a_directory_is_served_without_an_orchestrator(grown: Grown) -> None:
    assert grown.get("nfs_export") == []
    (cluster,) = grown.get("nfs_cluster")
    assert [(it["host"], it["port"]) for it in cluster["gateways"]] == [("n1", PORT)]
    path, url = export(grown, "/files", filesystem="home")
    grown.until(lambda: succeeds(grown, "nfs-cp", "/etc/hostname", url))
    assert succeeds(grown, "nfs-cat", url)
    grown.wait_for_request(grown.admin.patch(path, {"clients": ["192.0.2.1"]}))
    grown.until(lambda: not succeeds(grown, "nfs-cat", url))


def test_a_bucket_is_served_with_calamari_as_the_orchestrator(grown: Grown) -> None:
    grown.change(mgr={"count": 1, "module": True})
    grown.until(lambda: succeeds(grown, "ceph", "nfs", "cluster", "ls"))
    bucket = {"name": "photos", "owner": "anna"}
    grown.hosts["n1"].run(*BUCKET.split())
    grown.wait_for_request(grown.admin.post(grown.path("bucket"), bucket))
    path, url = export(grown, "/photos", bucket="photos")
    grown.until(lambda: succeeds(grown, "nfs-cp", "/etc/hostname", url))
    assert succeeds(grown, "nfs-cat", url)
    grown.wait_for_request(grown.admin.patch(path, {"clients": ["192.0.2.1"]}))
    grown.until(lambda: not succeeds(grown, "nfs-cat", url))
    grown.until(lambda: succeeds(grown, "nfs-ls", url.replace("/photos/a", "/")))
