"""The Ceph Dashboard of the same cluster, for comparison."""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import urllib3

from calamari_demo.ceph_bootstrap import MGR_MODULES
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.errors import CommandFailed

PASSWORD = "Admin-pw-1"
"""Of a dashboard on loopback that lives as long as this measurement."""
ACCEPT = "application/vnd.ceph.api.v1.0+json"
NEWEST = Path(os.environ.get("BENCH_CEPH", "/var/cache/calamari/forky-dashboard"))


@contextmanager
def newest_ceph() -> Iterator[None]:
    """Clusters that start meanwhile run Ceph 20, with its Dashboard. Needs root."""
    script = Path(__file__).parents[1] / "tools" / "newer-ceph.sh"
    subprocess.run([script, "forky", NEWEST, "ceph-mgr-dashboard"], check=True)
    before = os.environ["PATH"]
    os.environ["PATH"] = f"{NEWEST / 'bin'}:{before}"
    try:
        yield
    finally:
        os.environ["PATH"] = before


class Dashboard:
    """Enables the dashboard, logs in, and calls it over one keep-alive connection."""

    def __init__(self, cluster: CephCluster, port: int) -> None:
        self._cluster = cluster
        # A mgr looks for modules only when it starts. Dashboard 20 imports `smb`.
        for module in ("dashboard", "smb"):
            link = cluster.directory / "mgr_modules" / module
            if not link.is_symlink():
                link.symlink_to(MGR_MODULES / module)
        cluster.stop_daemon("mgr.x")
        cluster.start_daemon("mgr.x")
        self.url = f"http://127.0.0.1:{port}"
        self._pool = urllib3.PoolManager(maxsize=1)
        for name, value in (
            ("server_addr", "127.0.0.1"),
            ("server_port", str(port)),
            ("ssl", "false"),
        ):
            cluster.ceph("config", "set", "mgr", f"mgr/dashboard/{name}", value, "--force")
        self._retry("mgr", "module", "enable", "dashboard")
        secret = cluster.directory / "dashboard-password"
        secret.write_text(PASSWORD)
        self._retry(
            "dashboard", "ac-user-create", "bench", "-i", str(secret), "administrator",
            "--force-password",
        )  # fmt: skip
        self.headers = {"Accept": ACCEPT, "Authorization": f"Bearer {self._token()}"}
        self.name = f"Ceph Dashboard {cluster.command('mgr metadata')[0]['ceph_version_short']}"

    def time_of(self, path: str) -> tuple[float, int]:
        """Seconds until the whole body has arrived, and its size."""
        start = time.perf_counter()
        size = len(self.get(path))
        return time.perf_counter() - start, size

    def get(self, path: str, version: str = "1.0", timeout: float = 120) -> bytes:
        """Each of its routes has a version of its own."""
        headers = self.headers | {"Accept": ACCEPT.replace("1.0", version)}
        reply = self._pool.request("GET", self.url + path, headers=headers, timeout=timeout)
        if reply.status != 200:
            raise RuntimeError(f"Dashboard {path}: {reply.status} {reply.data[:200]!r}")
        return reply.data

    def _retry(self, *words: str) -> None:
        """A module that was just enabled takes a while to respond."""
        deadline = time.monotonic() + 300
        while True:
            try:
                self._cluster.ceph(*words)
                return
            except CommandFailed:
                if time.monotonic() > deadline:
                    raise
                time.sleep(1)

    def _token(self) -> str:
        deadline = time.monotonic() + 300
        credentials = {"username": "bench", "password": PASSWORD}
        while True:
            try:
                reply = self._pool.request(
                    "POST", f"{self.url}/api/auth", json=credentials, headers={"Accept": ACCEPT}
                )
                if reply.status == 201:
                    return str(reply.json()["token"])
            except urllib3.exceptions.HTTPError:
                pass
            if time.monotonic() > deadline:
                raise RuntimeError("The dashboard does not respond")
            time.sleep(1)
