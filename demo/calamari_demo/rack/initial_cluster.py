"""Deploying a new rack's cluster through the REST API."""

from __future__ import annotations

import yaml

from calamari_demo.api_client import ApiClient
from calamari_demo.errors import DemoError
from calamari_demo.rack.rack import Rack
from calamari_demo.salt_conf import REPOSITORY
from calamari_demo.waiting import wait_while_progressing

LAB = REPOSITORY / "conf/lab.yaml"


def wait_for_hosts(admin: ApiClient, rack: Rack, timeout: float = 60) -> None:
    """Wait until every host's agent has reported; DemoError after `timeout` s without progress."""

    def missing() -> str | None:
        shown = {row["fqdn"] for row in admin.rows("server") if row["managed"]}
        absent = [host.name for host in rack.hosts.values() if host.fqdn not in shown]
        return ", ".join(absent) or None

    if silent := wait_while_progressing(missing, timeout, 0.2, rack.salt.cpu_seconds):
        raise DemoError(f"No report for {timeout:g} s from the agents of {silent}")


def create_cluster(admin: ApiClient, rack: Rack, timeout: float = 120) -> str:
    """Apply the tutorial's cluster spec to all hosts; returns the fsid when it is ready.

    DemoError when the spec is refused, or after `timeout` seconds without progress.
    """
    names = list(rack.hosts)
    document = yaml.safe_load(LAB.read_text()) | {"hosts": names}
    document["mon"]["count"] = 3 if len(names) >= 3 else 1
    document["mgr"]["count"] = min(2, len(names))
    for service in document["services"]:
        if not set(service["placement"].get("hosts", ())) <= set(names):
            service["placement"] = {"hosts": names[-1:]}
    if len(names) == 2:  # three replicas on two hosts would never be clean
        document["config"]["global"]["osd_pool_default_size"] = 2
    reply = admin.put("cluster_spec/lab", {"document": document, "accept_risks": ["formats_disks"]})
    if reply.status_code != 201:
        raise DemoError(f"Calamari refused the cluster spec: {reply.text}")
    fsid: str = reply.json()["fsid"]
    osds = sum(len(host.disks) for host in rack.hosts.values())

    def not_ready() -> str | None:
        conditions = admin.get("cluster_spec/lab").json()["conditions"]
        ready = next(each for each in conditions if each["type"] == "Ready")
        return missing(admin, fsid, osds) if ready["holds"] else str(ready["reason"])

    if unfinished := wait_while_progressing(not_ready, timeout, 1, rack.salt.cpu_seconds):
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
