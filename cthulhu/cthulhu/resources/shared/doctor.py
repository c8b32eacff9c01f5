"""The doctor: checks why a host does not report, from its minion key to the watch engine.

Each check (a link) depends on the earlier ones. After a failed one, those that cannot run are
`unknown` or `skipped`, never `failed`.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

import gevent

from calamari_api.resources.server import Doctor, Link
from cthulhu.base import installation
from cthulhu.base.clock import iso, now
from cthulhu.errors import GatewayError, GatewayUnavailable, NotFound
from cthulhu.manager import Manager
from cthulhu.remote.jobs import FunctionMissing, JobFailed, NoAnswer

PING_TIMEOUT = 4.0
TIMEOUT = 7.5
"""Timeout of the whole diagnosis, in seconds."""
MON_TIMEOUT = 4.0
"""Seconds that the agent waits for a mon."""

OK, FAILED, UNKNOWN, SKIPPED = "ok", "failed", "unknown", "skipped"

# The agent's checks in dependency order, and their names in the API.
_AGENT_CHECKS = {
    "ceph.conf": "ceph_conf",
    "rados binding": "rados_binding",
    "keyring": "keyring",
    "monitors": "monitors",
    "authentication": "authentication",
    "capabilities": "capabilities",
    "fsid": "fsid",
    "admin sockets": "admin_sockets",
    "management": "management",
    "watch engine": "watch_engine",
}
LINKS = (
    "key",
    "contact",
    "module",
    *list(_AGENT_CHECKS.values())[:-1],
    "heartbeat",
    "watch_engine",
)
_SYNC = "{} '{}' saltutil.sync_all && systemctl restart salt-minion  # the second on the host"
_BY_HAND = (
    "Diamond was set up by hand on this host, so Calamari does not update it. To change that, run"
    " there: touch /etc/calamari-diamond/automatic && systemctl restart salt-minion"
)


def examine(manager: Manager, minion_id: str) -> Doctor:
    """Diagnose the host of this minion id, even if it has never reported."""
    began = time.monotonic()
    links = _Diagnosis(manager, minion_id).links()
    server = manager.servers.of_minion(minion_id)
    broken = next((link for link in links if link.state == FAILED), None)
    worst = broken or next((link for link in links if link.state == UNKNOWN), None)
    return Doctor(
        id=minion_id,
        server=server.fqdn if server else None,
        verdict=worst.state if worst else OK,
        broken=broken.name if broken else None,
        summary=f"{worst.name}: {worst.message}" if worst else "All checks passed",
        links=links,
        checked_at=iso(now()),
        took=round(time.monotonic() - began, 3),
    )


def examine_server(manager: Manager, fqdn: str) -> Doctor:
    """Raises NotFound. For a server without an agent, the FQDN is taken as the minion id."""
    return examine(manager, manager.servers.get(fqdn).minion_id or fqdn)


def examine_key(manager: Manager, minion_id: str) -> Doctor:
    """Raises NotFound if there is neither such a minion key nor such a server."""
    if manager.servers.of_minion(minion_id) is None and not _keys_of(manager, minion_id):
        raise NotFound.of("key", minion_id)
    return examine(manager, minion_id)


def _keys_of(manager: Manager, minion_id: str) -> list[dict[str, Any]]:
    return [key for key in manager.gateway.keys() if key["id"] == minion_id]  # noqa: SIM118


@dataclass
class _Reply:
    """A job's return value, or why there is none."""

    value: Any = None
    silent: bool = False
    missing: str = ""
    failed: str = ""
    at: datetime = field(default_factory=now)


