"""Publishing a cluster's figures from one host only: the one where the leader of the quorum runs.

Each monitor host asks its own monitor; no host needs to know of another. When the leader dies the
monitors elect another one within seconds, and its host takes over at its next interval.
"""

from __future__ import annotations

import errno
import logging
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from calamari_agent import admin_socket, ceph_conf, mon_client
from calamari_agent.problems import AgentError, CommandError
from calamari_agent.settings import Settings
from calamari_diamond import cluster
from calamari_diamond.totals import Totals

Publish = Callable[[str, float], None]

log = logging.getLogger("diamond")
COMPLAIN_EVERY = 3600.0


@dataclass(frozen=True)
class Access:
    """How a cluster is reached from this host: as the agent does it, by `settings`."""

    run_dirs: Sequence[Path]
    settings: Settings
    socket_timeout: float = 3.0
    state_dir: Path | None = None


# A monitor in an election is asked again so soon
ELECTION_PAUSE = 0.25
# Intervals after which totals that an earlier process has kept are of no use
LONGEST_GAP = 3


@dataclass
class Followed:
    """A cluster with a monitor on this host: what rates are compared with, and the connection to it."""

    totals: Totals
    groups: cluster.PlacementGroups
    client: mon_client.MonClient | None = None

    def close(self) -> None:
        client, self.client = self.client, None
        if client is not None:
            client.close()


class LeaderWatch:
    """Publishes the figures of every cluster whose quorum is led from this host.

    The hosts of the other monitors keep up with the totals without publishing them, so that whoever
    takes over has rates at once.
    """

    def __init__(self, access: Access, host: str, interval: float) -> None:
        self._access = access
        self._host = host
        # Managers hear of placement groups every 5 s: rates over less than half an interval jump.
        self._least_time = interval / 2
        self._election_timeout = interval / 3
        self._interval = interval
        self._followed: dict[str, Followed] = {}
        self._complained: dict[str, float] = {}

    def look(self, publish: Publish) -> None:
        """Publish the points of this interval, if it is ours to do."""
        monitors = self._monitors()
        for fsid in self._followed.keys() - monitors.keys():
            self._followed.pop(fsid).close()
        for fsid, path in monitors.items():
            points: list[cluster.Point] = []
            try:
                for point in self._points(fsid):
                    points.append(point)
            except AgentError as error:
                self._complain(fsid, f"{error}. {error.problem['fix']}")
            except CommandError as error:
                # without a manager, say, there are still the monitors' own figures
                self._complain(fsid, str(error))
            # Asked now: commands wait for the end of an election, and another may lead since
            if points and self._leads(path):
                for name, value in points:
                    publish(f"ceph.cluster.{fsid}.{name}", value)

    def remembers(self) -> bool:
        """Whether an earlier process has left totals with which the first rates can be made."""
        kept = self._access.state_dir.glob("totals-*.json") if self._access.state_dir else ()
        newest = max((path.stat().st_mtime for path in kept), default=0.0)
        return time.time() - newest < LONGEST_GAP * self._interval

    def _monitors(self) -> dict[str, Path]:
        """The clusters with a monitor on this host, each with its admin socket's path."""
        found: dict[str, Path] = {}
        for socket in admin_socket.find(*self._access.run_dirs):
            if socket.type == "mon":
                try:
                    fsid = str(self._settled(socket.path)["monmap"]["fsid"])
                except (admin_socket.AdminSocketError, KeyError, TypeError):
                    continue  # the daemons' collector tells of it
                found[fsid] = socket.path
        return found

    def _leads(self, path: Path) -> bool:
        try:
            return bool(self._status(path).get("state") == "leader")
        except admin_socket.AdminSocketError:
            return False

    def _status(self, path: Path) -> Any:
        return admin_socket.ask(path, "mon_status", self._access.socket_timeout)

    def _settled(self, path: Path) -> Any:
        """What the monitor says after the election, if there is one just now and it ends in time."""
        deadline = time.monotonic() + self._election_timeout
        while True:
            status = self._status(path)
            if status.get("state") in ("leader", "peon") or time.monotonic() > deadline:
                return status
            time.sleep(ELECTION_PAUSE)

    def _follow(self, fsid: str) -> Followed:
        if fsid not in self._followed:
            state_dir = self._access.state_dir
            keep = state_dir / f"totals-{fsid}.json" if state_dir else None
            totals = Totals(self._least_time, keep, LONGEST_GAP * self._interval, time.monotonic())
            self._followed[fsid] = Followed(totals, cluster.PlacementGroups(totals))
        return self._followed[fsid]

    def _connected(self, fsid: str, followed: Followed) -> mon_client.MonClient:
        """Raises AgentError."""
        if followed.client is None:
            settings = self._access.settings
            client = mon_client.connect(settings, ceph_conf.of_monitor(settings, fsid))
            client.open()
            followed.client = client
        return followed.client

    def _points(self, fsid: str) -> Iterator[cluster.Point]:
        followed = self._follow(fsid)
        client = self._connected(fsid, followed)
        try:
            status = client.json("status")
        except CommandError:
            followed.close()  # one that was borrowed from a container has ended with it
            raise
        if status["fsid"] != fsid:
            followed.close()
            words = f"{client.conf.path} leads to the monitors of {status['fsid']}"
            raise CommandError(errno.EINVAL, words)
        yield from cluster.status_points(status)
        yield f"publisher.{self._host}", 1
        if not cluster.manager_is_there(status):
            return
        yield from cluster.df_points(client.json("df", detail="detail"))
        yield from followed.groups.state_points(status)
        dump = client.json("pg dump", dumpcontents=["pools"])
        # before Nautilus the list stood alone
        pools = dump["pool_stats"] if isinstance(dump, dict) else dump
        yield from followed.groups.pool_points(pools, time.monotonic())
        try:
            followed.totals.save()
        except OSError as error:
            self._complain(fsid, f"totals are not kept for a restart: {error}")

    def _complain(self, fsid: str, text: str) -> None:
        """Say it, once an hour only."""
        now = time.monotonic()
        if now - self._complained.get(fsid, -COMPLAIN_EVERY) >= COMPLAIN_EVERY:
            self._complained[fsid] = now
            log.warning("Cluster %s: %s", fsid, text)

    def close(self) -> None:
        for followed in self._followed.values():
            followed.close()
