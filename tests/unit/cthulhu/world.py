"""A ServerMonitor with all that it talks to, and payloads such as real agents and mons send."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import msgspec

from cthulhu.cluster.map_events import emit_changes
from cthulhu.cluster.maps import MonMap
from cthulhu.cluster.osd_map import OsdMap
from cthulhu.cluster.servers import ServerMonitor
from cthulhu.cluster.sync_objects import SyncObject, SyncObjects, SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.config import Config
from cthulhu.events.eventer import Eventer
from cthulhu.events.stream import Stream
from cthulhu.persistence.store import Store

FSID = "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001"
OTHER_FSID = "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d002"


class Clock:
    """Monotonic seconds that advance on demand."""

    def __init__(self) -> None:
        self.time = 1000.0

    def __call__(self) -> float:
        return self.time

    def advance(self, seconds: float) -> None:
        self.time += seconds


def config(directory: Path) -> Config:
    path = directory / "calamari.conf"
    path.write_text(f"[calamari]\nstate_dir = {directory}\nrun_dir = {directory}\n")
    return Config.load(path)


class World:
    """One cthulhu's worth of servers. `again()` is the same after a restart."""

    def __init__(self, directory: Path, store: Store) -> None:
        self._directory = directory
        self.store = store
        self.clock = Clock()
        self.stream = Stream()
        self.eventer = Eventer(store, self.stream)
        self.servers = ServerMonitor(
            config(directory), self.eventer, store, self.stream, self.clock
        )

    def again(self) -> World:
        self.eventer.flush(5)
        world = World(self._directory, self.store)
        world.servers.restore()
        return world

    def messages(self, kind: str) -> list[dict[str, Any]]:
        """The data of all stream messages of a kind, in order."""
        self.eventer.flush(5)
        lines = self.stream._backlog(None)
        messages = [msgspec.json.decode(line) for line in lines]
        return [message["data"] for message in messages if message["type"] == kind]

    def events(self) -> list[tuple[str, str]]:
        """(severity, message) of all events so far."""
        return [(event["severity"], event["message"]) for event in self.messages("event")]

    def heartbeat(self, fqdn: str, *services: dict[str, Any], **facts: Any) -> None:
        payload = heartbeat(fqdn, *services, **facts)
        self.servers.on_heartbeat(facts.get("minion_id", fqdn), payload)

    def row(self, fqdn: str) -> dict[str, Any]:
        row: dict[str, Any] = msgspec.to_builtins(self.servers.get(fqdn).row())
        return row

    def services(self, fqdn: str) -> dict[str, bool]:
        """`{"osd.0": running}` of a server."""
        return {f"{s['type']}.{s['id']}": s["running"] for s in self.row(fqdn)["services"]}


def service(
    service_type: str, service_id: str | int, fsid: str | None = FSID, **facts: Any
) -> dict[str, Any]:
    return {
        "cluster": "ceph",
        "type": service_type,
        "id": str(service_id),
        "fsid": fsid,
        "status": None,
        "version": "16.2.15",
        "pid": 4711,
        **facts,
    }


def heartbeat(fqdn: str, *services: dict[str, Any], **facts: Any) -> dict[str, Any]:
    """`ceph/server` of docs/dev/agent.md."""
    facts.pop("minion_id", None)
    return {
        "fqdn": fqdn,
        "hostname": fqdn.split(".")[0],
        "boot_time": 1_700_000_000,
        "ceph_version": "16.2.15-1",
        "agent_version": "0.1.0",
        "services": {f"ceph-{s['type']}.{s['id']}": s for s in services},
        "problems": [],
        "period": 10,
        "sent_at": 0.0,
        **facts,
    }


def mon_status(
    name: str, rank: int, epoch: int, quorum: list[int], mons: list[str], state: str | None = None
) -> dict[str, Any]:
    """`mon_status` of a monitor's admin socket, as far as we read it and a little more."""
    if state is None:
        state = ("leader" if rank == min(quorum) else "peon") if quorum else "probing"
    return {
        "name": name,
        "rank": rank,
        "state": state,
        "election_epoch": epoch,
        "quorum": quorum,
        "outside_quorum": [],
        "features": {"required_con": "2449958747317026820"},
        "monmap": mon_map(mons),
    }


