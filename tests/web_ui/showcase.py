"""Made-up storage with realistic names, for the screenshots and for the tests that measure lists."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS, USERS_CAP
from tests.fixtures import nfs
from tests.fixtures.cephfs import agent_with_mds_cap, mounted, wait_until_served
from tests.fixtures.cephx import words_of
from tests.fixtures.declared import PATH, DeclaredStorage
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import s3_client

MIB = 2**20
VOLUME = "csi-vol-79144dd6-dc31-4b6e-9c1f-5a0e7d2b8c43"
PUBLIC = {
    "Version": "2012-10-17",
    "Statement": [
        {
            "Effect": "Allow",
            "Principal": "*",
            "Action": ["s3:GetObject"],
            "Resource": ["arn:aws:s3:::website/*"],
        }
    ],
}
EXPIRY = {
    "Rules": [
        {"ID": "old", "Status": "Enabled", "Filter": {"Prefix": "logs/"}, "Expiration": {"Days": 9}}
    ]
}
FILES = {"projects": 19, "home": 6, "scratch": 2}
"""MiB in each subvolume."""
OBJECTS = {"backup": {"nightly-backups": 12, "application-logs": 5}, "web": {"website": 3}}
"""Objects of 256 KiB in the buckets of each user."""


def declared(filesystem: str) -> dict[str, Any]:
    def export(name: str, **more: Any) -> dict[str, Any]:
        source = {"subvolume": f"{filesystem}/{name}"}
        return {"nfs_cluster": nfs.CLUSTER, "pseudo_path": f"/{name}"} | source | more

    quotas = {"projects": "20M", "home": "50M", "scratch": None, VOLUME: "1G"}
    return {
        "subvolumes": [
            {"filesystem": filesystem, "name": name, "quota": quota}
            for name, quota in quotas.items()
        ],
        "nfs_exports": [
            export("projects", clients=["10.88.0.0/24", "10.88.7.15"], squash="root"),
            export("home", clients=["10.88.1.0/24"], squash="root"),
            export("scratch", clients=["10.88.0.0/16"], read_only=True),
        ],
        "s3_users": [
            {"name": "backup", "display_name": "Nightly backups of the databases", "quota": "1G"},
            {"name": "web", "display_name": "Web team"},
        ],
        "buckets": [
            {"name": "nightly-backups", "owner": "backup", "versioning": True, "quota": "8M"},
            {"name": "application-logs", "owner": "backup", "lifecycle": EXPIRY},
            {"name": "website", "owner": "web", "policy": PUBLIC, "quota_objects": 10_000},
        ],
    }


@contextmanager
def storage(calamari: Calamari, filesystem: str, place: Path) -> Iterator[None]:
    """It needs the file system and an S3 gateway. Removing those removes its objects too."""
    wait_until_served(calamari, filesystem)
    with agent_with_mds_cap(calamari.cluster), nfs.nfs_cluster(calamari):
        caps = AGENT_CAPS | {"mon": f"{AGENT_CAPS['mon']}, {USERS_CAP}", "mds": "allow rwp"}
        calamari.cluster.command("auth caps", entity=AGENT, caps=words_of(caps))
        try:
            DeclaredStorage(calamari).apply(declared(filesystem))
            _write(calamari, filesystem, place)
            yield
        finally:
            calamari.admin.post(f"{PATH}/release")


def _write(calamari: Calamari, filesystem: str, place: Path) -> None:
    def row(path: str) -> Any:
        return calamari.admin.get(calamari.cluster_path(path)).json()

    def used(name: str) -> Any:
        return row(f"subvolume/{filesystem}/_nogroup/{name}")["used_bytes"]

    with mounted(calamari.cluster, filesystem, place) as mount:
        for name, size in FILES.items():
            path = row(f"subvolume/{filesystem}/_nogroup/{name}")["path"]
            (mount / path.lstrip("/") / "data").write_bytes(bytes(size * MIB))
    for user, buckets in OBJECTS.items():
        asked = {"user": user, "access_key": row(f"s3_user/{user}")["keys"][0]["access_key"]}
        key = calamari.admin.post(calamari.cluster_path("s3_key"), asked).json()
        client = s3_client(key["endpoint"], key["access_key"], key["secret_key"])
        for bucket, count in buckets.items():
            for number in range(count):
                client.put_object(Bucket=bucket, Key=f"part-{number}", Body=bytes(MIB // 4))
    for bucket in (name for buckets in OBJECTS.values() for name in buckets):
        row(f"bucket/{bucket}")
    for name in FILES:
        calamari.wait_for(partial(used, name), 90, 1)
