"""Pretend hosts of some release, on which its server makes a cluster and is left with unfinished work.

| host | in the end |
|---|---|
| n1 | monitor, manager, metadata server; an OSD that is to be drained, and the disk of a purged one that is to be wiped |
| n2 | a destroyed OSD that is to be replaced, and a new disk |
| n3 | in maintenance, with an OSD |

The orchestrator is paused, and so are an upgrade and a rolling reboot.
"""

from __future__ import annotations

import signal
import subprocess
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from calamari_demo import ports, processes
from calamari_demo.api_client import ApiClient
from calamari_demo.rack import Rack

from .host_agent import HostAgent
from .opened_server import LONGEST_REPLY, WEB_PORT
from .used_server import PASSWORD, done, wait

DOCUMENT: dict[str, Any] = {
    "hosts": [
        {"hostname": "n1", "labels": ["core"], "location": {"rack": "r1"}},
        {"hostname": "n2", "location": {"rack": "r2"}},
        "n3",
    ],
    "networks": {"public": "10.88.0.0/24"},
    "mon": {"count": 1, "placement": {"label": "core"}},
    "mgr": {"count": 1, "placement": {"label": "core"}, "module": True},
    "osds": [{"data_devices": {"size": "5G:"}}],
    "services": [{"service_type": "mds", "service_id": "home", "placement": {"hosts": ["n1"]}}],
    "drift": "report",
}
ADDED = {"config": {"osd": {"osd_max_scrubs": 2}}}
"""In the document's second version."""
UNMANAGED = {
    "service_type": "osd",
    "service_id": "fast",
    "unmanaged": True,
    "placement": {"host_pattern": "n*"},
    "spec": {
        "data_devices": {"rotational": 1, "limit": 4},
        "db_devices": {"model": "NVMe*"},
        "encrypted": True,
        "osds_per_device": 2,
    },
}
"""A service that no document names."""
LONGEST_GROWTH = 900


