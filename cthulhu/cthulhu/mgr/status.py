"""Health checks for `ceph health`, and the output of `ceph calamari status`."""

from __future__ import annotations

from typing import Any

from .. import __version__
from ..base.clock import iso
from ..cluster.server_state import ServerState
from ..config import Config
from ..orchestrator.engine import Engine

LOOPBACK = ("localhost", "127.0.0.1", "[::1]")
MAX_DETAILS = 50


def checks(engine: Engine, fsid: str) -> dict[str, Any]:
    """As `set_health_checks` takes them. A host in maintenance may be off."""
    snapshot = engine.snapshot(fsid)
    silent = [
        f"{server.hostname}: {_silence(server)}"
        for server in _servers(engine, fsid)
        if server.late and server.hostname not in snapshot.in_maintenance
    ]
    failed = [
        f"{daemon.name} on {host.name}: {daemon.why}"
        for host, daemon in snapshot.all_daemons()
        if host.online and daemon.state == "error"
    ]
    paused = ["Run `ceph orch resume` to continue"] if snapshot.paused else []
    return {
        code: {
            "severity": "warning",
            "summary": summary,
            "count": len(lines),
            "detail": lines[:MAX_DETAILS],
        }
        for code, summary, lines in (
            ("CALAMARI_HOST_SILENT", f"{len(silent)} host(s) do not report to Calamari", silent),
            ("CALAMARI_FAILED_DAEMON", f"{len(failed)} daemon(s) have failed", failed),
            ("CALAMARI_PAUSED", "Calamari's orchestrator is paused", paused),
        )
        if lines
    }


def status(engine: Engine, fsid: str, url: str, error: str) -> dict[str, Any]:
    servers, reconciler = _servers(engine, fsid), engine.reconciler(fsid)
    return {
        "version": __version__,
        "url": url,
        "trouble": error,
        "paused": engine.work.pauses.of(fsid) is not None,
        "hosts": len(servers),
        "problems": {server.hostname: found for server in servers if (found := _problems(server))},
        "working": [request.plan.headline for request in engine.requests.under_way(fsid)],
        "waiting": [
            f"{wait.why} (since {reconciler.waiting.times(wait.about)[0][:19]}Z)"
            for wait in reconciler.waits
        ],
    }


def web_url(config: Config) -> str:
    """Assumes nginx if the server has a host name; the module's `web_url` overrides it."""
    if config.public_url:
        return config.public_url
    names = [name for name in config.allowed_hosts if name not in LOOPBACK and name[0] not in "*."]
    return f"https://{names[0]}" if names else f"http://{config.web_bind}"


def _servers(engine: Engine, fsid: str) -> list[ServerState]:
    added = {host.minion_id for host in engine.hosts.all(fsid)}
    return [
        s for s in engine.hosts.servers.servers() if s.minion_id in added or s.has_services_of(fsid)
    ]


def _problems(server: ServerState) -> list[str]:
    if not server.managed:
        return ["It has no agent. Run the bootstrap script there"]
    if server.late:
        return [_silence(server)]
    return [f"{problem.message}. {problem.fix}" for problem in server.problems]


def _silence(server: ServerState) -> str:
    return f"No report since {iso(server.last_contact)}. See salt-minion there"
