"""All hosts in one asyncio loop, with their heartbeats, the script and the control socket."""

from __future__ import annotations

import asyncio
import json
import logging
import os
import time
from collections.abc import Coroutine, Mapping
from pathlib import Path
from typing import Any

from calamari_agent import master_link
from calamari_agent import settings as agent_settings
from calamari_sim.cluster import NoSuch, SimulatedCluster
from calamari_sim.control import CONTROL, Shape
from calamari_sim.host import SimulatedHost
from calamari_sim.minion import (
    LOGINS_PER_SECOND,
    CannotConnect,
    Master,
    Minion,
    common_options,
    create_key,
)
from calamari_sim.objects import Objects
from calamari_sim.script import Action, BadAction

log = logging.getLogger(__name__)

TICK = 1.0
POLL = 0.05
"""Poll period of the leader's watch; a real one is woken by the cluster log."""
PEON_POLL = 0.3
RECONNECT = 5.0


class Node:
    """A host and its minion."""

    def __init__(self, host: SimulatedHost, minion: Minion) -> None:
        self.host = host
        self.minion = minion
        self.changed = asyncio.Event()
        """Set when its daemons change, which a real watch reports at once."""


class Simulation:
    """`run` lasts until it is cancelled."""

    def __init__(self, shape: Shape, master: Master, directory: Path) -> None:
        self.directory = directory
        self.nodes: dict[str, Node] = {}
        self.clusters = clusters_of(shape)
        options = common_options(master, directory, shape.hosts)
        self.fingerprint = create_key(options)
        for cluster in self.clusters.values():
            objects = Objects(cluster)
            for short in cluster.hosts:
                host = SimulatedHost(cluster, objects, short, directory)
                host.answer_after = shape.answer_after
                if shape.manage:
                    host.enable_management()
                self.nodes[short] = Node(host, Minion(options, host.fqdn, host.execute))
        self._tasks: set[asyncio.Task[None]] = set()

    async def run(self, script: list[Action]) -> None:
        """Connect and run every host; play the script once all are connected."""
        path = self.directory / CONTROL
        path.unlink(missing_ok=True)
        previous = os.umask(0o177)
        try:
            server = await asyncio.start_unix_server(self._serve, path)
        finally:
            os.umask(previous)
        async with server, asyncio.TaskGroup() as group:
            for number, node in enumerate(self.nodes.values()):
                group.create_task(self._run_host(node, number))
            group.create_task(self._tick_forever())
            group.create_task(self._play(script))

    def close(self) -> None:
        for node in self.nodes.values():
            node.minion.close()

    def status(self) -> dict[str, Any]:
        minions = [node.minion for node in self.nodes.values()]
        return {
            "hosts": len(minions),
            "connected": sum(minion.connected for minion in minions),
            "logins": sum(minion.logins for minion in minions),
            "jobs": sum(minion.jobs for minion in minions),
            "sent": sum(minion.sent for minion in minions),
            "not_taken": sum(minion.lost for minion in minions),
            "most_jobs_at_once": max(s.host.most_at_once for s in self.nodes.values()),
            "fingerprint": self.fingerprint,
            "clusters": {
                cluster.name: {
                    "fsid": cluster.fsid,
                    "hosts": list(cluster.hosts),
                    "mons": list(cluster.mons),
                    "quorum": [mon.name for mon in cluster.quorum],
                    "osds": len(cluster.osds),
                    "osd_map": cluster.epoch,
                }
                for cluster in self.clusters.values()
            },
        }

    # Running the hosts

    async def _run_host(self, node: Node, number: int) -> None:
        """`number` staggers the hosts' logins and heartbeats."""
        await asyncio.sleep(number / LOGINS_PER_SECOND)
        await self._connect(node)
        async with asyncio.TaskGroup() as group:
            group.create_task(self._report_server(node, number / len(self.nodes)))
            if node.host.name in node.host.cluster.mons:
                group.create_task(self._scheduled_heartbeat(node))
                group.create_task(self._watch(node))

    async def _connect(self, node: Node) -> None:
        while True:
            try:
                await node.minion.connect()
                return
            except CannotConnect as error:
                log.warning("%s cannot connect: %s", node.minion.id, error)
                await asyncio.sleep(RECONNECT)

    async def _scheduled_heartbeat(self, node: Node) -> None:
        """Salt's scheduler calls `ceph.heartbeat` beside the watch engine, to which it leaves
        `ceph/server`."""
        settings = agent_settings.Settings()
        while True:
            await asyncio.sleep(settings.fallback_period)
            if not node.host.silent:
                _, clusters = node.host.heartbeats()
                for fsid, payload in clusters.items():
                    watched = payload | {"period": settings.pulse_period}
                    await node.minion.fire(f"ceph/cluster/{fsid}", watched)

    async def _report_server(self, node: Node, phase: float) -> None:
        """`phase`, from 0 to 1: where in the period it reports."""
        period = agent_settings.Settings().heartbeat_period
        # The first report comes at once, as the real one does
        pause = period * (0.1 + phase * 0.9)
        while True:
            if not node.host.silent:
                if node.host.managed and (report := node.host.managed.changed_report()):
                    await node.minion.fire("ceph/host", report)
                await node.minion.fire("ceph/server", node.host.server())
            try:
                await asyncio.wait_for(node.changed.wait(), pause)
                node.changed.clear()
            except TimeoutError:
                pause = period

    async def _watch(self, node: Node) -> None:
        """Send keepalives and changes. Without a quorum the watch sends nothing."""
        host = node.host
        period = agent_settings.Settings().pulse_period
        next_keepalive, was_watching = 0.0, False
        while True:
            if host.watches:
                if not was_watching:
                    host.forget_sent()
                    next_keepalive = 0.0
                keepalive = time.monotonic() >= next_keepalive
                payload = host.report(keepalive)
                if payload is not None:
                    await node.minion.fire(f"ceph/cluster/{host.cluster.fsid}", payload)
                if keepalive:
                    next_keepalive = time.monotonic() + period
            was_watching = host.watches
            await asyncio.sleep(POLL if host.mon is host.cluster.leader else PEON_POLL)

    async def _tick_forever(self) -> None:
        while True:
            await asyncio.sleep(TICK)
            for cluster in self.clusters.values():
                cluster.tick()

    # Actions

    async def _play(self, script: list[Action]) -> None:
        while not all(node.minion.connected for node in self.nodes.values()):
            await asyncio.sleep(0.2)
        log.info("All %d hosts are connected", len(self.nodes))
        began = time.monotonic()
        for action in script:
            await asyncio.sleep(max(0.0, began + action.at - time.monotonic()))
            try:
                self.perform(action)
            except BadAction as error:
                log.error("%s", error)

    def perform(self, action: Action) -> None:
        """Raises BadAction when there is no such OSD, monitor or host."""
        log.info("%s", action)
        try:
            getattr(self, f"_{action.kind}")(action)
        except NoSuch as error:
            raise BadAction(f"{action.kind}: {error}") from error

    def _node(self, action: Action) -> Node:
        if action.host not in self.nodes:
            raise NoSuch(f"there is no host {action.host!r}")
        return self.nodes[action.host]

    def _osd_fails(self, action: Action, running: bool = False) -> None:
        if action.cluster not in self.clusters:
            raise NoSuch(f"there is no cluster {action.cluster!r}")
        cluster = self.clusters[action.cluster]
        cluster.set_osds_running([action.osd], running)
        self.nodes[cluster.osd(action.osd).host].changed.set()

    def _osd_returns(self, action: Action) -> None:
        self._osd_fails(action, running=True)

    def _mon_leaves(self, action: Action, running: bool = False) -> None:
        node = self._node(action)
        node.host.cluster.set_mons_running([action.host], running)
        node.changed.set()

    def _mon_returns(self, action: Action) -> None:
        self._mon_leaves(action, running=True)

    def _disk_is_added(self, action: Action) -> None:
        node = self._node(action)
        if node.host.managed is None:
            raise NoSuch("hosts have disks only with --manage")
        node.host.managed.empty += 1
        node.changed.set()

    def _host_falls_silent(self, action: Action) -> None:
        self._node(action).host.silent = True

    def _host_speaks_again(self, action: Action) -> None:
        node = self._node(action)
        node.host.silent = False
        node.changed.set()

    def _host_reboots(self, action: Action) -> None:
        node = self._node(action)
        node.host.silent = True
        self._set_daemons(node.host, running=False)
        self._spawn(self._boot(node, action.seconds))

    async def _boot(self, node: Node, seconds: float) -> None:
        await asyncio.sleep(seconds)
        node.host.booted = int(time.time())
        node.host.silent = False
        self._set_daemons(node.host, running=True)
        node.changed.set()

    def _master_falls_silent(self, _action: Action) -> None:
        for node in self.nodes.values():
            node.minion.cut_off = True

    def _master_is_replaced(self, _action: Action) -> None:
        for number, node in enumerate(self.nodes.values()):
            node.minion.cut_off = False
            self._spawn(self._reconnect(node, master_link.POLL_INTERVAL * number / len(self.nodes)))

    async def _reconnect(self, node: Node, after: float) -> None:
        await asyncio.sleep(after)
        if node.minion.connected:
            await node.minion.disconnect()
            await self._connect(node)

    def _set_daemons(self, host: SimulatedHost, running: bool) -> None:
        numbers = [osd.id for osd in host.cluster.osds_by_host[host.name]]
        host.cluster.set_osds_running(numbers, running)
        if host.name in host.cluster.mons:
            host.cluster.set_mons_running([host.name], running)

    def _spawn(self, work: Coroutine[Any, Any, None]) -> None:
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    # Control

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while line := await reader.readline():
                writer.write(json.dumps(self._answer(line)).encode() + b"\n")
                await writer.drain()
        except (OSError, ValueError) as error:
            log.warning("Control: %s", error)
        finally:
            writer.close()

    def _answer(self, line: bytes) -> Mapping[str, Any]:
        try:
            asked = json.loads(line)
            if asked == {"do": "status"}:
                return {"ok": True, **self.status()}
            self.perform(Action.of(asked))
        except (BadAction, ValueError, AttributeError) as error:
            return {"ok": False, "error": str(error)}
        return {"ok": True}


def clusters_of(shape: Shape) -> dict[str, SimulatedCluster]:
    """`cluster0` with `host-000.cluster0.sim` and so on; host names are unique across clusters.

    Odd-numbered clusters have five monitors, the others three.
    """
    made: dict[str, SimulatedCluster] = {}
    first = 0
    for number in range(shape.clusters):
        name = f"cluster{number}"
        count = (shape.hosts - first) // (shape.clusters - number)
        hosts = {
            f"host-{at:03d}": f"host-{at:03d}.{name}.sim" for at in range(first, first + count)
        }
        mons = min(5 if number % 2 else 3, count)
        made[name] = SimulatedCluster(name, hosts, mons, shape.osds_per_host)
        first += count
    return made
