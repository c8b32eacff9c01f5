"""Servers: the clusters' hosts, their services and the state of their agents."""

from __future__ import annotations

from typing import Annotated, Any

import msgspec

from calamari_api.declaration import DELETE, NEVER, UPDATE, Detail, Operation, Resource
from calamari_api.formats import HOST, SOMETIMES, Time, one_of
from calamari_api.inputs import Input, at_most
from calamari_api.scopes import Scope


class AgentProblem(msgspec.Struct, frozen=True):
    """A problem that prevents the agent on a host from working."""

    code: str
    message: str
    fix: str = ""
    """How to fix it"""


class Link(msgspec.Struct):
    """One check on the path from a host's minion key to its heartbeats."""

    name: str
    """key, contact, module, ceph_conf, rados_binding, keyring, monitors, authentication,
    capabilities, fsid, admin_sockets, management, heartbeat or watch_engine; then metrics, where
    Calamari installs Diamond"""
    state: Annotated[str, one_of("ok", "failed", "unknown", "skipped")]
    message: str
    """The finding, with the exact error"""
    fix: str
    """A command to run, or other advice"""
    checked_at: Time | None


class Doctor(msgspec.Struct):
    """A diagnosis of why a host does not report."""

    id: str
    """Minion id"""
    server: str | None
    """FQDN; null if it has never reported"""
    verdict: Annotated[str, one_of("ok", "failed", "unknown")]
    broken: str | None
    """The first check that failed"""
    summary: str
    links: list[Link]
    """The checks, in dependency order"""
    checked_at: Time | None
    took: float
    """The duration of the diagnosis in seconds"""


class AgentRow(msgspec.Struct, gc=False):
    """The state of the agent on a server."""

    state: Annotated[str, one_of("ok", "error", "late", "unmanaged", "unknown")]
    """The state is `unknown` if the agent has not reported since Calamari started"""
    minion_id: str | None
    version: str | None
    period: float | None
    """Seconds until the next heartbeat"""
    problems: list[AgentProblem]
    manage: bool = False
    """The host's configuration allows Calamari to deploy daemons there"""


class ServiceRow(msgspec.Struct, gc=False):
    """A daemon on a server."""

    fsid: str
    """The cluster that the daemon belongs to"""
    type: str
    """osd, mon, mds, mgr, ..."""
    id: str
    running: bool


class HostRow(msgspec.Struct, gc=False):
    """A host that runs Ceph daemons or Calamari's agent."""

    fqdn: str
    hostname: str
    managed: bool
    """Calamari's agent runs there"""
    last_contact: Time | None
    boot_time: Time | None
    ceph_version: str | None
    services: list[ServiceRow]
    agent: AgentRow
    clock_ahead: float | None = None
    """Estimated seconds by which its clock is ahead of the Calamari server's; null if it has not
    reported since Calamari started"""


class ServerRow(HostRow, kw_only=True):
    """A host that runs Ceph's daemons."""

    frontend_addr: Annotated[str | None, SOMETIMES]
    """The address in the public network. These four fields appear only below `cluster/<fsid>`"""
    backend_addr: Annotated[str | None, SOMETIMES]
    """The address in the cluster network"""
    frontend_iface: Annotated[str | None, SOMETIMES]
    """The interface in the public network"""
    backend_iface: Annotated[str | None, SOMETIMES]
    """The interface in the cluster network"""


class HostMetadata(msgspec.Struct):
    """What a daemon has told the monitors about its host when it started."""

    daemon: str
    cpu: str | None
    arch: str | None
    memory_bytes: int | None
    os: str | None
    """With `in_container`, that of the container's image"""
    in_container: bool
    kernel: str | None
    commit_latency_ms: dict[str, float] | None
    """The present one of each OSD of the host that is up; null if the manager does not tell"""


class PluginResultRow(msgspec.Struct):
    """One plugin's result for one host."""

    id: str
    """Name of the plugin"""
    value: Any
    """What `status_check` returned on the host"""
    result: Any
    """What the plugin's processor returned for that value"""
    when: Time | None
    """When the host answered"""
    error: str | None
    """Why the last check failed"""


class DebugJob(Input):
    cmd: Annotated[str, at_most(100)]
    """The agent's function to run. Its name must start with `ceph.selftest`"""
    args: Annotated[list[Any], at_most(20)] = []
    """The arguments of the function"""


RESOURCE = Resource(
    name="server",
    scope=Scope.HOST,
    help="Hosts that run Ceph daemons. DELETE removes a host and its services from Calamari's "
    "records; it reappears when its agent reports again.",
    row=ServerRow,
    is_global=True,
    in_cluster=True,
    serves_limited=True,
    read_only_in_cluster=True,
    id_pattern=HOST,
    identity="fqdn",
    details={
        "doctor": Detail("Why the host does not report", Doctor),
        "grains": Detail("The Salt grains of the host", dict[str, Any]),
        "log": Detail("The names of the host's log files", list[str]),
        "metadata": Detail("What Ceph knows of the host; it needs no agent", HostMetadata),
        "plugin": Detail("The results of the plugins for the host", list[PluginResultRow]),
    },
    delete=Operation(
        "Remove the host from Calamari's records",
        DELETE,
        NEVER,
        replies={204: None},
        harmless="It discards only what the host has reported. Its daemons and its desired "
        "state stay.",
    ),
    commands={
        "debug_job": Operation(
            "Run a self-test function of the agent",
            UPDATE,
            NEVER,
            DebugJob,
            harmless="The self-tests only wait, fail or return a value, and change nothing in a "
            "cluster.",
        )
    },
    own_urls=True,
)
