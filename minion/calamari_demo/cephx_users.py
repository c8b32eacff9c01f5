"""A few cephx users, so that the demo's page is not empty."""

from __future__ import annotations

from collections.abc import Mapping

from .ceph_bootstrap import AGENT, AGENT_CAPS
from .ceph_cluster import CephCluster

USERS = {
    "client.backup": {"mon": "profile rbd", "osd": "profile rbd-read-only pool=rbd"},
    "client.monitoring": {"mon": "allow r", "mgr": "allow r"},
    "client.proxmox": {
        "mon": "profile rbd",
        "mgr": "profile rbd pool=rbd",
        "osd": "profile rbd pool=rbd",
    },
}


def words_of(caps: Mapping[str, str]) -> list[str]:
    return [word for pair in caps.items() for word in pair]


def let_agent_manage_users(cluster: CephCluster) -> None:
    caps = AGENT_CAPS | {"mon": f"{AGENT_CAPS['mon']}, allow service auth rwx"}
    cluster.command("auth caps", entity=AGENT, caps=words_of(caps))


def create_users(cluster: CephCluster) -> None:
    """For a new cluster."""
    let_agent_manage_users(cluster)
    for name, caps in USERS.items():
        cluster.command("auth add", entity=name, caps=words_of(caps))
