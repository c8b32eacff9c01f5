"""Where clients reach the daemons that Calamari has deployed."""

from __future__ import annotations

from ..cluster.view import Endpoint
from .snapshot import ClusterSnapshot


def endpoints_of(snapshot: ClusterSnapshot, daemon_type: str) -> list[Endpoint]:
    return [
        Endpoint(
            service=daemon.service,
            host=host.name,
            address=daemon.address or host.desired.addr or host.report.address or host.desired.fqdn,
            port=next(iter(daemon.ports), None),
            state=host.state_of(daemon),
        )
        for host, daemon in snapshot.all_daemons()
        if daemon.type == daemon_type and daemon.service and host.report
    ]