class UsedRack:
    """`tree` is a clone of the release with its `.venv`. DemoError, CommandFailed, AssertionError."""

    def __init__(self, tree: Path, directory: Path) -> None:
        self.tree = tree
        self.directory = directory
        self.server = directory / "server"
        self.hosts = Rack(directory, hosts=3).hosts
        self.agents = {name: HostAgent(host, tree) for name, host in self.hosts.items()}
        self.facts: dict[str, Any] = {"password": PASSWORD}

    @contextmanager
    def running(self) -> Iterator[None]:
        band = ports.claim_band(600)
        self.ports = {band.start: WEB_PORT}
        argv = [self.tree / ".venv/bin/python", "-m", "calamari_demo.rack", "--dir", self.directory]
        argv += ["run", "--empty", "--hosts", "3", "--port", str(band.start)]
        with subprocess.Popen(argv, cwd=self.tree, stdout=subprocess.PIPE, text=True) as rack:
            self._supervisor = rack
            try:
                assert any(line.startswith("Calamari is ready") for line in rack.stdout or ())
                self.admin = ApiClient(f"http://127.0.0.1:{band.start}", LONGEST_REPLY)
                self.admin.login("admin", (self.server / "admin-password").read_text().strip())
                yield
            finally:
                rack.terminate()
                rack.send_signal(signal.SIGCONT)
                rack.communicate()
                band.release()

    def grow(self) -> None:
        susan = {"username": "susan", "password": PASSWORD, "role": "superuser"}
        done(self.admin.post("user", susan))
        self.hosts["n1"].add_disk()
        wait("all disks are known", lambda: len(self.admin.get("disk").json()) == 4)
        plan = done(self.admin.post("cluster_spec/lab/plan", {"document": DOCUMENT}))
        reviewed = {"document": DOCUMENT, "plan_id": plan["plan_id"]}
        self.fsid = done(self.admin.put("cluster_spec/lab", reviewed))["fsid"]
        self.facts["fsid"] = self.fsid
        self._wait_until_ready()
        done(self.admin.put("cluster_spec/lab", {"document": DOCUMENT | ADDED}))
        self._wait_until_ready()
        done(self.admin.post(self._in("service"), {"spec": UNMANAGED}))
        self.facts["link"] = self._ceph("config-key", "get", "mgr/calamari/link")

    def pause_a_rolling_reboot(self) -> None:
        """Its window is closed, so it begins nothing before the pause."""
        given = {"hosts": ["n2", "n3"], "windows": [f"{datetime.now(UTC) + timedelta(days=3):%a}"]}
        series = done(self.admin.post(self._in("rolling_reboot"), given))["id"]
        done(self.admin.post(self._in(f"rolling_reboot/{series}/pause")))

    def leave_work(self) -> None:
        (drained, wiped), (replaced,), (stopped,) = map(self._osds, self.hosts)
        self.facts["osds"] = {"drained": drained, "wiped": wiped, "replaced": replaced}
        self.facts["osds"]["in_maintenance"] = stopped
        old = self._remove(replaced, replace=True, force=True)["disk"]
        self._wait_for_phase(replaced, "waiting_for_disk")
        done(self.admin.post("host/n3/enter_maintenance", {"force": True}))
        state = self._in(f"daemon/osd.{stopped}")
        wait("n3 is in maintenance", lambda: self.admin.get(state).json()["state"] == "stopped")
        orchestrator = f"orchestrator/{self.fsid}"
        wait("no task is left", lambda: not self.admin.get(orchestrator).json()["working"])
        done(self.admin.patch(orchestrator, {"paused": True}))
        self._remove(drained)
        self.facts["disk_to_wipe"] = self._remove(wiped, zap=True, force=True)["disk"]
        # By hand, since no pause would come exactly before the wiping
        self.agents["n1"].do("remove", fsid=self.fsid, name=f"osd.{wiped}")
        self._ceph("osd", "down", str(wiped))
        self._ceph("osd", "purge", str(wiped), "--yes-i-really-mean-it")
        self._wait_for_phase(wiped, "cleaning")
        self.facts["new_disk"] = self.hosts["n2"].add_disk()
        self.hosts["n2"].pull_disk(old)
        self._wait_for_phase(replaced, "creating")
        accepted = ["risky_version", "no_quorum", "no_manager", "no_mds", "no_gateway"]
        upgrade = {"version": "18.2.7", "accept_risks": accepted}
        done(self.admin.post(f"{orchestrator}/start_upgrade", upgrade))
        done(self.admin.post(f"{orchestrator}/pause_upgrade"))

    def last_events(self) -> dict[str, Any]:
        """What each minion's agent sends, by the events' tags. Then the server is ended."""
        events = {}
        for agent in self.agents.values():
            report = agent.ask("ceph_daemon.report", True)
            server, clusters = agent.ask("ceph.get_heartbeats")
            server["host_digest"] = report["digest"]
            told = {f"ceph/cluster/{fsid}": payload for fsid, payload in clusters.items()}
            events[agent.host.fqdn] = {"ceph/server": server, "ceph/host": report, **told}
        self._supervisor.send_signal(signal.SIGSTOP)  # it would start them again
        processes.end(self.server, ["web", "cthulhu"])
        return events

    def finish_host(self) -> None:
        """n1 gets an OSD on LVM, and all but the monitor and the OSDs is stopped."""
        agent, host = self.agents["n1"], self.hosts["n1"]
        agent.stand_in_for_lvm()
        given = {"fsid": self.fsid, "uuid": str(uuid.uuid4()), "service": "osd.fast"}
        said = host.run(
            "/usr/local/sbin/ceph-volume", "lvm", "prepare", "--osd-fsid", given["uuid"]
        )
        agent.tag_volume(host.add_disk(), self.fsid, int(said.stdout), given["uuid"])
        agent.do("activate", **given)
        for name in ("mds.home.n1", "mgr.n1"):
            agent.do("stop", fsid=self.fsid, name=name)

    def _wait_until_ready(self) -> None:
        def is_ready() -> bool:
            return bool(self.admin.get("cluster_spec/lab").json()["state"] == "Ready")

        wait("the cluster is as its document says", is_ready, LONGEST_GROWTH)

    def _osds(self, host: str) -> list[int]:
        rows = self.admin.get(self._in("daemon?type=osd")).json()
        return sorted(int(row["daemon_id"]) for row in rows if row["host"] == host)

    def _remove(self, osd: int, **how: bool) -> Any:
        return done(self.admin.post(self._in("osd_removal"), {"osd": osd, **how}))

    def _wait_for_phase(self, osd: int, phase: str) -> None:
        path = self._in(f"osd_removal/{osd}")
        wait(f"osd.{osd}: {phase}", lambda: self.admin.get(path).json()["phase"] == phase)

    def _ceph(self, *words: str) -> str:
        return self.hosts["n1"].run("ceph", *words, timeout=180).stdout

    def _in(self, path: str) -> str:
        return f"cluster/{self.fsid}/{path}"
