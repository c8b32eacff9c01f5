"""CalamariOrchestrator: the interface of Ceph's orchestrators, answered by our own engine."""

from __future__ import annotations

from typing import Any

from .. import host_runner
from .creating import CreatingAdapter
from .services import ServiceAdapter
from .upgrades import UpgradeAdapter

__all__ = ["CalamariOrchestrator"]


class CalamariOrchestrator(ServiceAdapter, CreatingAdapter, UpgradeAdapter):
    """One cluster's."""

    def available(self) -> tuple[bool, str, dict[str, Any]]:
        """Out of what is known: asks nobody."""
        why = self._engine.hosts.gateway.error
        if why is not None:
            return False, f"Calamari does not reach its hosts: {why}", {}
        snapshot = self._seen()
        online = sum(host.online for host in snapshot.hosts.values())
        if not online or not snapshot.current:
            return (
                False,
                "Calamari hears nothing from the monitors' hosts: is salt-master at work?",
                {},
            )
        return True, "", {"workers": online, "paused": snapshot.cluster.paused}

    def pause(self) -> None:
        self._set_paused(True)

    def resume(self) -> None:
        self._set_paused(False)

    def _set_paused(self, paused: bool) -> None:
        cluster = self._snapshot().cluster
        cluster.paused = paused
        self._engine.save_cluster(cluster)

    def cancel_completions(self) -> None:
        """What has been done by then stays."""
        cluster = self._snapshot().cluster
        cluster.daemon_actions = []
        self._engine.save_cluster(cluster)
        for request in self._engine.requests.under_way(self.fsid):
            if request.plan.kind == host_runner.KIND or request.plan.note.get("step"):
                self._engine.requests.cancel(request.id, self.fsid)
