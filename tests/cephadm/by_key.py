"""A cluster of the real cephadm, as a server sees it that has only the monitor's address and a key.

The server has this machine's librados, which may be too old for aes256k, so the cluster allows `aes`
keys.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from calamari_agent.protocol.caps import PROFILES
from tests.fixtures.connected import Bare
from tests.fixtures.systemd.cephadm import cephadm_shell
from tests.fixtures.systemd.guest import Guest
from tests.fixtures.systemd.server import enter_network

PATIENCE = 900


class Cluster:
    """Paths are below the cluster, unless they begin with `/`."""

    def __init__(self, server: Bare, first: Guest, daemons: int, hosts: int = 2) -> None:
        """Returns when that many hosts and running daemons are listed."""
        self.server, self.first = server, first
        made = server.admin.post("connection", {"mon_host": first.address, **self.key("manage")})
        assert made.status_code == 201, made
        (self.fsid,) = [row["id"] for row in server.admin.get("connection").json()]
        self.wait_for("/orchestrator", lambda rows: rows and rows[0]["hosts"] == hosts)
        self.wait_for(
            "daemon", lambda rows: sum(it["state"] == "running" for it in rows) >= daemons
        )

    def key(self, profile: str) -> dict[str, str]:
        user = f"client.{profile}"
        caps = " ".join(f"{service} '{cap}'" for service, cap in PROFILES[profile].items())
        script = f"""ceph mon set auth_allowed_ciphers aes,aes256k
            ceph config set mon mon_auth_allow_insecure_key true
            ceph auth get-or-create-key {user} {caps} --key-type aes"""
        return {"user": user, "key": cephadm_shell(self.first, script).split()[-1]}

    def send(self, method: str, path: str, **body: Any) -> Any:
        path = path[1:] if path.startswith("/") else f"cluster/{self.fsid}/{path}"
        call = getattr(self.server.admin, method)
        return call(path, body) if method in ("post", "patch") else call(path)

    def get(self, path: str) -> Any:
        reply = self.send("get", path)
        assert reply.status_code == 200, reply
        return reply.json()

    def change(self, method: str, path: str, **body: Any) -> Any:
        reply = self.send(method, path, **body)
        assert reply.status_code < 300, reply
        return reply.json() if reply.text else None

    def refusal(self, path: str, **body: Any) -> dict[str, Any]:
        reply = self.send("post", path, **body)
        assert reply.status_code == 409, reply
        return reply.json()

    def wait_for(self, path: str, holds: Callable[[Any], object] = bool, every: float = 1) -> Any:
        last: list[Any] = []

        def has_come() -> bool:
            last[:] = [self.send("get", path)]
            return last[0].status_code == 200 and bool(holds(last[0].json()))

        try:
            self.server.wait_for(has_come, PATIENCE, every, why=path)
        except BaseException as error:
            error.add_note(f"The last reply: {last and last[0].text:.3000}")
            raise
        return last[0].json()

    def ended(self, request: str) -> dict[str, Any]:
        return self.wait_for(f"/request/{request}", lambda row: row["completed_at"])

    def finish(self, reply: dict[str, Any]) -> dict[str, Any]:
        """The request of a 202 or of a row, which has to succeed."""
        row = self.ended(reply.get("request_id") or reply["request"])
        assert not row["error"], row
        return row

    def settle(self) -> None:
        """Until no request is left, and all PGs are clean."""
        self.wait_for(f"/orchestrator/{self.fsid}", lambda row: not row["working"])
        self.wait_for("sync_object/pg_summary", lambda it: [*it["all"]] == ["active+clean"])
        self.wait_for("daemon/osd.0/ok_to_stop", lambda it: it["ok_to_stop"])


@contextmanager
def in_network_of(host: Guest) -> Iterator[None]:
    with open("/proc/thread-self/ns/net") as own, open(host.network) as other:
        enter_network(other.fileno())
        try:
            yield
        finally:
            enter_network(own.fileno())
