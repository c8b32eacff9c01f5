"""Publishing a cluster's metrics from one host only: that of the quorum's leader.

Each monitor host queries its own monitor, so hosts need no coordination. After an election the new
leader's host takes over at its next interval.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from calamari_agent import admin_socket, ceph_conf, mon_client
from calamari_agent.protocol.problems import AgentError, CommandError
from calamari_agent.settings import Settings
from calamari_diamond import cluster
from calamari_diamond.cluster_state import LONGEST_GAP, ClusterState

Publish = Callable[[str, float], None]


@dataclass(frozen=True)
class Access:
    """How this host reaches a cluster: like the agent, through `settings`."""

    run_dirs: Sequence[Path]
    settings: Settings
    socket_timeout: float = 3.0
    state_dir: Path | None = None


# Seconds between polls of a monitor during an election
ELECTION_PAUSE = 0.25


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
            except (AgentError, CommandError) as error:
                # Without a mgr, for instance, the monitors' own metrics remain
                self._followed[fsid].warn(error)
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
            settings = self._access.settings
            self._followed[fsid] = ClusterState(
                fsid,
                lambda: mon_client.connect(settings, ceph_conf.of_monitor(settings, fsid)),
                self._interval,
                self._least_time,
                keep,
            )
        return self._followed[fsid]

    def _points(self, fsid: str, path: Path) -> Iterator[cluster.Point]:
        followed = self._follow(fsid)
        status = followed.status()
        yield from followed.points(status, self._host)
        if self._rbd_images and self._leads(path):
            yield from followed.image_points(status)

    def close(self) -> None:
        for followed in self._followed.values():
            followed.close()
