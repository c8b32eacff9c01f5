"""A whole Manager whose gateway leads to hosts in memory (`tests.unit.orchestrator.model`).

What is published to them is done at once. They stand for real daemons, for which `tests/hosts` is.
"""

from __future__ import annotations

import errno
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import gevent
import msgspec

from calamari_agent.protocol import checks
from cthulhu.orchestrator.calamari import CalamariOrchestrator
from cthulhu.orchestrator.interface import Completion
from cthulhu.resource import Caller
from tests.unit.orchestrator.model import FSID, Model, ModelHost

from .rpc_calls import Service
from .world import osd_map

QUIET = ("redeploy", "reconfigure", "rescan", "light", "trial", "give_access")
"""Functions of `ceph_daemon` that leave the model as it is."""
CONFIG_QUERIES = ("config dump", "config help", "config ls")
OPTIONS = {
    "mds_cache_memory_limit": {"type": "size"},
    "mds_password": {"type": "str"},
    "mon_host": {"type": "str", "flags": ["no_mon_update"]},
    "osd_max_scrubs": {"type": "int"},
    "osd_memory_target": {"type": "size"},
}


class FakeHosts:
    def __init__(self, directory: Path, hosts: int = 3) -> None:
        self.model = Model(hosts, disks=2).bootstrapped()
        self.service = Service(directory)
        self.manager = self.service.manager
        self.called: list[tuple[str, str, dict[str, Any]]] = []
        """Host, function and arguments of all that was done there."""
        self.offers = {name: ["16.2.15"] for name in self.model.hosts}
        """The versions in each host's package sources; one that is missing here cannot read them."""
        self.options = dict(OPTIONS)
        self._silent: set[str] = set()
        gateway: Any = self.manager.gateway
        gateway._error = None
        gateway.publish = self._publish
        gateway.job = lambda _jid: {}
        gateway.keys = lambda _minion_id=None: []
        self._epoch = 10
        for host in self.model.hosts.values():
            self.say(host)
        self.send_maps()
        self.orchestrator = CalamariOrchestrator(self.manager, FSID, Caller("admin"))

    def say(self, host: ModelHost) -> None:
        """The host reports."""
        minion_id, report = host.desired.minion_id, self.report_of(host)
        self.service.server_says(minion_id, manage=True, host_digest=report["digest"])
        self.manager.hooks.dispatch("ceph/host", {"id": minion_id, "data": report})

    def lose_contact(self, name: str) -> None:
        """Its report is no longer current, and it answers no job: cthulhu may ask for a new one."""
        minion_id = self.model.hosts[name].desired.minion_id
        self._silent.add(minion_id)
        self.manager.hosts._current.remove(minion_id)

    def report_of(self, host: ModelHost) -> dict[str, Any]:
        report: dict[str, Any] = msgspec.to_builtins(host.report())
        digest = msgspec.json.encode(report).decode()
        return {**report, "digest": digest, "sent_at": time.time(), "facts": {"cpu_count": 2}}

    def send_maps(self) -> None:
        self._epoch += 1
        homes = {
            name: [number for number, osd in self.model.osds.items() if osd["host"] == name]
            for name in self.model.hosts
        }
        told = osd_map(homes, epoch=self._epoch)
        told["require_osd_release"] = self.model.release
        for metadata in told["osd_metadata"]:
            metadata["osd_objectstore"] = "bluestore"
        for osd in told["osds"]:
            known = self.model.osds[osd["osd"]]
            osd |= {"uuid": known["uuid"], "up": int(known["up"]), "in": int(known["in"])}
            osd |= {"state": ["exists", *known["state"]]}
        mons = [
            {"rank": rank, "name": mon.name, "addr": mon.addresses, "public_addrs": {"addrvec": []}}
            for rank, mon in enumerate(self.model.mons())
        ]
        mon_map = {
            "epoch": self._epoch,
            "fsid": FSID,
            "mons": mons,
            "quorum": list(range(len(mons))),
        }
        self.service.cluster_says("n1.demo", FSID, osd_map=told, mon_map=mon_map)

    def _publish(
        self, minion_id: str, function: str, arguments: list[Any], jid: str, keywords: Any = None
    ) -> None:
        gevent.spawn(self._run, minion_id, function, arguments, jid)

    def _run(self, minion_id: str, function: str, arguments: list[Any], jid: str) -> None:
        host = self.model.hosts[minion_id.partition(".")[0]]
        if not function.startswith("ceph"):
            return  # updates of the agent, which are none of ours
        if minion_id in self._silent:
            return
        if function == "ceph_daemon.report":
            value: Any = self.report_of(host)
        elif function.startswith("ceph_daemon."):
            value = self._work(host, function.removeprefix("ceph_daemon."), arguments[0])
        elif arguments[2][0][0] == checks.LIVE_STATE:
            value = {
                "error": False,
                "results": [msgspec.json.decode(msgspec.json.encode(self.model.live_state()))],
            }
        elif function == "ceph.rados_commands" and arguments[2][0][0] in CONFIG_QUERIES:
            value = self._about_options(arguments[2])
        else:
            assert function == "ceph.rados_commands", function
            for command, given in arguments[2]:
                self.model._by_monitors(command, given)
            self.send_maps()
            versions = {"osd_map": self._epoch}
            value = {"error": False, "results": [{}], "versions": versions, "fsid": FSID}
        data = {"id": minion_id, "jid": jid, "return": value, "success": True, "retcode": 0}
        self.manager.jobs.on_return(jid, data)

    def _about_options(self, commands: list[Any]) -> dict[str, Any]:
        results: list[Any] = []
        for command, given in commands:
            if command == "config ls":
                results.append(list(self.options))
            elif command == "config dump":
                stored = self.model.config.items()
                results.append([{"section": k[0], "name": k[1], "value": v} for k, v in stored])
            elif given["key"] in self.options:
                results.append({"name": given["key"], **self.options[given["key"]]})
            else:
                return {"error": True, "error_code": errno.ENOENT, "results": results}
        return {"error": False, "results": results}

    def _work(self, host: ModelHost, name: str, given: dict[str, Any]) -> dict[str, Any]:
        self.called.append((host.desired.name, name, given))
        if name == "versions":
            offer = self.offers.get(host.desired.name)
            why = "`apt-get update` failed" if offer is None else ""
            return {"error": bool(why), "error_status": why, "results": [{"versions": offer}]}
        if name not in QUIET:
            getattr(self.model, f"_{name}")(host, given)
        if name == "create_osd":
            self.send_maps()
        answer = {"error": False, "error_status": "", "error_code": 0, "results": [{}]}
        return {**answer, "host": self.report_of(host)}

    def result_of(self, completion: Completion[Any], effective: bool = False) -> Any:
        """What `process` brings about in time."""

        def ended() -> bool:
            self.orchestrator.process([completion])
            return completion.is_errored or (
                completion.is_effective if effective else completion.has_result
            )

        wait_for(ended)
        if completion.exception is not None:
            raise completion.exception
        return completion.result


def wait_for(condition: Callable[[], bool], seconds: float = 30.0) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, condition
        gevent.sleep(0.02)
