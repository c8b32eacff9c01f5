"""One call for each operation of the schema, with a real id and a valid body.

An operation without an entry here gets the first row of its list, and the body that
`fixtures/writes.py` has for it. If that is not enough, the call fails.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from calamari_api.catalogue import declarations
from cthulhu.base.clock import iso, now
from tests.fixtures import nfs
from tests.fixtures.writes import bodies

from .furnished import FILESYSTEM, POOL, RESERVATION, Furnished

SPEC = "lab"
NO_OBJECTS = {
    "alert": "1",
    "alert_mute": "1",
    "blocked_io": "1",
    "device": "none",
    "disk": "node1:sdz",
    "incident": "1",
    "key": "node1",
    "measurement": "0",
    "osd_removal": "0",
    "plugin": "none",
    "raised_ratio": "full",
    "recovery_plan": "none",
    "silence": "00000000",
    "rolling_reboot": "00000000-0000-4000-8000-000000000000",
}
"""A single healthy cluster without disks and agents has none of these, so 404 is right for these ids."""
OF_HOSTS = ("daemon", "disk", "host", "orchestrator", "osd_removal", "rolling_reboot", "service")
QUERIES = {
    "GET difference": "since={now}",
    "GET metrics/batch": "graphs=cluster_client_ops",
    "GET osd/ok_to_stop": "ids=0",
    "GET osd/safe_to_destroy": "ids=0",
    "GET subvolume_snapshot": "subvolume={subvolume}",
}
_BELOW = r"^/api/v2/(cluster/\{fsid\}/)?(\w+/\{parent\}/|auth/|metrics/(?=board)|used_by/)?"


@dataclass
class Call:
    method: str
    template: str
    resource: str
    action: str
    """A command or detail; empty for the list and the object."""
    target: Any = None
    """The id of its object. None: the first of the list, if it needs one."""
    body: Any = None

    @property
    def is_bulk(self) -> bool:
        declared = declarations().get(self.resource)
        is_one = self.action or "{id}" in self.template or (declared and declared.singleton)
        return self.method in ("PATCH", "DELETE") and not is_one

    @property
    def has_object(self) -> bool:
        return self.is_bulk or "{id}" in self.template

    @property
    def is_late(self) -> bool:
        """Its object disturbs other calls, or does not outlast them, so it is made just in time."""
        return self.resource in ("device_class", "filesystem") or self.action == "cancel_clone"

    @property
    def runs_daemons(self) -> bool:
        """It needs managed hosts or cephadm, and this cluster has neither."""
        return self.resource in OF_HOSTS or str(self) == "POST cluster"

    def __str__(self) -> str:
        return f"{self.method} {self.template.removeprefix('/api/v2/')}"


def calls_of(schema: Any) -> Iterator[Call]:
    for template, item in schema["paths"].items():
        resource, *rest = re.sub(_BELOW, "", template).split("/")
        action = "".join([word for word in rest if "{" not in word][-1:])
        for method in map(str.upper, item):
            # The schema also has each command's own path, which is the same URL
            if method == "GET" or not template.endswith("{command}"):
                yield Call(method, template, resource, action)


class Arguments:
    """Gives calls their objects and bodies. A call that may succeed gets an object of its own."""

    def __init__(self, world: Furnished, changes_cluster: bool) -> None:
        self._world, self._changes_cluster = world, changes_cluster
        self._ids: dict[str, Any] = {
            **NO_OBJECTS,
            **dict.fromkeys(("cluster", "connection", "orchestrator", "work_pause"), world.fsid),
            **dict.fromkeys(("host", "server"), "node3"),
            "cluster_spec": SPEC,
            "daemon": "osd.2",
            "filesystem": FILESYSTEM,
            "fs_client": world.fs_client,
            "health_check": "OSDMAP_FLAGS",
            "mgr_module": "snap_schedule",
            "nfs_cluster": nfs.CLUSTER,
            "osd": 0,
            "pg": f"{self._pool_id(POOL)}.0",
            "pool": self._pool_id(POOL),
            "s3_key": f"{world.s3_user}/{world.access_key(world.s3_user)}",
            "s3_user": world.s3_user,
            "service": "mgr",
            "subvolume": world.subvolume,
        }

    def _pool_id(self, name: str) -> int:
        pools = self._world.ceph("osd lspools")
        return next(int(it["poolnum"]) for it in pools if it["poolname"] == name)

    def _shared(self, resource: str) -> Any:
        if resource not in self._ids:
            self._ids[resource] = self._world.new(resource)
        return self._ids[resource]

    def prepare(self, call: Call) -> None:
        """While the connection's key may do everything."""
        world, is_write = self._world, call.method != "GET"
        is_own = is_write and (self._changes_cluster or "{fsid}" not in call.template)
        if call.has_object:
            if is_own or (not is_write and hasattr(world, f"new_{call.resource}_to_{call.action}")):
                call.target = world.new(call.resource, call.action)
            if call.target is None:
                call.target = self._shared(call.resource)
        if is_write:
            call.body = self._body(call)
        if call.is_bulk:
            call.body = [{"id": call.target, **call.body}]

    def _body(self, call: Call) -> Any:
        world, target, name = self._world, str(call.target), self._world.name()
        known = self._ids | {"webhook_url": world.webhook_url, "rbd_image": f"{POOL}/none"}
        text = json.dumps(bodies(known).get(call.resource, {}).get(call.action or call.method, {}))
        body = json.loads(
            re.sub(r'(?<=["./])(new|other|renamed|tagged(-guest)?)"', f'{name}"', text)
        )
        storage = {"pools": [{"name": "data"}]}
        document = {"fsid": world.fsid, "external": True, "drift": "report", "storage": storage}
        out = {"method": "PATCH", "path": "osd/0", "body": {"in": False}}
        match call.resource, call.action or call.method:
            case "cache_tier", "POST":
                return body | {"pool": world.pool_name(), "cache_pool": world.pool_name()}
            case "cephx_key", _:
                return {"user": self._shared("cephx_user")}
            case "cephx_user", "rotate":
                return {"immediately": True}
            case "cluster_spec", "PUT" | "plan":
                return {"document": document}
            case "config_option", "POST":
                return body | {"who": f"client.{name}"}
            case "connection", "PATCH":
                return {"name": name}
            case "crush_node", "PATCH":
                return {"name": name}
            case "flag", "POST":
                return body | {"expires_in": 3600}
            case "fs_schedule", "POST":
                return body | {"path": world.new_fs_directory().removeprefix(FILESYSTEM)}
            case "health_check", "POST" | "mute":  # other calls set flags, which ends a plain mute
                return body | {"sticky": True}
            case "host_reservation", "POST":
                return RESERVATION
            case "login" | "token", "POST":
                return world.login()
            case "nfs_export", "POST":  # an export of `/` would use every subvolume
                source = {"pseudo_path": f"/{name}", "subvolume": world.subvolume}
                return source | {"clients": body["clients"]}
            case "nfs_export", "DELETE":
                return {"accept_risks": ["in_use"]}
            case "osd", "destroy" | "purge":
                return {"force": True}
            case "osd_removal", "POST":
                return {"osd": world.new_osd()}
            case "preview", "POST":
                return {"changes": [out]}
            case "rbd_image", "blocklist" if target in world.watchers:
                return {"address": world.watchers[target]}
            case "rbd_image", "resync":  # the pool has no peer
                return {"accept_risks": ["no_primary", "cannot_check"]}
            case "rbd_namespace", "PATCH":
                return {"mirroring": "image"}
            case "rbd_schedule", "PATCH":
                return {"keep": 5}
            case "rbd_schedule", "POST":
                return {"image": world.new_rbd_image(), "interval": 86400, "keep": 2}
            case "rbd_snapshot", "POST":
                return body | {"image": world.new_rbd_image()}
            case "s3_key", _:
                return {"user": world.s3_user}
            case "s3_user", "remove_key":
                return {"access_key": world.access_key(target)}
            case "s3_user", "remove_subuser":
                return {"subuser": target}
            case "snapshot", "POST":
                return {"name": name, "pool": self._pool_id("data")}
            case "subvolume", "deauthorize":
                return {"user": f"client.{target.rpartition('/')[2]}", "evict": True}
        return body

    def path(self, call: Call) -> str:
        declared = declarations().get(call.resource)
        parents = {"pg": self._ids["pool"], "snapshot": self._pool_id("data")}
        values = {
            "fsid": self._world.fsid,
            "parent": parents.get(call.resource, self._ids["server"]),
            "command": next(iter(declared.commands), "") if declared else "",
            "path": "ceph/ceph.log",
        }
        if "{id}" in call.template:
            collection = call.template.partition("/{id}")[0].format(**values)
            target = self._first(collection) if call.target is None else call.target
            values["id"] = quote(str(target), safe=":@")
        query = QUERIES.get(str(call).replace("cluster/{fsid}/", ""), "")
        query = query.format(**self._ids, now=quote(iso(now())))
        return call.template.format(**values) + (f"?{query}" if query else "")

    def _first(self, collection: str) -> Any:
        def rows() -> Any:
            found = self._world.api.get(collection).json()
            return found.get("results") or found.get("graphs") if isinstance(found, dict) else found

        row = self._world.site.wait_for(rows, 15, 0.5, f"an object in {collection}")[0]
        if not isinstance(row, Mapping):
            return row
        return next(row[key] for key in ("id", "key", "name") if key in row)
