"""MetricSenders: tells carbon the addresses of the hosts whose minion keys are accepted."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..base.hooks import Hooks
from ..cluster.servers import ServerMonitor
from ..config import Config
from ..events.keys import KeyWatch
from ..metrics.senders import write_senders


class MetricSenders:
    """`own_servers` returns the addresses of Calamari's servers, which send to each other."""

    def __init__(
        self,
        config: Config,
        servers: ServerMonitor,
        keys: KeyWatch,
        own_servers: Callable[[], list[str]],
    ) -> None:
        self._config, self._servers, self._keys = config, servers, keys
        self._own_servers = own_servers
        self._written: set[str] | None = None

    def register(self, hooks: Hooks) -> None:
        hooks.on_tick.append(self._update)
        hooks.subscribe("ceph/server", self._on_heartbeat)

    def _on_heartbeat(self, minion_id: str, _: dict[str, Any]) -> None:
        """Admit a new host at once, because its agent soon checks that it reaches carbon."""
        server = self._servers.of_minion(minion_id)
        if server and self._written is not None and not self._written.issuperset(server.addresses):
            self._update()

    def _update(self) -> None:
        accepted = self._keys.accepted()
        if accepted is None:  # the last list holds until Salt has answered
            return
        hosts = (it for it in self._servers.servers() if it.minion_id in accepted)
        addresses = {*self._own_servers(), *(it for host in hosts for it in host.addresses)}
        if addresses != self._written and write_senders(self._config, addresses):
            self._written = addresses