def mon_map(names: list[str], quorum: list[int] | None = None) -> dict[str, Any]:
    """`mon dump`."""
    return {
        "epoch": 3,
        "fsid": FSID,
        "mons": [
            {
                "rank": rank,
                "name": name,
                "public_addrs": {"addrvec": [{"type": "v2", "addr": f"10.0.0.{rank + 1}:3300"}]},
                "addr": f"10.0.0.{rank + 1}:6789/0",
                "public_addr": f"10.0.0.{rank + 1}:6789/0",
            }
            for rank, name in enumerate(names)
        ],
        "quorum": list(range(len(names))) if quorum is None else quorum,
    }


def osd_map(
    hosts: dict[str, list[int]],
    *,
    epoch: int = 10,
    down: tuple[int, ...] = (),
    out: tuple[int, ...] = (),
    metadata: dict[int, str] | None = None,
    pools: dict[int, str] | None = None,
) -> dict[str, Any]:
    """`osd dump` with its tree. `hosts`: CRUSH host bucket to OSD ids; `metadata`: OSD id to the
    host name that the OSD itself told, by default none has.
    """
    ids = sorted(osd_id for ids in hosts.values() for osd_id in ids)
    told = metadata or {}
    nodes = [
        {"id": -number, "name": name, "type": "host", "type_id": 1, "children": osds}
        for number, (name, osds) in enumerate(hosts.items(), start=2)
    ]
    root = {
        "id": -1,
        "name": "default",
        "type": "root",
        "type_id": 11,
        "children": [node["id"] for node in nodes],
    }
    return {
        "epoch": epoch,
        "fsid": FSID,
        "pools": [{"pool": i, "pool_name": name} for i, name in (pools or {}).items()],
        "osds": [
            {
                "osd": osd_id,
                "uuid": f"uuid-{osd_id}",
                "up": int(osd_id not in down),
                "in": int(osd_id not in out),
                "weight": 0.0 if osd_id in out else 1.0,
                "public_addr": f"10.0.1.{osd_id}:6801/99",
                "cluster_addr": f"10.0.2.{osd_id}:6802/99",
            }
            for osd_id in ids
        ],
        "tree": {"nodes": [root, *nodes], "stray": []},
        "osd_metadata": [
            {
                "id": osd_id,
                "hostname": told[osd_id],
                "front_iface": "eth0",
                "back_iface": "eth1",
            }
            if osd_id in told
            else {"id": osd_id}
            for osd_id in ids
        ],
    }


def as_osd_map(raw: dict[str, Any]) -> OsdMap:
    return msgspec.convert(raw, OsdMap, strict=False)


def as_mon_map(raw: dict[str, Any]) -> MonMap:
    return msgspec.convert(raw, MonMap, strict=False)


class ClusterState:
    """The held maps of one cluster, for rules and resources that look at a view."""

    def __init__(self, world: World, name: str = "ceph") -> None:
        self.world = world
        self.sync_objects = SyncObjects()
        self.view = ClusterView(FSID, name, self.sync_objects, world.servers)
        self._version = 0

    def receive(self, sync_type: SyncType, data: Any) -> None:
        """Take a map as ClusterMonitor does: servers first, then events."""
        self._version += 1
        wire = {"version": self._version, "data": data}
        new = SyncObject.from_wire(sync_type, wire, 0.0)
        old = self.sync_objects.peek(sync_type)
        assert self.sync_objects.accept(new)
        if sync_type is SyncType.OSD_MAP:
            self.world.servers.on_osd_map(FSID, new.data)
        elif sync_type is SyncType.MON_MAP:
            self.world.servers.on_mon_map(FSID, new.data)
        elif sync_type is SyncType.MDS_MAP:
            self.world.servers.on_mds_map(FSID, new.data)
        emit_changes(self.world.eventer, self.view, old, new)
