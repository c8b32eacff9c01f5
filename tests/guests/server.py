"""A Calamari server from its Debian package, and managed hosts from theirs, by docs/install.md.

It is a container beside the guests, and runs at this machine's speed.
"""

from __future__ import annotations

import os
import shlex
import subprocess
from functools import cached_property
from pathlib import Path
from typing import Any

import yaml

import calamari_agent
from calamari_demo import processes
from calamari_demo.salt_conf import REPOSITORY
from tests.systemd.server import PASSWORD, URL, Client

from .guest import Guest
from .machine import Machine, wait_for
from .network import Network

INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get -qq -y install --no-install-recommends"
SOURCES = "cthulhu rest-api webapp/calamari_web webapp/calamari_ctl salt minion"


def packages(suite: str, directory: Path) -> Path:
    """Where the packages of this checkout are: built in `directory`, or in $CALAMARI_PACKAGES."""
    if built := os.environ.get("CALAMARI_PACKAGES"):
        return Path(built).resolve()
    subprocess.run([REPOSITORY / "tools/debian/packages.sh", directory, suite], check=True)
    return directory


class Server(Machine):
    """`calamari.example.com`, at 192.0.2.10."""

    def __init__(self, network: Network) -> None:
        super().__init__(network, "calamari", "192.0.2.10")

    def start(self, suite: str, cgroup: Path) -> Server:
        """Returns when it serves. `cgroup` is of `tests.systemd.cgroups.subtree`."""
        self._create(suite)
        (self.directory / "packages").symlink_to(packages(suite, self.directory / "built"))
        self.network.run(f"ip address add {self.address}/24 dev br0")
        self._boot([Path(__file__).with_name("server.sh"), cgroup])
        self._install(self, "calamari-server")
        self.run(f"""
            echo 'interface: {self.address}' >/etc/salt/master.d/interface.conf
            sed -i -e 's/^allowed_hosts = .*/allowed_hosts = localhost,127.0.0.1,[::1],{self.fqdn}/' \\
                -e 's/^carbon_bind = .*/carbon_bind = {self.address}/' \\
                -e 's/^carbon_line = .*/carbon_line = {self.address}:2003/' /etc/calamari/calamari.conf
            # Each of Salt's workers takes seconds to start, and two serve so few hosts
            echo 'worker_threads: 2' >/etc/salt/master.d/tests.conf
            calamari-ctl initialize --admin-username admin --admin-password '{PASSWORD}'
            systemctl enable --now calamari.target
        """)
        self._add_tls()
        self._wait_until_it_serves()
        return self

    def _install(self, machine: Machine, name: str) -> None:
        number = {"bookworm": 12, "trixie": 13}[machine.suite]
        built = (self.directory / "packages").glob(f"{name}_*+deb{number}_*.deb")
        path = machine.copy_in(max(built, key=os.path.getmtime), "/root")
        machine.run(f"apt-get -qq update; {INSTALL} {shlex.quote(path)}")

    def _add_tls(self) -> None:
        # Port 80 of the bridge's other address is the apt repository's
        self.run(f"""
            echo 'exit 101' | install /dev/stdin /usr/sbin/policy-rc.d
            {INSTALL} nginx
            rm /usr/sbin/policy-rc.d /etc/nginx/sites-enabled/default
            install -d /etc/calamari/tls
            cd /etc/calamari/tls
            openssl req -x509 -newkey ed25519 -nodes -keyout server.key -out server.crt \\
                -subj /CN={self.fqdn} -addext subjectAltName=DNS:{self.fqdn}
            sed 's/listen 80/listen {self.address}:80/' /opt/calamari/conf/nginx/calamari.conf \\
                >/etc/nginx/sites-enabled/calamari.conf
            nginx -t && systemctl restart nginx
        """)

    def _wait_until_it_serves(self) -> None:
        """The bootstrap script needs the web process, cthulhu, the gateway and salt-master."""
        wait_for(lambda: self.succeeds(f"curl -fs {URL}/bootstrap"))

    @cached_property
    def admin(self) -> Client:
        """A client of the REST API that has logged in."""
        client = Client(self.network.namespace)
        client.login("admin", PASSWORD)
        return client

    def get(self, path: str) -> Any:
        """The reply's JSON; None for what is not there, or not known yet."""
        reply = self.admin.get(path)
        assert reply.status_code in (200, 404, 503), reply
        return reply.json() if reply.status_code == 200 else None

    def ctl(self, *words: str, stdin: str = "", timeout: float = 3600) -> str:
        """The output of calamari-ctl; CommandFailed when it fails."""
        return self.run(shlex.join(["calamari-ctl", *words]), stdin, timeout)

    def add_host(self, host: Guest, *, manage: bool = True) -> None:
        """Returns when its agent has reported."""
        self._install(host, "calamari-agent")
        host.write("/root/server.crt", self.run("cat /etc/calamari/tls/server.crt"))
        said = host.run(
            f"curl -fsS --cacert /root/server.crt https://{self.fqdn}/bootstrap"
            f" | python3 - {'--manage' if manage else ''}"
        )
        wait_for(lambda: self.get(f"key/{host.fqdn}"))
        # A slow host has no key yet when the script ends, which then prints the command to ask
        finger = said.partition("accept its minion key:")[2].split()[0]
        if finger == "salt-call":
            finger = host.run("salt-call --local key.finger").split()[-1]
        self.ctl("key", "accept", host.fqdn, "--fingerprint", finger)
        wait_for(lambda: (self.get(f"server/{host.fqdn}") or {}).get("managed"))

    def apply(self, document: str) -> str:
        """Apply a cluster's document, and wait until the cluster is ready; returns its fsid."""
        self.ctl("apply", "-f", "-", stdin=document)
        return self.wait_until_ready(yaml.safe_load(document)["name"])

    def wait_until_ready(self, name: str, timeout: float = 3600) -> str:
        def ready() -> bool:
            return self.get(f"cluster_spec/{name}")["state"] == "Ready"

        assert processes.wait_until(ready, timeout, 3), self.ctl("declared", "status", name)
        return self.get(f"cluster_spec/{name}")["fsid"]

    def take_sources(self) -> None:
        """Run the Python code of this checkout from now on, without new packages. Returns when the
        hosts report with its agent, which they get from the server as after any upgrade."""
        unpack = f"""
            cd /opt/calamari
            find {SOURCES} -name '*.py' -delete
            tar -x --no-same-owner
            .venv/bin/python -m compileall -q --invalidation-mode checked-hash rest-api webapp cthulhu
            calamari-ctl initialize --no-admin </dev/null
            systemctl restart salt-gateway cthulhu calamari-web"""
        pack = f"git ls-files -co --exclude-standard {SOURCES} | tar -c --ignore-failed-read --mode=go=u,go-w -T -"
        line = f"cd {shlex.quote(str(REPOSITORY))}; {pack} | {shlex.join([*self.ssh, f'set -e; {unpack}'])}"
        processes.run(["bash", "-o", "pipefail", "-ec", line], timeout=900)
        self._wait_until_it_serves()
        wait_for(
            lambda: (
                {row["agent"]["version"] for row in self.get("server")}
                <= {calamari_agent.__version__}
            )
        )
