"""A container of the image, and a real cluster that it can reach."""

from __future__ import annotations

import os
import ssl
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import urllib3

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from calamari_demo.rack.switch import Switch
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.systemd.guest import Guest
from tests.fixtures.systemd.server import Client

SUITES = {18: "trixie", 20: "forky"}
MON_HOST = f"{Switch.address}:3300"


class Browser(Client):
    """It trusts one certificate, and sends an Origin, with which Django compares the host."""

    def __init__(self, network: str, certificate: str, url: str, name: str | None = None) -> None:
        super().__init__(network)
        context = ssl.create_default_context(cadata=certificate)
        context.verify_flags |= ssl.VERIFY_X509_STRICT  # as from Python 3.13 on
        self.url, self._host = url, f"{name}:8443" if name else url.removeprefix("https://")
        self._pool = urllib3.PoolManager(retries=False, ssl_context=context, server_hostname=name)

    def session_headers(self) -> dict[str, str]:
        return super().session_headers() | {"Host": self._host, "Origin": f"https://{self._host}"}


class Container:
    """The container `calamari` of a guest."""

    def __init__(self, host: Guest) -> None:
        self.host = host

    def podman(self, *words: str) -> str:
        return self.host.run("podman", *words).stdout.strip()

    def exec(self, *words: str) -> str:
        return self.podman("exec", "calamari", *words)

    def log(self) -> str:
        return self.host.shell("podman logs calamari 2>&1")

    def passwords(self) -> list[str]:
        """The first password, while its file exists. It is never in the log."""
        words = "podman", "exec", "calamari", "cat", "/var/lib/calamari/first-password"
        found = self.host.run(*words, check=False).stdout.split()
        assert not any(it in self.log() for it in found)
        return found

    def wait_for(self, holds: Callable[[], Any], timeout: float = 180) -> None:
        assert processes.wait_until(holds, timeout, 1), self.log()[-6000:]

    def is_healthy(self) -> bool:
        return not self.host.run("podman", "healthcheck", "run", "calamari", check=False).returncode

    def certificate(self) -> str:
        return self.exec("cat", "/var/lib/calamari/tls/server.crt")

    def log_in(self, password: str, browser: Browser | None = None) -> Browser:
        """As soon as cthulhu answers."""
        browser = browser or Browser(
            self.host.network, self.certificate(), "https://127.0.0.1:8443"
        )

        def serves() -> bool:
            try:
                return browser.get("info").status_code == 200
            except urllib3.exceptions.HTTPError:
                return False

        self.wait_for(serves)
        browser.login("admin", password)
        self.wait_for(lambda: browser.get("connection").status_code == 200)
        return browser

    def wait_until_connected(self, browser: Browser) -> None:
        self.wait_for(lambda: [it["state"] for it in browser.rows("connection")] == ["connected"])

    def remove(self) -> None:
        self.host.shell("podman rm --all --force --time 0; podman volume rm --all")


class _OnTheSwitch(ClusterSpec):
    def mon_address(self, index: int) -> str:
        return f"[v2:{MON_HOST},v1:{Switch.address}:6789]"


@dataclass
class Cluster:
    network: str
    made: CephCluster

    def shell(self, line: str) -> str:
        """As its administrator."""
        words = ["nsenter", f"--net={self.network}", "bash", "-ec", line]
        return processes.run(words, environment={"CEPH_CONF": str(self.made.conf)}).stdout.strip()


@contextmanager
def cluster_beside(host: Guest, home: Path, release: int = 16) -> Iterator[Cluster]:
    """At the guest's address, and on Ceph's usual ports. Ceph 20 makes keys of the type aes256k."""
    spec = _OnTheSwitch(
        base_port=6789,
        mons=1,
        osds=2,
        hosts=2,
        pools=(PoolSpec("rbd", pg_num=4),),
        extra_conf={"global": dict.fromkeys(("public_addr", "cluster_addr"), Switch.address)},
    )
    with pytest.MonkeyPatch.context() as patch:
        if suite := SUITES.get(release):
            place = Path("/var/cache/calamari", suite)
            processes.run([REPOSITORY / "tools/newer-ceph.sh", suite, place], timeout=1800)
            patch.setenv("PATH", f"{place}/bin:{os.environ['PATH']}")
        try:
            with ThreadPoolExecutor(1, initializer=Client(host.network)._enter) as thread:
                cluster = Cluster(
                    host.network, thread.submit(CephCluster.create, home, spec).result()
                )
                thread.submit(cluster.made.wait_for_health).result()
            cluster.shell("ceph auth del client.calamari")  # that of the demo's agents
            if release == 20:
                cluster.shell("ceph mon set auth_preferred_cipher aes256k")
            yield cluster
        finally:
            processes.sweep(home)
