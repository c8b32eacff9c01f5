"""Which calls are shown. Reading ones need no entry: each is made with the first object of its list.

Add a line to PICKS when an example should show a certain object, to BEFORE or AFTER for a call that
changes something. Whatever BEFORE makes, AFTER removes: the cluster is shared with other tests.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

CLUSTER = "cluster/{fsid}"


@dataclass(frozen=True)
class Change:
    """A call that changes something. `{id}` is that of the object which `pick` fits."""

    method: str
    path: str
    body: Any = None
    pick: Mapping[str, Any] = field(default_factory=dict)
    command: str = ""
    shown: bool = True
    """False for calls that only put back what another one changed."""
    needs_confirmation: bool = False
    """A deletion of what holds data, which is sent as the command `remove`."""


_LAST_CHANGE = "Modifying pool 'documents' (quota_max_objects=1000)"
"""The last of BEFORE is still on the first page of what happened."""

PICKS: Mapping[str, Mapping[str, Any]] = {
    f"{CLUSTER}/pool": {"name": "documents"},
    f"{CLUSTER}/rbd_image": {"pool": "disks"},
    f"{CLUSTER}/rbd_namespace": {"pool": "disks"},
    f"{CLUSTER}/cephx_user": {"id": "client.proxmox"},
    f"{CLUSTER}/osd": {"id": 0},
    f"{CLUSTER}/sync_object": {"": "mon_map"},
    f"{CLUSTER}/config": {"key": "osd_pool_default_size"},
    f"{CLUSTER}/config_option": {"name": "mgr/devicehealth/enable_monitoring"},
    f"{CLUSTER}/crush_node": {"name": "default"},
    f"{CLUSTER}/health_check": {"id": "OSDMAP_FLAGS"},
    f"{CLUSTER}/flag": {"flag": "noout"},
    f"{CLUSTER}/finding": {"check": "cannot_heal"},
    f"{CLUSTER}/request": {"headline": _LAST_CHANGE},
    "request": {"headline": _LAST_CHANGE},
    f"{CLUSTER}/event": {"message": f"Succeeded: {_LAST_CHANGE}"},
    "event": {"message": f"Succeeded: {_LAST_CHANGE}"},
    "user": {"username": "admin"},
    "role": {"name": "pool-keeper"},
    "metrics/board": {"name": "Morning"},
}
"""Path of a list to values of the object that stands for all; the first one otherwise."""

BEFORE: tuple[Change, ...] = (
    Change("POST", f"{CLUSTER}/flag", {"flag": "noout", "reason": "Moving a rack"}),
    Change(
        "POST",
        f"{CLUSTER}/pool",
        {"name": "disks", "pg_num": 4, "applications": ["rbd"]},
        shown=False,
    ),
    Change(
        "POST", f"{CLUSTER}/rbd_image", {"pool": "disks", "name": "vm-100-disk-0", "size": 2**30}
    ),
    Change(
        "POST", f"{CLUSTER}/rbd_snapshot", {"image": "disks/vm-100-disk-0", "name": "installed"}
    ),
    Change(
        "POST",
        f"{CLUSTER}/cephx_user",
        {"name": "client.proxmox", "template": "proxmox", "pool": "disks"},
    ),
    Change("POST", f"{CLUSTER}/pool", {"name": "documents", "pg_num": 8}),
    Change(
        "POST", f"{CLUSTER}/pool/{{parent}}/snapshot", {"name": "monday"}, {"name": "documents"}
    ),
    Change("POST", f"{CLUSTER}/crush_node", {"name": "rack-a", "bucket_type": "rack", "items": []}),
    Change("POST", f"{CLUSTER}/osd/{{id}}/command/{{command}}", None, {"id": 1}, "scrub"),
    Change("POST", f"{CLUSTER}/cli", {"command": ["ceph", "osd", "getmaxosd"]}),
    Change(
        "POST",
        "metrics/board",
        {"name": "Morning", "graphs": [{"graph": "osd_latency", "object": "0"}], "from": "-7d"},
    ),
    Change("POST", "role", {"name": "pool-keeper", "grants": {"pool": ["read", "update"]}}),
    Change("POST", "user", {"username": "otto", "password": "not-a-word-9", "role": "readonly"}),
    Change("PATCH", f"{CLUSTER}/pool/{{id}}", {"quota_max_objects": 1000}, {"name": "documents"}),
)
AFTER: tuple[Change, ...] = (
    Change("DELETE", f"{CLUSTER}/cephx_user/{{id}}", None, {"id": "client.proxmox"}),
    Change(
        "DELETE",
        f"{CLUSTER}/pool/{{id}}",
        {"accept_risks": ["owned"]},
        {"name": "disks"},
        shown=False,
        needs_confirmation=True,
    ),
    Change("PATCH", "metrics/board/{id}", {"shared": True}, {"name": "Morning"}),
    Change("DELETE", "metrics/board/{id}", None, {"name": "Morning"}),
    Change("PATCH", "role/{id}", {"description": "Looks after pools"}, {"name": "pool-keeper"}),
    Change("DELETE", "role/{id}", None, {"name": "pool-keeper"}),
    Change("PATCH", "user/{id}", {"role": "read/write"}, {"username": "otto"}),
    Change("DELETE", "user/{id}", None, {"username": "otto"}),
    Change("PATCH", f"{CLUSTER}/osd/{{id}}", {"reweight": 0.9}, {"id": 0}),
    Change("PATCH", f"{CLUSTER}/osd/{{id}}", {"reweight": 1.0}, {"id": 0}, shown=False),
    Change("PATCH", f"{CLUSTER}/osd_config", {"noscrub": True}),
    Change("PATCH", f"{CLUSTER}/osd_config", {"noscrub": False}, shown=False),
    Change("DELETE", f"{CLUSTER}/crush_node/{{id}}", None, {"name": "rack-a"}),
    Change("DELETE", f"{CLUSTER}/flag/{{id}}", None, {"flag": "noout"}),
    Change("DELETE", f"{CLUSTER}/pool/{{id}}", None, {"name": "documents"}),
)
SETTLED = f"{CLUSTER}/health_check"
"""The list that must show its pick before the reading calls are made: health follows a flag."""

NEVER_CALLED = frozenset(
    {
        "stream",  # endless
        "auth/login",
        "auth/logout",
        *(  # those of other tests
            f"{CLUSTER}/{name}{rest}"
            for name in ("movement", "host_reservation", "rolling_reboot")
            for rest in ("", "/{id}")
        ),
        "work",
        # A busy machine can open an incident at any time
        *(f"{CLUSTER}/incident{rest}" for rest in ("", "/{id}")),
        *(
            f"{CLUSTER}/incident/{{id}}/{part}"
            for part in ("evidence", "graphs", "report", "timeline")
        ),
        # These would expose details of the machine that generates the pages
        "grains",
        "server/{id}/grains",
        f"{CLUSTER}/server/{{id}}/grains",
    }
)
"""Reading paths that are no example."""

ALWAYS_NEW = frozenset(
    {
        "audit",
        f"{CLUSTER}/alert_evaluation",
        *(f"{CLUSTER}/{name}" for name in ("checkup", "finding", "finding/{id}")),
        "info",
        "management_server",
        "management_server/{id}",
        "problem",
        "report",
        *(f"{CLUSTER}/{name}" for name in ("capacity", "failure_domain", "failure_domain/{id}")),
        f"{CLUSTER}/health_history",
        f"{CLUSTER}/health_history/{{id}}",
        f"{CLUSTER}/load",
        f"{CLUSTER}/log",
        f"{CLUSTER}/log_entry",
        f"{CLUSTER}/log_entry/{{id}}",
        f"{CLUSTER}/metrics",
        f"{CLUSTER}/metrics/forecast",
        f"{CLUSTER}/metrics/latest",
        f"{CLUSTER}/metrics/top/{{id}}",
        f"{CLUSTER}/metrics/{{id}}",
        f"{CLUSTER}/mon/{{id}}/status",
        f"{CLUSTER}/osd/{{id}}/metadata",
        f"{CLUSTER}/pg/{{id}}",
        f"{CLUSTER}/pg/{{id}}/query",
        f"{CLUSTER}/pool/{{parent}}/pg/{{id}}",
        f"{CLUSTER}/pool/{{parent}}/pg/{{id}}/query",
        *(
            f"{CLUSTER}/{name}{rest}"
            for name in ("cephx_user", "rbd_image", "rbd_load", "rbd_namespace", "rbd_snapshot")
            for rest in ("", "/{id}")
        ),
        f"{CLUSTER}/server/{{id}}/log",
        f"{CLUSTER}/status",
        f"{CLUSTER}/sync_object",
        "server/{id}/log",
        "server/{parent}/event",
        "server/{parent}/metrics/{id}",
        f"{CLUSTER}/pool/{{id}}/contents",
        f"{CLUSTER}/quota_sampling",
        f"{CLUSTER}/quota_sampling/{{id}}",
    }
)
"""Replies that vary too much between runs to be compared."""
