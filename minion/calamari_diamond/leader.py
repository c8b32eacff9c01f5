"""Publishing a cluster's metrics from one host only: that of the quorum's leader.

Each monitor host queries its own monitor, so hosts need no coordination. After an election the new
leader's host takes over at its next interval.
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
from calamari_agent.protocol import rbd_load
from calamari_agent.protocol.problems import AgentError, CommandError
from calamari_agent.settings import Settings
from calamari_diamond import cluster
from calamari_diamond.images import BusiestImages
from calamari_diamond.totals import Totals

Publish = Callable[[str, float], None]

log = logging.getLogger("diamond")
WARN_EVERY = 3600.0


@dataclass(frozen=True)
class Access:
    """How this host reaches a cluster: like the agent, through `settings`."""

    run_dirs: Sequence[Path]
    settings: Settings
    socket_timeout: float = 3.0
    state_dir: Path | None = None


# Seconds between polls of a monitor during an election
ELECTION_PAUSE = 0.25
# Intervals after which saved totals are too old to use
LONGEST_GAP = 3


@dataclass
class ClusterState:
    """A cluster with a monitor on this host: its previous totals, and the connection to it."""

    totals: Totals
    groups: cluster.PlacementGroups
    images: BusiestImages
    client: mon_client.MonClient | None = None

    def close(self) -> None:
        self.images.stop()
        client, self.client = self.client, None
        if client is not None:
            client.close()


class LeaderWatch:
    """Publishes the metrics of every cluster whose leader runs on this host.

    The other monitors' hosts track the totals without publishing, so a new leader has rates at
    once.
    """

    def __init__(self, access: Access, host: str, interval: float, rbd_images: bool = True) -> None:
        self._rbd_images = rbd_images
        self._access = access
        self._host = host
        # The mgr gets PG stats every 5 s: rates over less than half an interval are noisy.
        self._least_time = interval / 2
        self._election_timeout = interval / 3
        self._interval = interval
        self._followed: dict[str, ClusterState] = {}
        self._warned: dict[str, float] = {}

    def collect(self, publish: Publish) -> None:
        """Publish the points of this interval, for the clusters led from here."""
        monitors = self._monitors()
        for fsid in self._followed.keys() - monitors.keys():
            self._followed.pop(fsid).close()
        for fsid, path in monitors.items():
            points: list[cluster.Point] = []
            try:
                for point in self._points(fsid, path):
                    points.append(point)
            except AgentError as error:
                self._warn(fsid, f"{error}. {error.problem['fix']}")
            except CommandError as error:
                # Without a mgr, for instance, the monitors' own metrics remain
                self._warn(fsid, str(error))
            # Checked last: commands block during an election, which may change the leader
            if points and self._leads(path):
                for name, value in points:
                    publish(name, value)

    def has_saved_totals(self) -> bool:
        """Whether an earlier process saved totals that are recent enough for rates."""
        kept = self._access.state_dir.glob("totals-*.json") if self._access.state_dir else ()
        newest = max((path.stat().st_mtime for path in kept), default=0.0)
        return time.time() - newest < LONGEST_GAP * self._interval

    def _monitors(self) -> dict[str, Path]:
        """The clusters with a monitor on this host, each with its admin socket's path: that of
        the leader, if the host has several monitors."""
        found: dict[str, Path] = {}
        for socket in admin_socket.find(*self._access.run_dirs):
            if socket.type == "mon":
                try:
                    status = self._settled(socket.path)
                    fsid = str(status["monmap"]["fsid"])
                except (admin_socket.AdminSocketError, KeyError, TypeError):
                    continue  # CephDaemonCollector reports it
                if fsid not in found or status.get("state") == "leader":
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
        """`mon_status`, after waiting a limited time for a running election."""
        deadline = time.monotonic() + self._election_timeout
        while True:
            status = self._status(path)
            if status.get("state") in ("leader", "peon") or time.monotonic() > deadline:
                return status
            time.sleep(ELECTION_PAUSE)

    def _follow(self, fsid: str) -> ClusterState:
        if fsid not in self._followed:
            state_dir = self._access.state_dir
            keep = state_dir / f"totals-{fsid}.json" if state_dir else None
            totals = Totals(self._least_time, keep, LONGEST_GAP * self._interval, time.monotonic())
            self._followed[fsid] = ClusterState(
                totals, cluster.PlacementGroups(totals), BusiestImages(self._interval)
            )
        return self._followed[fsid]

    def _connected(self, fsid: str, followed: ClusterState) -> mon_client.MonClient:
        """Raises AgentError."""
        if followed.client is None:
            settings = self._access.settings
            client = mon_client.connect(settings, ceph_conf.of_monitor(settings, fsid))
            client.open()
            followed.client = client
        return followed.client

    def _points(self, fsid: str, path: Path) -> Iterator[cluster.Point]:
        followed = self._follow(fsid)
        followed.images.stop()
        client = self._connected(fsid, followed)
        try:
            status = client.json("status")
        except CommandError:
            followed.close()  # a client borrowed from a container dies with it
            raise
        if status["fsid"] != fsid:
            followed.close()
            words = f"{client.conf.path} leads to the monitors of {status['fsid']}"
            raise CommandError(errno.EINVAL, words)
        for name, value in self._cluster_points(followed, client, status):
            yield f"ceph.cluster.{fsid}.{name}", value
        if self._rbd_images and cluster.mgr_is_available(status) and self._leads(path):
            for name, value in followed.images.points(client, status):
                yield f"{rbd_load.SERIES}.{fsid}.{name}", value

    def _cluster_points(
        self, followed: ClusterState, client: mon_client.MonClient, status: cluster.Reply
    ) -> Iterator[cluster.Point]:
        yield from cluster.status_points(status)
        yield f"publisher.{self._host}", 1
        if not cluster.mgr_is_available(status):
            return
        yield from cluster.df_points(client.json("df", detail="detail"))
        yield from followed.groups.state_points(status)
        dump = client.json("pg dump", dumpcontents=["pools"])
        # Before Nautilus the reply was the bare list
        pools = dump["pool_stats"] if isinstance(dump, dict) else dump
        yield from followed.groups.pool_points(pools, time.monotonic())
        try:
            followed.totals.save()
        except OSError as error:
            self._warn(status["fsid"], f"cannot save the totals: {error}")

    def _warn(self, fsid: str, text: str) -> None:
        """Log a warning, at most hourly."""
        now = time.monotonic()
        if now - self._warned.get(fsid, -WARN_EVERY) >= WARN_EVERY:
            self._warned[fsid] = now
            log.warning("Cluster %s: %s", fsid, text)

    def close(self) -> None:
        for followed in self._followed.values():
            followed.close()