class _Diagnosis:
    def __init__(self, manager: Manager, minion_id: str) -> None:
        self._manager = manager
        self._settings = manager.config.path
        self._salt = installation.salt_command("salt", self._settings)
        self._salt_key = installation.salt_command("salt-key", self._settings)
        self._minion_id = minion_id
        self._server = manager.servers.of_minion(minion_id)

    def links(self) -> list[Link]:
        key = self._key()
        if key.state != OK:
            why = "Not checked: " + key.message
            state = SKIPPED if key.state == FAILED else UNKNOWN
            rest = [_link(name, state, why) for name in LINKS[1:] if name != "heartbeat"]
            rest.insert(len(rest) - 1, self._heartbeat())
            return [key, *rest]
        # Concurrently, so that an unresponsive host costs only one timeout.
        job = gevent.spawn(self._run_job, "ceph.doctor", [MON_TIMEOUT], TIMEOUT)
        ping = self._run_job("test.ping", [], PING_TIMEOUT)
        examined: _Reply = job.get()
        if examined.value is not None and ping.silent:
            ping = _Reply(True)  # slow, but it responded
        chain = self._agent(examined)
        chain.insert(-1, self._heartbeat())
        return [key, self._contact(ping), *chain, *self._metrics()]

    def _run_job(self, function: str, arguments: list[Any], limit: float) -> _Reply:
        try:
            return _Reply(
                self._manager.jobs.run(
                    self._minion_id, function, arguments, None, limit, adaptive=False
                )
            )
        except NoAnswer:
            return _Reply(silent=True)
        except FunctionMissing as error:
            return _Reply(missing=str(error))
        except JobFailed as error:
            return _Reply(failed=str(error))
        except (GatewayUnavailable, GatewayError) as error:
            return _Reply(silent=True, failed=str(error))

    # Checks on the server

    def _key(self) -> Link:
        minion_id = self._minion_id
        try:
            keys = _keys_of(self._manager, minion_id)
        except (GatewayUnavailable, GatewayError) as error:
            fix = "systemctl restart salt-master salt-gateway  # on this server"
            if installation.is_served(self._settings):
                fix = f"On this server, {installation.how_to('restart', self._settings)}"
            return _link("key", UNKNOWN, str(error), fix)
        if not keys and self._is_only_connected():
            return _link(
                "key",
                UNKNOWN,
                f"{minion_id} has no agent. Its cluster is connected with a key, so it needs one"
                " only for the host's metrics, log files and admin sockets",
                "Run this server's bootstrap script on the host, and accept its minion key",
            )
        if not keys:
            return _link(
                "key",
                FAILED,
                f"No minion key for {minion_id}: its salt-minion has never connected",
                f"printf 'master: <this server>\\nid: {minion_id}\\n'"
                " >/etc/salt/minion.d/master.conf && systemctl restart salt-minion  # on the host",
            )
        key = keys[0]
        shown = f"(fingerprint {key.get('fingerprint')})"
        match key["status"]:
            case "accepted" if key.get("denied"):
                return _link(
                    "key",
                    FAILED,
                    f"A minion key is accepted {shown}, but this or another host with its id"
                    f" presented a different one: {', '.join(key['denied'])}",
                    f"{self._salt_key} -d '{minion_id}'  # if the host was reinstalled; then accept the"
                    " new key by its fingerprint",
                )
            case "accepted":
                return _link("key", OK, f"The minion key is accepted {shown}")
            case "pre":
                return _link(
                    "key",
                    FAILED,
                    f"The minion key is pending acceptance {shown}",
                    f"calamari-ctl key accept {minion_id} --fingerprint {key.get('fingerprint')}"
                    "  # after comparing it with `salt-call --local key.finger` on the host",
                )
            case "rejected":
                message = f"The minion key was rejected {shown}"
            case _:
                message = f"The minion key was denied {shown}"
        fix = f"{self._salt_key} -d '{minion_id}'  # then accept it when the minion reconnects"
        return _link("key", FAILED, message, fix)

    def _is_only_connected(self) -> bool:
        return any(
            server.fqdn == self._minion_id and not server.managed
            for cluster in self._manager.clusters()
            if cluster.view.connection
            for server in self._manager.servers.servers(cluster.fsid)
        )

    def _contact(self, ping: _Reply) -> Link:
        if not ping.silent:
            return _link("contact", OK, "The minion responds", at=ping.at)
        if ping.failed:
            return _link("contact", UNKNOWN, f"Cannot query the minion: {ping.failed}")
        return _link(
            "contact",
            FAILED,
            f"The minion did not respond within {PING_TIMEOUT:g} s; {self._last_report()}",
            "systemctl restart salt-minion; journalctl -u salt-minion -n 50  # on the host;"
            " ports 4505 and 4506 of this server must be reachable from there",
        )

    def _last_report(self) -> str:
        if self._server is None or self._server.last_contact is None:
            return "it has never reported"
        seconds = (now() - self._server.last_contact).total_seconds()
        return f"its last report was {max(0, round(seconds))} s ago"

    def _heartbeat(self) -> Link:
        server = self._server
        if server is None or server.last_contact is None:
            return _link(
                "heartbeat",
                UNKNOWN if server is None else FAILED,
                "No heartbeat has been received from this host",
                f"{self._salt} '{self._minion_id}' ceph.heartbeat",
            )
        text = self._last_report().capitalize()
        if server.late or server.restored:
            fix = f"{self._salt} '{self._minion_id}' ceph.heartbeat; systemctl restart salt-minion"
            return _link("heartbeat", FAILED, f"{text}; one is due every {server.period:g} s", fix)
        connected = {it.fsid for it in self._manager.clusters() if it.view.connection}
        for fsid in sorted({key.fsid for key in server.services if key.fsid} - connected):
            if not self._has_monitor_host(fsid):
                return _link(
                    "heartbeat",
                    FAILED,
                    f"{text}, but no monitor's host of its cluster {fsid} reports",
                    "Create a connection to the cluster, install agents on its monitors' hosts, or"
                    " run the doctor on those hosts",
                )
        return _link("heartbeat", OK, text)

    def _has_monitor_host(self, fsid: str) -> bool:
        return any(
            (key.type, key.fsid) == ("mon", fsid)
            for server in self._manager.servers.servers(fsid)
            if server.managed and not server.late
            for key in server.services
        )

    def _metrics(self) -> list[Link]:
        """The host's last answer about Diamond: asking again could start an installation."""
        keeper = self._manager.diamond
        if not keeper.maintains(self._minion_id):
            return []
        last = keeper.outcome(self._minion_id)
        if last is None or last.state == "unused":
            return [_link("metrics", SKIPPED, "Diamond has not been installed or checked yet")]
        if last.state == "manual":
            return [_link("metrics", SKIPPED, _BY_HAND, at=last.at)]
        return [_link("metrics", FAILED if last.fix else OK, last.message, last.fix, last.at)]

    # Checks by the agent

    def _agent(self, reply: _Reply) -> list[Link]:
        """The `module` check, then the agent's own checks, with the watch engine last."""
        names = list(_AGENT_CHECKS.values())
        module = self._module(reply)
        checks = reply.value.get("checks") if isinstance(reply.value, dict) else None
        if not isinstance(checks, list):
            state = SKIPPED if module.state == FAILED else UNKNOWN
            return [
                module,
                *(_link(name, state, f"Not checked: {module.message}") for name in names),
            ]
        links: list[Link] = [module]
        for name in names:
            matching = [
                c
                for c in checks
                if isinstance(c, dict) and _AGENT_CHECKS.get(str(c.get("check"))) == name
            ]
            links += [_of_check(name, check, reply.at) for check in matching] or [
                _link(name, SKIPPED, _why_left_out(links))
            ]
        return links

    def _module(self, reply: _Reply) -> Link:
        fix = _SYNC.format(self._salt, self._minion_id)
        error = self._manager.agents.sync_error(self._minion_id)
        tried = f". The automatic sync failed: {error}" if error else ""
        if reply.missing:
            return _link("module", FAILED, f"{reply.missing}{tried}", fix, reply.at)
        if reply.silent:
            return _link("module", UNKNOWN, "The agent did not respond: the minion is down or busy")
        if not isinstance(reply.value, dict):
            text = reply.failed or f"{reply.value!r:.200}"
            return _link("module", FAILED, f"The agent failed: {text}", fix, reply.at)
        version, ours = str(reply.value.get("agent_version")), self._manager.agents.version
        if version != ours:
            return _link(
                "module",
                FAILED,
                f"The agent version is {version}, expected {ours}{tried}",
                fix,
                reply.at,
            )
        return _link("module", OK, f"The agent version is {version}", at=reply.at)


def _why_left_out(earlier: list[Link]) -> str:
    """The agent goes on after a wrong version, and without librados."""
    if any(it.state == FAILED and it.name not in ("module", "rados_binding") for it in earlier):
        return "Not checked: an earlier check failed"
    return "Not needed: no monitor runs on this host, so its agent does not connect to a cluster"


def _of_check(name: str, check: dict[str, Any], at: datetime) -> Link:
    state = OK if check.get("ok") else FAILED
    return _link(name, state, str(check.get("message", "")), str(check.get("fix", "")), at)


def _link(name: str, state: str, message: str, fix: str = "", at: datetime | None = None) -> Link:
    return Link(name, state, message, fix, iso(at or now()))
