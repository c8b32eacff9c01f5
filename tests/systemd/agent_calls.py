"""The functions of `ceph_daemon`, called in a guest without Salt, and a cluster made by them."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from tests.fixtures.packages import fetched

from .guest import Guest, image

FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
PRELUDE = """
import json, sys
sys.path.insert(0, "/opt/calamari/minion")
from calamari_agent.managing import agent_upgrade, api
options = {"calamari": {"manage": True, "devices": ["/dev/loop*"]}, "cachedir": "/var/cache/test"}
settings = api.Settings.from_salt(options, {"host": "ceph1", "fqdn": "ceph1.example.com"})
"""
PACKAGES = (
    *("nfs-ganesha", "nfs-ganesha-ceph", "nfs-ganesha-rados-grace", "nfs-ganesha-rgw"),
    *("libnfs-utils", "ceph-mds", "prometheus-node-exporter"),
    *("firewalld", "nftables", "ufw", "needrestart", "netbase"),
    *("--reinstall", "ceph-common"),
)


def offer(guest: Guest) -> None:
    """Boot it with `PACKAGES` as all that its apt knows, and leave to it the firewall of its network."""
    source = fetched(PACKAGES, "", image() / "var/lib/dpkg/status")
    guest.nspawn_options += [f"--bind-ro={source}:/srv/packages", "--capability=CAP_NET_ADMIN"]
    guest.boot()
    guest.shell(
        "rm -rf /etc/apt/sources.list.d\n"
        "echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list"
    )


class Agent:
    def __init__(self, guest: Guest) -> None:
        self.guest = guest

    def evaluate(self, expression: str) -> Any:
        program = f"{PRELUDE}\nprint(json.dumps({expression}))"
        return json.loads(self.guest.run("python3", "-", stdin=program, timeout=1800).stdout)

    def ask(self, function: str, **arguments: Any) -> Any:
        if function != "install":
            arguments["fsid"] = FSID
        return self.evaluate(f"api.call(settings, {function!r}, {arguments!r}, None, None)")

    def call(self, function: str, **arguments: Any) -> Any:
        answer = self.ask(function, **arguments)
        assert not answer["error"], answer["error_status"]
        return answer["results"][0]

    def refusal(self, function: str, **arguments: Any) -> str:
        return str(self.ask(function, **arguments)["problem"]["code"])

    def daemons(self) -> dict[str, dict[str, Any]]:
        rows = self.evaluate("api.get_report(settings, False)")["daemons"]
        return {f"{row['type']}.{row['id']}": row for row in rows}

    def until(self, name: str, holds: Callable[[dict[str, Any]], object]) -> dict[str, Any]:
        """The daemon's row, once this holds for it."""
        row: dict[str, Any] = {}

        def missing() -> str | None:
            row.update(self.daemons()[name])
            return None if holds(row) else f"{name} is {row['state']} {row['why']}"

        self.guest.wait_for(missing)
        return row

    def install(self, *packages: str) -> None:
        """As an administrator does."""
        self.guest.shell(
            "apt-get update; export DEBIAN_FRONTEND=noninteractive\n"
            f"apt-get install -y --no-install-recommends {' '.join(packages)}"
        )

    def bootstrap(self) -> None:
        """mon.a and mgr.a."""
        ip = self.guest.address
        self.call("bootstrap", mon="a", mgr="a", address=f"[v2:{ip}:3300,v1:{ip}:6789]")
