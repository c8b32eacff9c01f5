"""What is done through the REST API once a rack and its Calamari run, before anybody else takes over."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from calamari_demo.api_client import ApiClient
from calamari_demo.errors import DemoError
from calamari_demo.patience import wait_while_it_moves
from calamari_demo.rack.rack import Rack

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
"""What runs on a new rack, beside monitors and managers."""


def wait_for_hosts(admin: ApiClient, rack: Rack, timeout: float = 60) -> None:
    """Wait until the agent of each host has reported; DemoError when nothing has moved for `timeout` s."""

    def missing() -> str | None:
        reply = admin.get("server")
        rows = reply.json() if reply.status_code == 200 else []
        shown = {row["fqdn"] for row in rows if row["managed"]}
        return (
            ", ".join(host.name for host in rack.hosts.values() if host.fqdn not in shown) or None
        )

    if unheard := wait_while_it_moves(missing, timeout, 0.2, rack.salt.computed):
        raise DemoError(
            f"For {timeout:g} s Calamari has heard nothing from the agents of {unheard}"
        )


def make_cluster(admin: ApiClient, rack: Rack, timeout: float = 120) -> str:
    """A cluster on all hosts, made as anybody would make it; returns its fsid when everything runs.

    DemoError when it is refused, or nothing has moved for `timeout` seconds.
    """
    count = len(rack.hosts)
    document = {
        "hosts": list(rack.hosts),
        "mon": {"count": 3 if count >= 3 else 1},
        "mgr": {"module": True},
        "services": SERVICES,
        # The monitors are on this machine's disk, which need not have 30 % free
        "config": {"mon": {"mon_data_avail_warn": 2}},
        "drift": "report",  # whoever tries things is not overruled
    }
    reply = admin.put("cluster_spec/lab", {"document": document})
    if reply.status_code != 201:
        raise DemoError(f"Calamari does not make a cluster: {reply.text}")
    fsid: str = reply.json()["fsid"]
    osds = sum(len(host.disks) for host in rack.hosts.values())
    if unfinished := wait_while_it_moves(
        lambda: missing(admin, fsid, osds), timeout, 0.5, rack.salt.computed
    ):
        raise DemoError(f"For {timeout:g} s nothing has happened to the cluster: {unfinished}")
    return fsid


def missing(admin: ApiClient, fsid: str, osds: int) -> str | None:
    """What is not yet as it is wanted; None: nothing."""
    told = admin.get(f"orchestrator/{fsid}").json()
    reply = admin.get(f"cluster/{fsid}/service")
    cluster = admin.get(f"cluster/{fsid}")
    if reply.status_code != 200 or cluster.status_code != 200:
        return "; ".join(
            ["its first monitor has not reported", *(w["why"] for w in told["waiting"])]
        )
    found = [f"{work['headline']}: {work['status']}" for work in told["working"]]
    found += [wait["why"] for wait in told["waiting"]]
    found += [
        f"osd.{row['osd']}: {row['phase']}"
        for row in admin.get(f"cluster/{fsid}/osd_removal").json()
    ]
    found += [f"{told['hosts_offline']} hosts do not report"] if told["hosts_offline"] else []
    found += ["no monitor's host confirms what is known"] if cluster.json()["stale"] else []
    for service in reply.json():
        wanted = osds if service["type"] == "osd" else service["size"]
        if service["running"] != wanted or len(service["daemons"]) != wanted:
            found.append(f"{service['id']}: {service['running']} of {wanted}")
    if cluster.json()["health"] != "HEALTH_OK":
        checks = admin.get(f"cluster/{fsid}/health_check").json()
        found += [check["summary"] for check in checks if check["active"]]
    return "; ".join(found) or None
