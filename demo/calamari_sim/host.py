"""One simulated host: its daemons, and its agent's functions and reports."""

from __future__ import annotations

import asyncio
import errno
import json
import time
from collections import OrderedDict
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from calamari_agent import __version__ as AGENT_VERSION
from calamari_agent import admin_socket, daemons, heartbeat, journal, placement_groups
from calamari_agent import commands as agent_commands
from calamari_agent import maps as agent_maps
from calamari_agent import settings as agent_settings
from calamari_sim import commands, images, maps
from calamari_sim.ceph_daemon import DaemonModule
from calamari_sim.cluster import Mon, SimulatedCluster
from calamari_sim.jobs import Return
from calamari_sim.objects import Objects

Payload = dict[str, Any]
LARGEST_OBJECT = 256 * 1024
"""The largest object that the real watch includes in an event."""
CACHED_JOBS = 50
UPTIME = 86400


class AgentRaised(Exception):
    """An agent function failed; the master receives the message."""


class SimulatedHost:
    """A host of one cluster, with the agent's `ceph` module.

    `silent`: it neither reports nor responds, while its daemons keep running (the management
    network is cut). `booted` is in epoch seconds.
    """

    def __init__(
        self, cluster: SimulatedCluster, objects: Objects, name: str, directory: Path
    ) -> None:
        self.cluster = cluster
        self.name = name
        self.fqdn = cluster.hosts[name]
        self.silent = False
        self.answer_after = 0.0
        """Response delay in seconds."""
        self.most_at_once = 0
        """The peak number of concurrent jobs."""
        self.booted = int(time.time()) - UPTIME
        self.managed: DaemonModule | None = None
        self._objects = objects
        self._sent: dict[str, Any] = {}
        self._returns: OrderedDict[str, Any] = OrderedDict()
        self._running: set[str] = set()
        self._settings = agent_settings.Settings(
            fqdn=self.fqdn, hostname=name, state_dir=directory / "journals" / name
        )
        self._functions: dict[str, Callable[..., Any]] = {
            "ceph.get_heartbeats": self.heartbeats,
            "ceph.get_cluster_object": self._cluster_object,
            "ceph.get_cluster_objects": self._cluster_objects,
            "ceph.rados_commands": self._rados_commands,
            "ceph.pg_brief": partial(self._pgs, placement_groups.FIELDS),
            "ceph.pg_stats": partial(self._pgs, placement_groups.FIELDS + placement_groups.STATS),
            "ceph.rbd_images": self._rbd_images,
            "ceph.request_outcome": self._request_outcome,
            "ceph.ceph_command": self._no_program,
            "ceph.rbd_command": self._no_program,
            "ceph.radosgw_admin_command": self._no_program,
            "ceph.get_boot_time": lambda: self.booted,
            "ceph.diagnose": self._diagnose,
            "ceph.doctor": self._doctor,
            "ceph.renew_minion": lambda: False,
            "ceph.selftest_wait": self._wait,
            "ceph.selftest_block": lambda: asyncio.sleep(3600),
            "ceph.selftest_exception": self._raise,
            "grains.items": lambda: {"id": self.fqdn, "fqdn": self.fqdn, "host": name},
            "saltutil.find_cached_job": lambda jid: self._returns.get(jid, {}),
            "saltutil.find_job": lambda jid: {"jid": jid} if jid in self._running else {},
            "saltutil.kill_job": lambda _jid: {},
            "saltutil.running": lambda: [],
            "saltutil.sync_all": lambda **_: {"modules": [], "utils": [], "engines": []},
            "saltutil.sync_modules": lambda **_: [],
            "test.ping": lambda: True,
        }

    def enable_management(self) -> None:
        self.managed = DaemonModule(self.cluster, self.name)
        self._functions |= self.managed.functions()

    # Reports

    @property
    def mon(self) -> Mon | None:
        return self.cluster.running_mon(self.name)

    @property
    def watches(self) -> bool:
        """Whether it reports the cluster: its monitor must be in quorum."""
        return self.mon in self.cluster.quorum and not self.silent

    def server(self) -> Payload:
        """The `ceph/server` event."""
        payload: Payload = heartbeat.bare_server(self._settings, [])
        payload.update(
            boot_time=self.booted, ceph_version=maps.SHORT_VERSION, services=self._services()
        )
        return payload | self.managed.server_fields if self.managed else payload

    def _services(self) -> dict[str, Payload]:
        osds = self.cluster.osds_by_host[self.name]
        found = [self._service("osd", str(osd.id)) for osd in osds if osd.running]
        if self.mon is not None:
            mon = self._service("mon", self.name, maps.mon_status(self.cluster, self.mon))
            found = [mon, self._service("mgr", self.name), *found]
        return {f"ceph-{each['type']}.{each['id']}": each for each in found}

    def _service(self, kind: str, number: str, status: Payload | None = None) -> Payload:
        return {
            "cluster": "ceph",
            "type": kind,
            "id": number,
            "fsid": self.cluster.fsid,
            "status": status,
            "version": maps.SHORT_VERSION,
            "pid": None,
        }

    def report(self, keepalive: bool) -> Payload | None:
        """The watch's `ceph/cluster/<fsid>` event; None without a change or a due keepalive.

        Only the leader's host sends the objects themselves, each version once.
        """
        versions = self._objects.versions()
        if not keepalive and versions == self._sent.get("versions"):
            return None
        self._sent["versions"] = versions
        objects: dict[str, Payload] = {}
        if self.mon is self.cluster.leader:
            for name, version in versions.items():
                if self._sent.get(name) != version:
                    self._sent[name] = version
                    packed = self._objects.get(name).packed()
                    if len(packed["data"]) <= LARGEST_OBJECT:
                        objects[name] = packed
        return self._event(objects, "watch")

    def forget_sent(self) -> None:
        """A restarted watch sends everything again."""
        self._sent.clear()

    def _event(self, objects: dict[str, Payload], source: str) -> Payload:
        cluster, versions = self.cluster, self._objects.versions()
        socket = admin_socket.AdminSocket(Path("/dev/null"), "ceph", "mon", self.name)
        monitor = daemons.Monitor(socket, maps.mon_status(cluster, cluster.mons[self.name]))
        return heartbeat.event(self._settings, cluster.name, monitor, versions, objects, source)

    # Salt functions

    def function(self, name: str) -> Callable[..., Any] | None:
        """None for a function that is not simulated."""
        return self._functions.get(name)

    async def execute(
        self, function: str, arguments: list[Any], keywords: dict[str, Any], jid: str
    ) -> Return | None:
        """Run a published job. A silent host does nothing and returns None."""
        if self.silent:
            return None
        action = self.function(function)
        if action is None:
            return Return(f"'{function}' is not available.", success=False)
        self._running.add(jid)
        self.most_at_once = max(self.most_at_once, len(self._running))
        try:
            await asyncio.sleep(self.answer_after)
            value = action(*arguments, **keywords)
            if asyncio.iscoroutine(value):
                value = await value
        except (AgentRaised, TypeError, ValueError) as error:
            return Return(f"ERROR: {error}", success=False)
        finally:
            self._running.discard(jid)
        self._returns[jid] = value
        while len(self._returns) > CACHED_JOBS:
            self._returns.popitem(last=False)
        return Return.of(value)

    def heartbeats(self) -> tuple[Payload, dict[str, Payload]]:
        clusters = {self.cluster.fsid: self._event({}, "heartbeat")} if self.watches else {}
        return self.server(), clusters

    def _require_cluster(self, name: str) -> None:
        if name not in (self.cluster.name, self.cluster.fsid):
            raise AgentRaised(f"No ceph.conf of cluster {name} on {self.fqdn}")

    def _cluster_object(
        self, cluster_name: str, sync_type: str, since: Any = None, compress: bool = False
    ) -> Payload:
        del since
        self._require_cluster(cluster_name)
        if not self.cluster.quorum:
            raise AgentRaised("The monitors did not answer in time")
        if sync_type not in agent_maps.SYNC_TYPES:
            raise AgentRaised(f"There is no cluster object {sync_type!r}")
        made = self._objects.get(sync_type)
        answer: Payload = {"type": sync_type, "fsid": self.cluster.fsid, **made.packed()}
        if not compress:
            del answer["encoding"]
            answer["data"] = json.loads(made.raw)
        return answer

    def _cluster_objects(self, cluster_name: str, sync_types: Sequence[str]) -> Payload:
        found = {name: self._cluster_object(cluster_name, name, None, True) for name in sync_types}
        return {"fsid": self.cluster.fsid, "objects": found, "failed": {}}

    def _pgs(
        self, fields: Sequence[str], fsid: str, cluster_name: str, pools: Sequence[int]
    ) -> Payload:
        self._require_cluster(fsid)
        del cluster_name
        packed = placement_groups.pack(maps.pg_stats(self.cluster), pools, fields)
        return {"fields": list(fields), "pools": packed}

    def _rbd_images(
        self,
        fsid: str,
        cluster_name: str,
        pools: Sequence[Sequence[Any]],
        since: str | None = None,
        full: bool = True,
        touched: Sequence[str] = (),
    ) -> Payload:
        self._require_cluster(fsid)
        del cluster_name, since, full, touched
        return images.listing([number for number, _ in pools])

    def _rados_commands(
        self,
        fsid: str,
        cluster_name: str,
        commands: Sequence[Sequence[Any]],
        request_key: str | None = None,
        not_after: float | None = None,
    ) -> Payload:
        self._require_cluster(fsid)
        del cluster_name
        if request_key is None:
            return self._run(commands)
        return journal.Journal(self._settings).execute(
            request_key,
            lambda: self._run(commands),
            lambda code, message: agent_commands.failure(self.cluster.fsid, code, message),
            not_after,
        )

    def _run(self, given: Sequence[Sequence[Any]]) -> Payload:
        """Stops at the first failure, as the agent does."""
        results: list[Any] = []
        for command in given:
            prefix, arguments = command[0], dict(command[1]) if len(command) > 1 else {}
            try:
                results.append(commands.run(self.cluster, prefix, arguments))
            except commands.Refused as refused:
                fsid = self.cluster.fsid
                return agent_commands.failure(fsid, refused.code, str(refused), results)
        return {
            "error": False,
            "error_status": "",
            "error_code": 0,
            "results": results,
            "versions": agent_maps.versions_of(maps.status(self.cluster)),
            "fsid": self.cluster.fsid,
        }

    def _request_outcome(self, request_key: str, forbid: bool = False) -> Payload:
        return journal.Journal(self._settings).outcome(request_key, forbid)

    def _no_program(self, *_arguments: Any, **_keywords: Any) -> Payload:
        return {"out": "", "err": "This host is simulated", "status": errno.ENOSYS}

    def _diagnose(self) -> list[Payload]:
        message, fix = "answer", ""
        if not self.cluster.quorum:
            message, fix = "do not answer", "Start enough monitors for a quorum"
        return [
            _finding("ceph.conf", f"/etc/ceph/ceph.conf names cluster {self.cluster.fsid}"),
            _finding("keyring", "/etc/ceph/ceph.client.calamari.keyring holds the key"),
            _finding("monitors", f"The monitors of {self.cluster.name} {message}", fix),
        ]

    def _doctor(self, _limit: float = 4.0) -> Payload:
        watch = _finding("watch engine", "The engine is running")
        return {"agent_version": AGENT_VERSION, "checks": [*self._diagnose(), watch]}

    async def _wait(self, seconds: float) -> bool:
        await asyncio.sleep(float(seconds))
        return True

    def _raise(self) -> None:
        raise AgentRaised("This is a self-inflicted test exception")


def _finding(check: str, message: str, fix: str = "") -> Payload:
    return {"check": check, "ok": not fix, "message": message, "fix": fix}
