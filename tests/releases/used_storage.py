"""Storage of every kind on the demo of a release: declared in a cluster spec, then changed by the API."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from calamari_agent.managing.types.nfs import POOL as NFS_POOL
from calamari_demo import processes, storage
from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS, USERS_CAP
from calamari_demo.ceph_cluster import CephCluster

from .used_server import UsedServer, done, wait

MIB = 1 << 20
WEEK = 7 * 86400
NFS_CLUSTER = "share"
SUBVOLUME = "shared/teams/design"
IMAGE = "rbd/team/disk"
KINDS_OF_QUOTAS = {"pool", "subvolume", "bucket", "s3_user"}
EXPIRY = {"Rules": [{"Status": "Enabled", "Prefix": "tmp/", "Expiration": {"Days": 3}}]}
DECLARED = {
    "pools": [{"name": "data", "quota": "1G"}],
    "cephx_users": [{"name": "client.vms", "template": "proxmox", "pool": "rbd"}],
    "filesystems": [{"name": "shared", "max_mds": 1}],
    "subvolumes": [
        {
            "filesystem": "shared",
            "group": "teams",
            "name": "design",
            "quota": "10M",
            "access": {"client.design": "rw"},
        }
    ],
    "s3_users": [{"name": "anna", "display_name": "Anna", "quota": "1G"}],
    "buckets": [
        {"name": "photos", "owner": "anna", "versioning": True, "lifecycle": EXPIRY, "quota": "20M"}
    ],
    "nfs_exports": [
        {
            "nfs_cluster": NFS_CLUSTER,
            "pseudo_path": "/design",
            "subvolume": SUBVOLUME,
            "clients": ["192.0.2.0/24"],
        }
    ],
}
CHANGES: tuple[tuple[str, str, Any], ...] = (
    ("POST", "rbd_namespace", {"pool": "rbd", "name": "team"}),
    ("POST", "rbd_image", {"pool": "rbd", "namespace": "team", "name": "disk", "size": 8 * MIB}),
    ("PATCH", f"rbd_image/{IMAGE}", {"size": 16 * MIB}),
    ("POST", "rbd_snapshot", {"image": IMAGE, "name": "monday"}),
    ("POST", "subvolume_snapshot", {"subvolume": SUBVOLUME, "name": "monday"}),
    ("PATCH", "fs_directory/shared/volumes", {"quota_files": 1000}),
    ("POST", "fs_schedule", {"subvolume": SUBVOLUME, "every": 1, "unit": "days", "keep_daily": 7}),
    ("PATCH", f"nfs_export/{NFS_CLUSTER}/1", {"read_only": True, "accept_risks": ["in_use"]}),
    ("POST", "s3_user/anna/command/add_subuser", {"subuser": "camera", "access": "write"}),
)
SCHEDULES = (
    {"image": IMAGE, "interval": WEEK, "keep": 4},
    {"pool": "rbd", "namespace": "", "interval": 2 * WEEK, "keep": 2, "enabled": False},
)


@contextmanager
def storage_daemons(ceph: CephCluster) -> Iterator[None]:
    """An MDS, an S3 gateway, an NFS cluster without a gateway, and the agent's caps for them."""
    caps = AGENT_CAPS | {"mon": f"{AGENT_CAPS['mon']}, {USERS_CAP}", "mds": "allow rwp"}
    ceph.command("auth caps", entity=AGENT, caps=[word for pair in caps.items() for word in pair])
    ceph.command("osd pool create", pool=NFS_POOL, pg_num=1, yes_i_really_mean_it=True)
    ceph.command("osd pool application enable", pool=NFS_POOL, app="nfs")
    place = ["-c", str(ceph.conf), "--pool", NFS_POOL, "--namespace", NFS_CLUSTER]
    processes.run(["rados", *place, "create", f"conf-nfs.{NFS_CLUSTER}"])
    with storage.metadata_servers(ceph), storage.gateway(ceph):
        yield


def declare(used: UsedServer) -> None:
    path, admin = "cluster_spec/stored", used.admin
    # With an orchestrator, Ceph knows only the NFS clusters that are its services
    CephCluster.open(used.directory / "ceph").ceph("orch", "set", "backend", "")
    nfs_cluster = used.path(f"nfs_cluster/{NFS_CLUSTER}")
    wait("the NFS cluster is known", lambda: admin.get(nfs_cluster).status_code == 200)
    document = {"external": True, "fsid": used.fsid, "drift": "report", "storage": DECLARED}
    plan = done(admin.post(f"{path}/plan", {"document": document}))
    done(admin.put(path, {"document": document, "plan_id": plan["plan_id"]}))

    def is_ready() -> bool:
        conditions = admin.get(path).json()["conditions"]
        return any(each["type"] == "StorageReady" and each["holds"] for each in conditions)

    wait("the declared storage exists", is_ready)


def change(used: UsedServer) -> None:
    for method, path, body in CHANGES:
        used.carried_out(used.admin.request(method, used.path(path), body))


def schedule_and_sample(used: UsedServer) -> None:
    admin, path = used.admin, used.path("rbd_schedule")
    first, _ = (done(admin.post(path, schedule))["id"] for schedule in SCHEDULES)
    wait("a schedule has run", lambda: admin.get(f"{path}/{first}").json()["last_run"])
    wait(
        "each kind of quota is sampled",
        lambda: {row["kind"] for row in admin.rows(used.path("quota"))} >= KINDS_OF_QUOTAS,
    )
