"""UnderCephadm: a reservation puts its host into cephadm's own maintenance."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace

from calamari_agent.protocol.orchestrator import RUN
from calamari_api.risks import NOTHING_ACCEPTED, Override

from ..base.host_names import is_same_host
from ..errors import CommandRefused, NoReply
from ..foreign_orchestrator import state
from ..foreign_orchestrator.cluster import ForeignCluster
from ..foreign_orchestrator.host_steps import EnterMaintenance
from ..foreign_orchestrator.hosts import ForeignHosts
from ..foreign_orchestrator.steps import KIND
from ..foreign_orchestrator.stored_steps import step_of
from ..orchestrator.refusal import Objection
from ..requests.caller import Caller
from ..requests.user_request import UserRequest
from ..work.claims import Claims

CONNECT_WAIT_SECONDS = 5.0
"""A pass waits no longer for cephadm to connect. A later reply serves the next pass."""


@dataclass(frozen=True)
class UnderCephadm:
    """Its methods raise CalamariError."""

    cluster: ForeignCluster

    @contextmanager
    def checking(self, host: str, is_alone: bool) -> Iterator[list[Objection]]:
        with self.cluster.changing() as check:
            name = _name_in(check.state, host)
            names = [daemon.name for daemon in check.state.on(name)]
            step = EnterMaintenance(host=name, interrupts=names)
            self.cluster.require(check, step)
            claims = Claims() if is_alone else check.claims
            check = replace(check, claims=claims, remapped=frozenset())
            yield self.cluster.objections(check, step)

    def request_on(self, host: str) -> UserRequest | None:
        """Return the request that is about this host, until its end is committed. Before that,
        its row does not show the outcome."""
        for request in self.cluster.engine.requests.under_way(self.cluster.fsid):
            is_about_a_host = request.plan.kind == KIND and request.plan.about[0] == "host"
            if is_about_a_host and is_same_host(step_of(request.plan).host, host):
                return request
        return None

    def host(self, name: str) -> state.Host:
        listed = state.read(self.cluster.monitor.view)
        listed.require("hosts")
        return listed.host(_name_in(listed, name))

    def can_reach(self, host: state.Host) -> bool:
        """Make cephadm connect to the host, and return whether it could. By itself, it never
        connects to a host in maintenance."""
        command = {"prefix": "cephadm check-host", "host": host.name}
        try:
            # It also fails for other reasons. Only a failed connection makes the host offline
            with suppress(CommandRefused):
                self.cluster.monitor.view.ask([(RUN, {"command": command})], CONNECT_WAIT_SECONDS)
        except NoReply:
            return False
        return not self.host(host.name).offline

    def send(
        self, command: str, host: state.Host, user: str, override: Override = NOTHING_ACCEPTED
    ) -> str:
        """Submit `enter_maintenance` or `exit_maintenance`, as `ForeignHosts.submit`."""
        return ForeignHosts(self.cluster).submit(host.name, command, override, Caller(user=user))


def _name_in(listed: state.State, host: str) -> str:
    return next((name for name in listed.host_by_name if is_same_host(name, host)), host)
