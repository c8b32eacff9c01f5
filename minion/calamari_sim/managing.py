"""`ceph_daemon` on a simulated host: its report, and OSDs that are made, stopped and started."""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Any

from calamari_agent.managing import digest
from calamari_agent.managing.types import TYPES
from calamari_sim import maps

if TYPE_CHECKING:
    from calamari_sim.host import SimulatedHost

Payload = dict[str, Any]
PACKAGES = {name: maps.SHORT_VERSION for kind in TYPES.values() for name in kind.packages}
KERNEL = {
    "size": 8e12, "human_readable_size": "7.28 TB", "rotational": "1", "vendor": "SIM", "model": "DISK 8000",
    "rev": "1", "removable": "0", "ro": "0", "sas_address": "", "sas_device_handle": "", "support_discard": "0",
    "nr_requests": "256", "scheduler_mode": "mq-deadline", "partitions": {}, "sectors": 0, "sectorsize": "512",
}  # fmt: skip


class Managed:
    """Each OSD has a disk, in their order; `empty` more are plugged in."""

    def __init__(self, host: SimulatedHost) -> None:
        self.empty = 0
        self._host = host
        self._made: dict[str, int] = {}
        self._told = ""

    def functions(self) -> dict[str, Callable[..., Any]]:
        return {
            "ceph_daemon.report": lambda *_: self.report(),
            "ceph_daemon.create_osd": self._create_osd,
            "ceph_daemon.start": partial(self._turn, True),
            "ceph_daemon.stop": partial(self._turn, False),
        }

    def news(self) -> Payload | None:
        """The `ceph/host` event, when something has changed."""
        report = self.report()
        before, self._told = self._told, report["digest"]
        return None if before == self._told else report

    @property
    def said(self) -> Payload:
        """Its part of `ceph/server`."""
        return {"manage": True, "host_digest": self._told}

    def report(self) -> Payload:
        host, fsid = self._host, self._host.cluster.fsid
        osds = host.cluster.osds_by_host[host.name]
        running = {("osd", str(osd.id)): osd.running for osd in osds}
        running |= {(kind, host.name): True for kind in ("mon", "mgr") if host.mon}
        report = {
            "hostname": host.name,
            "fqdn": host.fqdn,
            "manage": True,
            "packages": PACKAGES,
            "clusters": {fsid: {"access": True, "ours": False}},
            "daemons": [
                {
                    "fsid": fsid,
                    "type": kind,
                    "id": name,
                    "state": "running" if runs else "stopped",
                    "version": maps.SHORT_VERSION,
                }
                for (kind, name), runs in running.items()
            ],
            "disks": [
                {
                    "path": f"/dev/sim{slot}",
                    "device_id": f"SIM_{host.name}_{slot}",
                    "sys_api": KERNEL,
                    "available": osd is None,
                    "rejected_reasons": ["Has BlueStore device label"] if osd else [],
                    "osd": osd and {"fsid": fsid, "id": osd.id},
                }
                for slot, osd in enumerate([*osds, *[None] * self.empty])
            ],
        }
        return {**report, "digest": digest.of(report), "sent_at": time.time()}

    def _create_osd(self, given: Payload, **_: Any) -> Payload:
        if given["uuid"] not in self._made:
            if not self.empty:
                raise ValueError(f"{given['data']} is not empty")
            self.empty -= 1
            self._made[given["uuid"]] = self._host.cluster.add_osd(self._host.name)
        return self._done({"id": self._made[given["uuid"]]})

    def _turn(self, running: bool, given: Payload, **_: Any) -> Payload:
        if not given["name"].startswith("osd."):
            raise ValueError("the simulator starts and stops only OSDs")
        self._host.cluster.set_osds_running([int(given["name"][4:])], running)
        return self._done({})

    def _done(self, value: Payload) -> Payload:
        return {"error": False, "results": [value], "host": self.report()}
