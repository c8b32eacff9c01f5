"""Deploying a new rack's cluster through the REST API."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from calamari_demo.api_client import ApiClient
from calamari_demo.errors import DemoError
from calamari_demo.rack.rack import Rack
from calamari_demo.waiting import wait_while_progressing

SERVICES: Sequence[Mapping[str, Any]] = (
    {
        "service_type": "osd",
        "service_id": "all",
        "placement": {"host_pattern": "*"},
        "spec": {"data_devices": {"all": True}},
    },
    {"service_type": "mds", "service_id": "home", "placement": {"count": 1}},
    {"service_type": "rgw", "service_id": "web", "placement": {"count": 1}},
)
"""The service specs of a new rack, besides monitors and managers."""


def wait_for_hosts(admin: ApiClient, rack: Rack, timeout: float = 60) -> None:
    """Wait until every host's agent has reported; DemoError after `timeout` s without progress."""

    def missing() -> str | None:
        reply = admin.get("server")
        rows = reply.json() if reply.status_code == 200 else []
        shown = {row["fqdn"] for row in rows if row["managed"]}
        return (
            ", ".join(host.name for host in rack.hosts.values() if host.fqdn not in shown) or None
        )

    if silent := wait_while_progressing(missing, timeout, 0.2, rack.salt.cpu_seconds):
        raise DemoError(f"No report for {timeout:g} s from the agents of {silent}")


def create_cluster(admin: ApiClient, rack: Rack, timeout: float = 120) -> str:
    """Declare a cluster on all hosts; returns its fsid when all daemons run.

    DemoError when the spec is refused, or after `timeout` seconds without progress.
    """
    count = len(rack.hosts)
    document = {
        "hosts": list(rack.hosts),
        "mon": {"count": 3 if count >= 3 else 1},
        "mgr": {"module": True},
        "services": SERVICES,
        # The monitors are on this machine's disk, which need not have 30 % free
        "config": {"mon": {"mon_data_avail_warn": 2}},
        "drift": "report",  # do not revert the user's experiments
    }
    reply = admin.put("cluster_spec/lab", {"document": document})
    if reply.status_code != 201:
        raise DemoError(f"Calamari refused the cluster spec: {reply.text}")
    fsid: str = reply.json()["fsid"]
    osds = sum(len(host.disks) for host in rack.hosts.values())
    if unfinished := wait_while_progressing(
        lambda: missing(admin, fsid, osds), timeout, 0.5, rack.salt.cpu_seconds
    ):
        raise DemoError(f"The deployment made no progress for {timeout:g} s: {unfinished}")
    return fsid


def missing(admin: ApiClient, fsid: str, osds: int) -> str | None:
    """How the cluster still differs from its desired state; None when it does not."""
    status = admin.get(f"orchestrator/{fsid}").json()
    reply = admin.get(f"cluster/{fsid}/service")
    cluster = admin.get(f"cluster/{fsid}")
    if reply.status_code != 200 or cluster.status_code != 200:
        return "; ".join(
            ["its first monitor has not reported", *(w["why"] for w in status["waiting"])]
        )
    found = [f"{work['headline']}: {work['status']}" for work in status["working"]]
    found += [wait["why"] for wait in status["waiting"]]
    found += [
        f"osd.{row['osd']}: {row['phase']}"
        for row in admin.get(f"cluster/{fsid}/osd_removal").json()
    ]
    found += [f"{status['hosts_offline']} hosts are offline"] if status["hosts_offline"] else []
    found += ["the cluster's state is stale"] if cluster.json()["stale"] else []
    for service in reply.json():
        desired = osds if service["type"] == "osd" else service["size"]
        if service["running"] != desired or len(service["daemons"]) != desired:
            found.append(f"{service['id']}: {service['running']} of {desired}")
    if cluster.json()["health"] != "HEALTH_OK":
        checks = admin.get(f"cluster/{fsid}/health_check").json()
        found += [check["summary"] for check in checks if check["active"]]
    return "; ".join(found) or None
