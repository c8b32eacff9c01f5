"""Operations that outlast an upgrade of the server: a paused movement and a reserved host."""

from __future__ import annotations

from typing import Any

from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster

from .replies import Replies
from .used_server import UsedServer, answered, done, wait

STORED = {
    "movement": (
        *("id", "kind", "continuous", "paused", "user", "pace"),
        *("windows", "time_zone", "max_latency_ms", "holds"),
    ),
    "host_reservation": ("id", "host", "state", "reason", "user", "daemons", "flags", "is_overdue"),
    "rolling_reboot": (
        *("id", "state", "hosts", "user"),
        *("update_packages", "only_if_needed", "windows", "time_zone"),
    ),
}
"""Their other fields need a running cluster, or are times that are not moved to the present."""


def pause_a_movement(used: UsedServer) -> None:
    ceph = CephCluster.open(used.directory / "ceph")
    ceph.command("osd set-require-min-compat-client", version="luminous")
    given = {"kind": "balance", "continuous": True, "pace": "automatic", "max_latency_ms": 50}
    given |= {"windows": ["Sat 20:00-06:00"], "time_zone": "Europe/Berlin"}
    movement = answered(lambda: used.otto.post(used.path("movement"), given))
    path = used.path(f"movement/{movement['id']}")
    wait("the movement runs", lambda: done(used.otto.get(path))["stage"] in ("moving", "idle"))
    done(used.otto.post(f"{path}/pause"))


def reserve_a_host(used: UsedServer) -> None:
    """It expires at once, so that later releases find it as it was recorded."""
    given = {"host": "node3", "reason": "New kernel", "expires_in": 1}
    answered(lambda: used.otto.post(used.path("host_reservation"), given))
    wait("the host is overdue", lambda: "Reserved host is overdue" in used.otto.get("alert").text)


def replies(client: ApiClient, facts: dict[str, Any]) -> Replies:
    found = {}
    for resource, fields in STORED.items():
        path = f"cluster/{{fsid}}/{resource}"
        if rows := done(client.get(path.format(fsid=facts["fsid"]))):
            found[path] = [{name: row[name] for name in fields} for row in rows]
    return found
