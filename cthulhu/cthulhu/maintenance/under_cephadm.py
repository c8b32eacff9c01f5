"""UnderCephadm: a reservation puts its host into cephadm's own maintenance."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace

from calamari_api.resources.daemon import Interruption
from calamari_api.risks import NOTHING_ACCEPTED, Override

from ..base.host_names import is_same_host
from ..foreign_orchestrator import state
from ..foreign_orchestrator.cluster import ForeignCluster
from ..foreign_orchestrator.host_steps import EnterMaintenance
from ..foreign_orchestrator.hosts import ForeignHosts
from ..orchestrator.refusal import Objection
from ..requests.caller import Caller
from ..requests.user_request import UserRequest
from ..work.claims import Claims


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
        """Return the unfinished request that is about this host."""
        for request, step in self.cluster.steps():
            if request.plan.about[0] == "host" and is_same_host(step.host, host):
                return request
        return None

    def host(self, name: str) -> state.Host:
        listed = state.read(self.cluster.monitor.view)
        listed.require("hosts")
        return listed.host(_name_in(listed, name))

    def send(
        self, command: str, host: state.Host, user: str, override: Override = NOTHING_ACCEPTED
    ) -> None:
        """Submit `enter_maintenance` or `exit_maintenance`."""
        given = Interruption(accept_risks=list(override.accepted))
        ForeignHosts(self.cluster).apply(host.name, command, given, Caller(user=user))


def _name_in(listed: state.State, host: str) -> str:
    return next((name for name in listed.host_by_name if is_same_host(name, host)), host)
