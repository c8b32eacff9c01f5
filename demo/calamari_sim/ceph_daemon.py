"""The `ceph_daemon` module of a simulated host: its report; creating and running OSDs."""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from calamari_agent.managing.types import TYPES
from calamari_agent.protocol import hosts
from calamari_sim import maps
from calamari_sim.cluster import SimulatedCluster

Payload = dict[str, Any]
PACKAGES = {name: maps.SHORT_VERSION for kind in TYPES.values() for name in kind.packages}
KERNEL = {
    "size": 8e12, "human_readable_size": "7.28 TB", "rotational": "1", "vendor": "SIM",
    "model": "DISK 8000", "rev": "1", "removable": "0", "ro": "0", "sas_address": "",
    "sas_device_handle": "", "support_discard": "0", "nr_requests": "256",
    "scheduler_mode": "mq-deadline", "partitions": {}, "sectors": 0, "sectorsize": "512",
}  # fmt: skip


class DaemonModule:
    """The host has one disk per OSD, and `empty` unused ones."""

    def __init__(self, cluster: SimulatedCluster, host: str) -> None:
        self.empty = 0
        self._cluster = cluster
        self._host = host
        self._created: dict[str, int] = {}
        self._sent_digest = ""

    def functions(self) -> dict[str, Callable[..., Any]]:
        return {
            "ceph_daemon.report": lambda *_: self.report(),
            "ceph_daemon.create_osd": self._create_osd,
            "ceph_daemon.start": partial(self._set_running, True),
            "ceph_daemon.stop": partial(self._set_running, False),
            "ceph_daemon.restart": self._restart,
        }

    def changed_report(self) -> Payload | None:
        """The `ceph/host` event, when something has changed."""
        report = self.report()
        before, self._sent_digest = self._sent_digest, report["digest"]
        return None if before == self._sent_digest else report

    @property
    def server_fields(self) -> Payload:
        """Its part of `ceph/server`."""
        return {"manage": True, "host_digest": self._sent_digest}

    def report(self) -> Payload:
        host, fsid = self._host, self._cluster.fsid
        osds = self._cluster.osds_by_host[host]
        running = {("osd", str(osd.id)): osd.running for osd in osds}
        running |= {
            (kind, host): True for kind in ("mon", "mgr") if self._cluster.running_mon(host)
        }
        pids = {("osd", str(osd.id)): osd.up_from for osd in osds}
        report = {
            "hostname": host,
            "fqdn": self._cluster.hosts[host],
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
                    "pid": pids.get((kind, name)),
                }
                for (kind, name), runs in running.items()
            ],
            "disks": [
                {
                    "path": f"/dev/sim{slot}",
                    "device_id": f"SIM_{host}_{slot}",
                    "sys_api": KERNEL,
                    "available": osd is None,
                    "rejected_reasons": ["Has BlueStore device label"] if osd else [],
                    "osd": osd and {"fsid": fsid, "id": osd.id},
                }
                for slot, osd in enumerate([*osds, *[None] * self.empty])
            ],
        }
        return {**report, "digest": hosts.report_digest(report), "sent_at": time.time()}

    def _create_osd(self, given: Payload, **_: Any) -> Payload:
        if given["uuid"] not in self._created:
            if not self.empty:
                raise ValueError(f"{given['data']} is not empty")
            self.empty -= 1
            self._created[given["uuid"]] = self._cluster.add_osd(self._host)
        return self._done({"id": self._created[given["uuid"]]})

    def _set_running(self, running: bool, given: Payload, **_: Any) -> Payload:
        if not given["name"].startswith("osd."):
            raise ValueError("the simulator starts and stops only OSDs")
        self._cluster.set_osds_running([int(given["name"][4:])], running)
        return self._done({})

    def _restart(self, given: Payload, **_: Any) -> Payload:
        self._set_running(False, given)
        return self._set_running(True, given)

    def _done(self, value: Payload) -> Payload:
        return {"error": False, "results": [value], "host": self.report()}
