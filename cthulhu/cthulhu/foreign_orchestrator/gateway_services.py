"""The admission check for the gateways that Calamari's own orchestrator does not deploy.

The clients of one NVMe-oF group, SMB cluster or ingress cannot use another one, so each service is
counted separately. A host serves only while all of the service's daemons run there, because an
ingress needs its haproxy beside its keepalived.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from calamari_api.risks import NO_GATEWAY

from ..orchestrator.refusal import Objection
from .state import Daemon, State, named

DAEMON_TYPES = ("nvmeof", "smb", "haproxy", "keepalived")


@dataclass(frozen=True)
class GatewayServices:
    state: State
    interrupted: Collection[str]
    """The daemons that requests interrupt."""
    reserved: Mapping[str, str]
    """The daemons on reserved hosts, each with its host."""

    def objections(self, groups: Sequence[Sequence[str]]) -> Iterator[Objection]:
        """Yield an objection for each service that would be unserved while one group is stopped."""
        for group in groups:
            for service, stopping in self._gateways_by_service(group).items():
                if objection := self._objection(service, stopping):
                    yield objection

    def _gateways_by_service(self, names: Sequence[str]) -> dict[str, list[Daemon]]:
        """Group those of these daemons that are gateways and may be running."""
        gateways: dict[str, list[Daemon]] = {}
        for name in sorted(names):
            daemon = self.state.daemon_by_name.get(name)
            if daemon is None or daemon.type not in DAEMON_TYPES:
                continue
            if self.state.state_of(daemon) in ("running", "unknown"):
                gateways.setdefault(daemon.service or daemon.type, []).append(daemon)
        return gateways

    def _objection(self, service: str, stopping: list[Daemon]) -> Objection | None:
        stopping_hosts = {daemon.host for daemon in stopping}
        peers = [peer for peer in self.state.of(service) if peer.host not in stopping_hosts]
        absent = [peer for peer in peers if self._why_absent(peer)]
        serving_hosts = {peer.host for peer in peers} - {peer.host for peer in absent}
        if serving_hosts:
            return None
        names = [daemon.name for daemon in stopping]
        reasons = [f"{peer.name} ({self._why_absent(peer)})" for peer in absent]
        return Objection(
            NO_GATEWAY,
            f"Without {named(names)} no daemon would serve {service}",
            about=[daemon.name for daemon in (*stopping, *absent)],
            waiting_for=named(reasons),
            unavoidable=not absent,
        )

    def _why_absent(self, daemon: Daemon) -> str:
        """Return why the daemon cannot be counted on, or an empty string."""
        host = self.state.host_by_name.get(daemon.host)
        if host and host.why_unavailable:
            return host.why_unavailable
        if daemon.name in self.reserved:
            return f"{self.reserved[daemon.name]} is reserved"
        daemon_state = self.state.state_of(daemon)
        if daemon_state != "running":
            return "failed" if daemon_state == "error" else daemon_state
        if daemon.name in self.interrupted:
            return "being stopped or restarted"
        return ""
