"""The simulation: all hosts in one asyncio loop, their beats, the script, and the control socket."""

from __future__ import annotations

import asyncio
import json
import logging
import os
import time
from collections.abc import Coroutine, Mapping
from pathlib import Path
from typing import Any

from calamari_agent import settings as agent_settings
from calamari_sim.cluster import NoSuch, SimulatedCluster
from calamari_sim.control import CONTROL, Shape
from calamari_sim.happenings import BadHappening, Happening
from calamari_sim.host import SimulatedHost
from calamari_sim.minion import HERD, CannotConnect, Master, Minion, common_options, make_key
from calamari_sim.objects import Objects

log = logging.getLogger(__name__)

TICK = 1.0
LOOK = 0.05
"""How often the leader's watch looks for a change; a real one is woken by the cluster's log."""
OTHERS_LOOK = 0.3
RECONNECT = 5.0


class Station:
    """A host, its minion, and what wakes the two."""

    def __init__(self, host: SimulatedHost, minion: Minion) -> None:
        self.host = host
        self.minion = minion
        self.news = asyncio.Event()
        """Set when its daemons changed: a real watch tells of that at once."""


class Simulation:
    """Everything that is simulated. `run` lasts until it is cancelled."""

    def __init__(self, shape: Shape, master: Master, directory: Path) -> None:
        self.directory = directory
        self.stations: dict[str, Station] = {}
        self.clusters: dict[str, SimulatedCluster] = {}
        self.admitted = asyncio.Event()
        options = common_options(master, directory, shape.hosts)
        self.fingerprint = make_key(options)
        for name, cluster in _clusters(shape).items():
            self.clusters[name] = cluster
            objects = Objects(cluster)
            for short in cluster.hosts:
                host = SimulatedHost(cluster, objects, short, directory)
                host.answer_after = shape.answer_after
                if shape.manage:
                    host.let_manage()
                self.stations[short] = Station(host, Minion(options, host.fqdn, host.execute))
        self._tasks: set[asyncio.Task[None]] = set()

    async def run(self, script: list[Happening]) -> None:
        """Connect every host, live, and let the script happen once all are admitted."""
        path = self.directory / CONTROL
        path.unlink(missing_ok=True)
        previous = os.umask(0o177)
        try:
            server = await asyncio.start_unix_server(self._serve, path)
        finally:
            os.umask(previous)
        async with server, asyncio.TaskGroup() as group:
            for number, station in enumerate(self.stations.values()):
                group.create_task(self._live(station, number))
            group.create_task(self._tick_forever())
            group.create_task(self._play(script))
            group.create_task(self._tell_when_admitted())

    def close(self) -> None:
        for station in self.stations.values():
            station.minion.close()

    def status(self) -> dict[str, Any]:
        """What the control socket answers to `status`."""
        minions = [station.minion for station in self.stations.values()]
        return {
            "hosts": len(minions),
            "connected": sum(minion.connected for minion in minions),
            "sent": sum(minion.sent for minion in minions),
            "not_taken": sum(minion.lost for minion in minions),
            "most_jobs_at_once": max(s.host.most_at_once for s in self.stations.values()),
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

    # Living

    async def _live(self, station: Station, number: int) -> None:
        """`number`: its place among all, so that they neither come nor beat at once."""
        await asyncio.sleep(number / HERD)
        while True:
            try:
                await station.minion.connect()
                break
            except CannotConnect as error:
                log.warning("%s cannot connect: %s", station.minion.id, error)
                await asyncio.sleep(RECONNECT)
        async with asyncio.TaskGroup() as group:
            group.create_task(self._report_server(station, number / len(self.stations)))
            if station.host.name in station.host.cluster.mons:
                group.create_task(self._watch(station))

    async def _report_server(self, station: Station, phase: float) -> None:
        """`phase`, from 0 to 1: where in the period it reports."""
        period = agent_settings.Settings().heartbeat_period
        # The first report comes at once, as the real one does
        pause = period * (0.1 + phase * 0.9)
        while True:
            if not station.host.silent:
                if station.host.managed and (report := station.host.managed.news()):
                    await station.minion.fire("ceph/host", report)
                await station.minion.fire("ceph/server", station.host.server())
            try:
                await asyncio.wait_for(station.news.wait(), pause)
                station.news.clear()
            except TimeoutError:
                pause = period

    async def _watch(self, station: Station) -> None:
        """Pulses, and changes within a moment. A watch that cannot see a quorum says nothing."""
        host = station.host
        period = agent_settings.Settings().pulse_period
        next_pulse, was_watching = 0.0, False
        while True:
            if host.watches:
                if not was_watching:
                    host.forget_sent()
                    next_pulse = 0.0
                pulse = time.monotonic() >= next_pulse
                payload = host.report(pulse)
                if payload is not None:
                    await station.minion.fire(f"ceph/cluster/{host.cluster.fsid}", payload)
                if pulse:
                    next_pulse = time.monotonic() + period
            was_watching = host.watches
            await asyncio.sleep(LOOK if host.mon is host.cluster.leader else OTHERS_LOOK)

    async def _tick_forever(self) -> None:
        while True:
            await asyncio.sleep(TICK)
            for cluster in self.clusters.values():
                cluster.tick()

    async def _tell_when_admitted(self) -> None:
        while not all(station.minion.connected for station in self.stations.values()):
            await asyncio.sleep(0.2)
        log.info("All %d hosts are admitted", len(self.stations))
        self.admitted.set()

    # Happenings

    async def _play(self, script: list[Happening]) -> None:
        await self.admitted.wait()
        began = time.monotonic()
        for happening in script:
            await asyncio.sleep(max(0.0, began + happening.at - time.monotonic()))
            try:
                self.happen(happening)
            except BadHappening as error:
                log.error("%s", error)

    def happen(self, happening: Happening) -> None:
        """Let it happen now. Raises BadHappening when there is no such OSD, monitor or host."""
        log.info("%s", happening)
        try:
            getattr(self, f"_{happening.kind}")(happening)
        except NoSuch as error:
            raise BadHappening(f"{happening.kind}: {error}") from error

    def _station(self, happening: Happening) -> Station:
        station = self.stations.get(happening.host)
        if station is None:
            raise NoSuch(f"there is no host {happening.host!r}")
        return station

    def _cluster(self, happening: Happening) -> SimulatedCluster:
        cluster = self.clusters.get(happening.cluster)
        if cluster is None:
            raise NoSuch(f"there is no cluster {happening.cluster!r}")
        return cluster

    def _osd_fails(self, happening: Happening, running: bool = False) -> None:
        cluster = self._cluster(happening)
        cluster.set_osds_running([happening.osd], running)
        self.stations[cluster.osd(happening.osd).host].news.set()

    def _osd_returns(self, happening: Happening) -> None:
        self._osd_fails(happening, running=True)

    def _mon_leaves(self, happening: Happening, running: bool = False) -> None:
        station = self._station(happening)
        station.host.cluster.set_mons_running([happening.host], running)
        station.news.set()

    def _mon_returns(self, happening: Happening) -> None:
        self._mon_leaves(happening, running=True)

    def _disk_is_added(self, happening: Happening) -> None:
        station = self._station(happening)
        if station.host.managed is None:
            raise NoSuch("hosts have disks only with --manage")
        station.host.managed.empty += 1
        station.news.set()

    def _host_falls_silent(self, happening: Happening) -> None:
        self._station(happening).host.silent = True

    def _host_speaks_again(self, happening: Happening) -> None:
        station = self._station(happening)
        station.host.silent = False
        station.news.set()

    def _host_reboots(self, happening: Happening) -> None:
        station = self._station(happening)
        station.host.silent = True
        self._set_daemons(station.host, running=False)
        self._spawn(self._boot(station, happening.seconds))

    async def _boot(self, station: Station, seconds: float) -> None:
        await asyncio.sleep(seconds)
        station.host.booted = int(time.time())
        station.host.silent = False
        self._set_daemons(station.host, running=True)
        station.news.set()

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
        """One JSON object a line: `{"do": "status"}` or a happening; one answers each."""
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
            self.happen(Happening.of(asked))
        except (BadHappening, ValueError, AttributeError) as error:
            return {"ok": False, "error": str(error)}
        return {"ok": True}


def _clusters(shape: Shape) -> dict[str, SimulatedCluster]:
    """`cluster0` with `host-000.cluster0.sim` and so on; host names are unique over all clusters.

    Odd ones have five monitors, the others three.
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
