"""Clusters whose daemons cephadm or Rook runs, and how to change those daemons."""

from __future__ import annotations

import errno
from collections.abc import Collection
from contextlib import suppress

import gevent

from calamari_agent.protocol.orchestrator import BACKEND, ROOK
from calamari_agent.protocol.orchestrator import CEPHADM as CEPHADM

from ..errors import CalamariError, CommandRefused
from .query_cache import QueryCache
from .servers import ServerMonitor
from .view import ClusterView

MAX_AGE = 120.0


class _Backend(QueryCache[None, str]):
    """No request of Calamari changes it."""

    def __init__(self) -> None:
        super().__init__(lambda: None)


def foreign_backend(view: ClusterView) -> str | None:
    """`cephadm` or `rook` if that is the backend of `ceph orch`. A cluster whose monitors and
    managers are known to run without them is not asked. Raises as `ClusterView.ask`."""
    if view.connection is None and not deployment_tool(view.servers, view.fsid, ("mon", "mgr")):
        return None
    known = view.state(_Backend)

    def current() -> str:
        return known.get(None, lambda: _ask(view), MAX_AGE).value

    def refresh() -> None:
        with suppress(CalamariError):
            current()

    if (last := known.peek(None)) is None:
        return current() or None
    gevent.spawn(refresh)  # it hardly ever changes, so nobody waits for that
    return last or None


def _ask(view: ClusterView) -> str:
    try:
        (name,) = view.ask([(BACKEND, {})])
    except CommandRefused as error:
        if error.errno != errno.ENOENT:  # the option is unknown until a manager has run
            raise
        return ""
    return str(name) if name in (CEPHADM, ROOK) else ""


def deployment_tool(servers: ServerMonitor, fsid: str, types: Collection[str] = ()) -> str | None:
    """`cephadm` or `rook`, if an agent has reported such a daemon, of one of `types` if any are
    given."""
    for server in servers.servers(fsid):
        for key, service in server.services.items():
            if key.fsid == fsid and service.deployed_by and (not types or key.type in types):
                return service.deployed_by
    return None


def advice(tool: str, host: str, orch_command: str) -> str:
    """For a refusal. `orch_command` has the words after `ceph orch` that do it with cephadm."""
    if tool != CEPHADM:
        return f"Rook runs the daemons of {host}: change them in Kubernetes"
    return (
        f"cephadm runs the daemons of {host}: use `ceph orch {orch_command}`, in `cephadm shell` or"
        " through the cluster's `cli`"
    )
