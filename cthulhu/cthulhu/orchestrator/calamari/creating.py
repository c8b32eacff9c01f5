"""Daemons that are made once, of services whose daemons do not come by themselves."""

from __future__ import annotations

from ...errors import Conflict
from ...persistence.orchestrator import DaemonAction
from ..actions import services
from ..interface import Completion, OrchestratorError
from ..scheduler import schedule
from ..specs import DriveGroupSpec, ServiceSpec
from .daemons import DaemonAdapter
from .osds import OsdAdapter


class CreatingAdapter(DaemonAdapter, OsdAdapter):
    def add_daemon(self, spec: ServiceSpec) -> Completion[list[str]]:
        """On each host of the placement that has none of the service, one after the other.

        Of a service that is managed, daemons come and go by its placement: refused.
        """
        if isinstance(spec, DriveGroupSpec):
            return self.create_osds(spec).then(lambda told: told.splitlines())

        return self._enqueue(f"Adding to {spec.service_name()}", lambda: self._missing(spec))

    def _missing(self, given: ServiceSpec) -> list[DaemonAction]:
        """A service that nobody has spoken of yet is written down, as unmanaged."""
        snapshot, spec = self._snapshot(), services.checked(given.to_json())
        name = spec.service_name()
        known = snapshot.wish(name)
        if known is not None and not known.spec.unmanaged:
            raise Conflict(
                f"{name} is managed: change its placement instead, or apply it with --unmanaged first"
            )
        services.check_hosts(snapshot, spec)
        places = schedule(snapshot, spec)
        there = {host.name for host, _ in snapshot.daemons(name)}
        hosts = [place.host.name for place in places.chosen if place.host.name not in there]
        if not hosts:
            raise OrchestratorError(places.why or f"Each of these hosts has a daemon of {name}")
        if known is None:
            unmanaged = services.checked({**spec.to_json(), "unmanaged": True})
            services.apply(self._engine, self.fsid, unmanaged, self.caller)
        return [
            DaemonAction(verb="create", service=name, host=host, spec=spec.to_json())
            for host in hosts
        ]
