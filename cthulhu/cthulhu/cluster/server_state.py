"""The state of one server (a host), and its rows and records."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

import msgspec

from calamari_api.clusters import is_fsid
from calamari_api.resources.server import AgentProblem, AgentRow, HostRow, ServiceRow

from ..base.clock import iso
from ..persistence.servers import StoredServer
from .heartbeat import DEFAULT_PERIOD, ServiceKey
from .host_clock import HostClock
from .maps import MonStatus
from .releases import numbers

CLOCK_MEMORY = 180.0
"""Seconds: several heartbeats, even at one a minute."""


class StoredService(msgspec.Struct):
    fsid: str
    type: str
    id: str
    running: bool
    version: str | None = None


class StoredDetails(msgspec.Struct):
    """What `ServerRecord.details` holds."""

    minion_id: str | None = None
    agent_version: str | None = None
    period: float = DEFAULT_PERIOD
    late: bool = False
    manage: bool = False
    problems: list[AgentProblem] = []
    services: list[StoredService] = []
    addresses: list[str] = []


class Service(msgspec.Struct, gc=False):
    """A daemon on its server. `status` is a mon's raw mon_status, `mon_status` the same, typed."""

    running: bool
    version: str | None = None
    status: dict[str, Any] | None = None
    mon_status: MonStatus | None = None
    deployed_by: str | None = None
    """cephadm or rook. It is not stored."""


@dataclass
class ServerState:
    """One host. Managed: a minion on it reports. Unmanaged: known only from a map."""

    fqdn: str
    hostname: str
    managed: bool
    minion_id: str | None = None
    last_contact: datetime | None = None
    boot_time: datetime | None = None
    ceph_version: str | None = None
    agent_version: str | None = None
    period: float = DEFAULT_PERIOD
    problems: list[AgentProblem] = field(default_factory=list)
    services: dict[ServiceKey, Service] = field(default_factory=dict)
    late: bool = False
    manage: bool = False
    """It allows Calamari to deploy daemons."""
    addresses: list[str] = field(default_factory=list)
    """The IP addresses that its agent has reported last."""
    restored: bool = False
    """Loaded from the database, and has not reported since."""
    claims: frozenset[ServiceKey] = frozenset()
    """The daemons in its newest heartbeat, including those that another host has taken over."""
    seen_at: float = 0.0
    """Monotonic seconds of its newest heartbeat, or of our start."""
    sent_at: float = 0.0
    """The minion's own clock at its newest heartbeat."""
    clock: HostClock = field(default_factory=lambda: HostClock(CLOCK_MEMORY))

    @property
    def own_name(self) -> str:
        """Without the fsid that keeps its id apart from that of another cluster's host."""
        return self.hostname if is_fsid(self.fqdn.rpartition(".")[2]) else self.fqdn

    def _oldest_version(self) -> str | None:
        """Of a host without an agent, where only the daemons' metadata tells."""
        versions = {service.version for service in self.services.values() if service.version}
        return None if self.managed else min(versions, key=numbers, default=None)

    @property
    def agent_state(self) -> str:
        if not self.managed:
            return "unmanaged"
        if self.late:
            return "late"
        if self.restored:
            return "unknown"
        return "error" if self.problems else "ok"

    def reports_running(self, key: ServiceKey) -> bool:
        """Whether a live agent here reports this daemon as running."""
        return self.managed and not self.late and key in self.claims

    def is_elsewhere(self, fsid: str) -> bool:
        """Tell whether this host has only daemons of other clusters, as far as is known.

        Hosts of two clusters may have the same name. A host stays with its cluster while its agent
        is silent or its daemons are stopped, or the other cluster's users would get to see it.
        """
        fsids = {key.fsid for key in (*self.services, *self.claims)}
        return bool(fsids) and fsid not in fsids

    def has_services_of(self, fsid: str) -> bool:
        return any(key.fsid == fsid for key in self.services)

    def row(self) -> HostRow:
        return HostRow(
            fqdn=self.fqdn,
            hostname=self.hostname,
            managed=self.managed,
            last_contact=iso(self.last_contact),
            boot_time=iso(self.boot_time),
            ceph_version=self.ceph_version or self._oldest_version(),
            services=[
                ServiceRow(key.fsid, key.type, key.id, service.running)
                for key, service in sorted(self.services.items(), key=_natural_order)
            ],
            agent=AgentRow(
                state=self.agent_state,
                minion_id=self.minion_id,
                version=self.agent_version,
                period=self.period if self.managed else None,
                problems=self.problems,
                manage=self.manage,
            ),
            clock_ahead=None if self.clock.ahead is None else round(self.clock.ahead, 2),
        )

    def stored(self) -> StoredServer:
        """A copy for the database thread."""
        details = StoredDetails(
            minion_id=self.minion_id,
            agent_version=self.agent_version,
            period=self.period,
            late=self.late,
            manage=self.manage,
            problems=self.problems,
            services=[
                StoredService(*key, service.running, service.version)
                for key, service in self.services.items()
            ],
            addresses=self.addresses,
        )
        return StoredServer(
            fqdn=self.fqdn,
            hostname=self.hostname,
            managed=self.managed,
            last_contact=self.last_contact,
            boot_time=self.boot_time,
            ceph_version=self.ceph_version,
            details=msgspec.to_builtins(details),
        )

    @classmethod
    def of_stored(cls, stored: StoredServer) -> ServerState:
        """Raises msgspec.ValidationError if the details have another format."""
        details = msgspec.convert(stored.details, StoredDetails)
        services = {
            ServiceKey(service.fsid, service.type, service.id): Service(
                service.running, service.version
            )
            for service in details.services
        }
        return cls(
            fqdn=stored.fqdn,
            hostname=stored.hostname,
            managed=stored.managed,
            minion_id=details.minion_id,
            last_contact=stored.last_contact,
            boot_time=stored.boot_time,
            ceph_version=stored.ceph_version,
            agent_version=details.agent_version,
            period=details.period,
            problems=details.problems,
            services=services,
            late=details.late,
            manage=details.manage,
            addresses=details.addresses,
            claims=frozenset(key for key, service in services.items() if service.running)
            if stored.managed
            else frozenset(),
        )


def _natural_order(item: tuple[ServiceKey, Service]) -> tuple[str, str, int, str]:
    key = item[0]
    number = int(key.id) if key.id.isascii() and key.id.isdigit() else -1
    return key.fsid, key.type, number, key.id
