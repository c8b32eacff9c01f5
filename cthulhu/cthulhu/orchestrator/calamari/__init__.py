"""CalamariOrchestrator: the interface of Ceph's orchestrators, answered by our own engine."""

from __future__ import annotations

from typing import Any

from ...requests import host_runner
from .creating import CreatingAnswers
from .services import ServiceAnswers
from .upgrades import UpgradeAnswers

__all__ = ["CalamariOrchestrator"]


class CalamariOrchestrator(ServiceAnswers, CreatingAnswers, UpgradeAnswers):
    """One cluster's."""

    def available(self) -> tuple[bool, str, dict[str, Any]]:
        """Out of what is known: asks nobody."""
        why = self.manager.gateway.error
        if why is not None:
            return False, f"Calamari does not reach its hosts: {why}", {}
        world = self._seen()
        online = sum(host.online for host in world.hosts.values())
        if not online or not world.current:
            return (
                False,
                "Calamari hears nothing from the monitors' hosts: is salt-master at work?",
                {},
            )
        return True, "", {"workers": online, "paused": world.cluster.paused}

    def pause(self) -> None:
        self._set_paused(True)

    def resume(self) -> None:
        self._set_paused(False)

    def _set_paused(self, paused: bool) -> None:
        cluster = self._world().cluster
        cluster.paused = paused
        self.manager.orchestrator.save_cluster(cluster)

    def cancel_completions(self) -> None:
        """What has been done by then stays."""
        cluster = self._world().cluster
        cluster.errands = []
        self.manager.orchestrator.save_cluster(cluster)
        for request in self.manager.requests.under_way(self.fsid):
            if request.plan.kind == host_runner.KIND or request.plan.note.get("step"):
                self.manager.requests.cancel(request.id, self.fsid)
