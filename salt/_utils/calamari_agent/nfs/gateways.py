"""The NFS gateways that cephadm or Rook runs, as Ceph's orchestrator knows them."""

from __future__ import annotations

import contextlib
from typing import Any

from ..mon_client import MonClient, decoded
from ..protocol.problems import CommandError
from . import module

_STATES = {1: "running", 2: "starting", 0: "stopped", -1: "error"}
_ANY_ADDRESS = (None, "", "0.0.0.0", "::")


def listed(client: MonClient) -> dict[str, dict[str, Any]]:
    """By NFS cluster; empty if the orchestrator does not answer, which must not hide the exports."""
    daemons = _orch(client, "ps", daemon_type="nfs")
    if not isinstance(daemons, list):
        return {}
    clusters: Any = {}
    with contextlib.suppress(CommandError):
        clusters = module.ask(client, "cluster info") or {}
    found = of_replies(daemons, clusters)
    if fronted := [name for name in found if found[name]["virtual_ip"]]:
        # `nfs cluster info` of Ceph 18 does not tell the mode
        services = _orch(client, "ls", service_type="ingress")
        specs = [it.get("spec", {}) for it in services] if isinstance(services, list) else []
        for name in fronted:
            own = [it for it in specs if it.get("backend_service") == f"nfs.{name}"]
            found[name]["passes_addresses"] = bool(own) and all(
                it.get("keepalive_only") or it.get("enable_haproxy_protocol") for it in own
            )
    return found


def _orch(client: MonClient, verb: str, **arguments: str) -> Any:
    request = {"prefix": f"orch {verb}", **arguments, "format": "json"}
    code, out, _ = client.raw(request, b"", ["mgr"])
    return None if code else decoded(out)


def of_replies(daemons: list[Any], clusters: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """From `orch ps`, which has the states, and `nfs cluster info`, which has the addresses."""
    found: dict[str, dict[str, Any]] = {}
    for daemon in daemons:
        name, host = daemon.get("service_name", "").partition(".")[2], daemon.get("hostname", "")
        info = clusters.get(name) or {}
        of_host = [it["ip"] for it in info.get("backend", ()) if it["hostname"] == host]
        addresses = [it for it in (daemon.get("ip"), *of_host) if it not in _ANY_ADDRESS]
        # cephadm reports an error for each daemon of a host that it cannot reach
        is_offline = "offline" in daemon.get("status_desc", "")
        ingress = {"virtual_ip": info.get("virtual_ip"), "virtual_port": info.get("port")}
        found.setdefault(name, {**ingress, "gateways": []})["gateways"].append(
            {
                "host": host,
                "address": next(iter(addresses), host),
                "port": next(iter(daemon.get("ports") or ()), None),
                "state": "unknown" if is_offline else _STATES.get(daemon.get("status"), "unknown"),
                "checked": daemon.get("last_refresh"),
            }
        )
    return found
