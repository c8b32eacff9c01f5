"""The gateways that have ended with the status 0 although nobody asked Calamari to stop them.

systemd does not restart such a daemon, and cephadm raises no health check for it.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from ..orchestrator.admission import GATEWAYS
from ..requests.user_request import State as Phase
from . import gateway_services
from .cluster import ForeignCluster
from .state import State
from .steps import DaemonAction
from .stored_steps import step_of

TYPES = (*GATEWAYS, *gateway_services.DAEMON_TYPES)


class _SeenRunning(dict[str, datetime]):
    """When each gateway was last started, by cephadm. An earlier stop no longer explains anything."""


def find(cluster: ForeignCluster, state: State, mapped: Collection[str]) -> dict[str, str]:
    """Return the host of each. `mapped` are the daemons that report to Ceph, whatever cephadm lists."""
    gateways = [daemon for daemon in state.daemons if daemon.type in TYPES]
    seen = cluster.monitor.view.state(_SeenRunning)
    seen.update(
        {it.name: it.started for it in gateways if it.started and state.state_of(it) == "running"}
    )
    stopped = {
        daemon.name: daemon.host
        for daemon in gateways
        if state.state_of(daemon) == "stopped" and daemon.name not in mapped
        if (host := state.host_by_name.get(daemon.host)) and not host.why_unavailable
        # Its operator starts and stops it with systemctl
        if not state.is_unmanaged(daemon)
    }
    intended = _stopped_on_request(cluster, seen) if stopped else ()
    return {name: host for name, host in stopped.items() if name not in intended}


def _stopped_on_request(cluster: ForeignCluster, seen: _SeenRunning) -> set[str]:
    stopped = set()
    for request in cluster.history():
        step = step_of(request.plan)
        if not isinstance(step, DaemonAction) or request.state is Phase.FAILED:
            continue
        started = request.record.progress.get("before", {}).get("started", "None")
        is_known = started != "None" and step.daemon in seen
        has_run_since = is_known and seen[step.daemon] > datetime.fromisoformat(started)
        if step.verb == "stop" and not has_run_since:
            stopped.add(step.daemon)
        else:
            stopped.discard(step.daemon)
    return stopped
