"""Calamari in a guest, set up by the commands of docs/install.md."""

from __future__ import annotations

import ctypes
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import urllib3

from calamari_demo.api_client import ApiClient, ApiResponse

from .guest import Guest

URL, PASSWORD = "http://127.0.0.1:8000", "a long password"
INSTALL = "/opt/calamari/tests/systemd/install.sh"
CLONE_NEWNET = 0x40000000


class Client(ApiClient):
    """Each request is made by a thread that has entered the guest's network namespace."""

    def __init__(self, network: str) -> None:
        super().__init__(URL, timeout=120)
        self._network = network

    def request(self, *args: Any, **more: Any) -> ApiResponse:
        with ThreadPoolExecutor(1, initializer=self._enter) as thread:
            return thread.submit(super().request, *args, **more).result()

    def _enter(self) -> None:
        with open(self._network) as namespace:
            enter_network(namespace.fileno())


def enter_network(namespace: int) -> None:
    """Move this thread into the network namespace of that file descriptor."""
    if ctypes.CDLL(None, use_errno=True).setns(namespace, CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


class Server:
    """Installs and starts the server in a guest that runs. `admin` is a client that has logged in."""

    def __init__(self, guest: Guest) -> None:
        self.guest, self.admin = guest, Client(guest.network)
        guest.run(INSTALL, "server", sys.prefix)
        # Each of Salt's workers takes five seconds of a core to start, and one serves so few hosts
        guest.shell(f"""
            echo 'interface: {guest.address}' >/etc/salt/master.d/interface.conf
            echo 'worker_threads: 1' >/etc/salt/master.d/tests.conf
            sed -i -e 's/^carbon_bind = .*/carbon_bind = {guest.address}/' \\
                -e 's/^carbon_line = .*/carbon_line = {guest.address}:2003/' \\
                /etc/calamari/calamari.conf
            calamari-ctl initialize --admin-username admin --admin-password '{PASSWORD}'
            systemctl enable --now calamari.target
        """)
        self.wait_until_it_serves()
        self.admin.login("admin", PASSWORD)

    def wait_until_it_serves(self) -> None:
        """The bootstrap script needs the web process, cthulhu, the gateway and salt-master."""

        def missing() -> str | None:
            try:
                status = self.admin.get("/bootstrap").status_code
            except urllib3.exceptions.HTTPError:
                return "the web process does not answer"
            return None if status == 200 else f"/bootstrap answers {status}"

        self.guest.wait_for(missing)

    def ctl(self, *words: str, stdin: str = "") -> str:
        return self.guest.run("calamari-ctl", *words, stdin=stdin).stdout

    def get(self, path: str) -> Any:
        """The reply's JSON; None for what is not there, or not known yet."""
        reply = self.admin.get(path)
        assert reply.status_code in (200, 404, 503), reply
        return reply.json() if reply.status_code == 200 else None

    def create_pool(self, fsid: str, name: str) -> None:
        """Through the API, as soon as an agent reports the cluster; on return the API lists it."""
        path = f"cluster/{fsid}/pool"

        def refused() -> str | None:
            reply = self.admin.post(path, {"name": name, "pg_num": 1})
            assert reply.status_code in (202, 503), reply
            return None if reply.status_code == 202 else reply.json()["code"]

        def missing() -> str | None:
            return None if name in [pool["name"] for pool in self.get(path)] else f"no pool {name}"

        self.guest.wait_for(refused)
        self.guest.wait_for(missing)

    def add_own_host(self, manage: bool = True) -> None:
        """Make the server's guest a host as well; on return its agent has reported."""
        guest = self.guest
        guest.run(INSTALL, "agent", sys.prefix)
        if manage:
            guest.shell(
                "install -D -m 644 /dev/stdin /etc/salt/minion.d/calamari-manage.conf",
                'calamari: {manage: true, devices: ["/dev/loop*"]}\n',
            )
        said = guest.shell(f"curl -fsS {URL}/bootstrap | python3 - --master {guest.address}")
        guest.wait_for(lambda: None if self.get(f"key/{guest.fqdn}") else "its key is not offered")
        # A slow host has no key yet when the script ends, which then prints the command to ask
        finger = said.partition("accept its minion key:")[2].split()[0]
        if finger == "salt-call":
            finger = guest.run("salt-call", "--local", "key.finger").stdout.split()[-1]
        self.ctl("key", "accept", guest.fqdn, "--fingerprint", finger)
        watch = "/var/cache/salt/minion/calamari/watch.json"

        def missing() -> str | None:
            # The first report comes before the restart of the minion, with which the watch begins
            if not guest.path(watch).exists():
                return "its agent does not watch"
            known = self.get(f"server/{guest.fqdn}") or {}
            return None if known.get("managed") else "its agent has not reported"

        # The server asks a minion that was too slow again after 5, 20, 80 and 320 seconds
        guest.wait_for(missing, 600)
