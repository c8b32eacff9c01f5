"""A whole Manager fed by the test instead of salt-gateway, and the calls of its RPC."""

from __future__ import annotations

import zlib
from pathlib import Path
from typing import Any

import msgspec

from cthulhu.manager import Manager
from cthulhu.resource import Caller, ClusterResource, discover
from cthulhu.rpc_server.cluster_calls import Answer, ClusterCalls
from cthulhu.rpc_server.service_calls import ServiceCalls

from .world import FSID, config, heartbeat


class Service:
    def __init__(self, directory: Path) -> None:
        self.manager = Manager(config(directory), discover(()))
        self._services = ServiceCalls(self.manager)
        self._clusters = ClusterCalls(self.manager)

    def server_says(self, fqdn: str, *services: dict[str, Any], **facts: Any) -> None:
        event = {"id": fqdn, "data": heartbeat(fqdn, *services, **facts)}
        self.manager.hooks.dispatch("ceph/server", event)

    def cluster_says(self, minion_id: str, fsid: str = FSID, **maps: dict[str, Any]) -> None:
        """Maps by their type; the version is the epoch of each, or 1."""
        objects = {
            sync_type: {
                "version": data.get("epoch", data.get("election_epoch", 1)),
                "encoding": "zlib+json",
                "data": zlib.compress(msgspec.json.encode(data)),
            }
            for sync_type, data in maps.items()
        }
        payload = {"fsid": fsid, "name": "ceph", "period": 10, "versions": {}, "objects": objects}
        event = {"id": minion_id, "data": payload}
        self.manager.hooks.dispatch(f"ceph/cluster/{fsid}", event)

    def get(self, path: str, fsid: str | None = None, **query: Any) -> Any:
        """The decoded body."""
        return msgspec.json.decode(self.read(path, fsid, **query).body)  # type: ignore[arg-type]

    def read(self, path: str, fsid: str | None = None, **query: Any) -> Answer:
        name, *rest = path.split("/")
        words = {key: [str(value)] for key, value in query.items()}
        resource = self.manager.resources[name]
        if isinstance(resource, ClusterResource):
            assert fsid is not None
            return self._clusters.read(resource, fsid, rest, words, None)
        return self._services.read(resource, fsid, rest, words)

    def write(self, method: str, path: str, fsid: str | None = None, **body: Any) -> Answer:
        name, *rest = path.split("/")
        resource = self.manager.resources[name]
        caller = Caller("admin")
        return self._services.write(resource, fsid, method, rest, body, caller)  # type: ignore[arg-type]


def messages(rows: list[dict[str, Any]]) -> list[str]:
    return [row["message"] for row in rows]
