"""Clusters that the server reaches itself, with the monitors' addresses and a cephx key."""

from __future__ import annotations

from typing import Any

from calamari_agent.protocol.conf_files import AES, key_type
from calamari_api.resources.connection import ConnectionCreate, ConnectionRow, ConnectionUpdate
from calamari_api.resources.work import Kind
from calamari_api.verdict import Verdict
from cthulhu.base.clock import iso
from cthulhu.cluster.health_verdict import health_verdict
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.errors import Conflict, listed
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions.clusters import forget
from cthulhu.persistence.connections import Connection
from cthulhu.persistence.encryption import keyed_digest
from cthulhu.resource import Caller, Query, Result, ServiceResource

FORGOTTEN = "The cluster has been forgotten, and has not reported since"


class ConnectionResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[ConnectionRow]:
        return [_row(manager, each) for each in manager.connections.all()]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> ConnectionRow:
        return _row(manager, manager.connections.get(identifier))

    def unshown(self, manager: Manager, identifier: str) -> Any:
        return keyed_digest(manager.connections.get(identifier).key)

    def create(
        self, manager: Manager, fsid: str | None, given: ConnectionCreate, caller: Caller
    ) -> Result:
        return Result(201, _row(manager, manager.connections.create(given)))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        given: ConnectionUpdate,
        caller: Caller,
    ) -> Result:
        return Result(200, _row(manager, manager.connections.update(identifier, given)))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        """The cluster stays if an agent on one of its hosts has reported."""
        cluster = manager.cluster_table.find(identifier)
        has_agents = any(each.managed for each in manager.servers.servers(identifier))
        # Work cannot end without contact, and a lost cluster must remain removable
        if cluster and not has_agents and not cluster.stale:
            _require_no_work(manager, cluster)
        manager.connections.delete(identifier)
        if manager.cluster_table.find(identifier) and not has_agents:
            forget(manager.orchestrator, identifier)
        return Result(204)

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: None,
        caller: Caller,
    ) -> Result:
        if command != "check":
            return super().apply(manager, fsid, identifier, command, arguments, caller)
        return Result(200, _row(manager, manager.connections.check(identifier)))


def _require_no_work(manager: Manager, cluster: ClusterMonitor) -> None:
    names = [
        work.name
        for work in manager.work.of(cluster.fsid)
        # With a read-only key, a flag would not be unset anyway
        if work.needs_ending and not (cluster.read_only and work.kind is Kind.SETTING)
    ]
    if names:
        raise Conflict(
            f"This work has not ended: {listed(names, 5)}. Its settings could not be restored "
            "without the connection, so wait for it or end it"
        )


def _row(manager: Manager, connection: Connection) -> ConnectionRow:
    found = connection.findings
    condition = manager.connections.condition(connection)
    cluster = manager.cluster_table.find(connection.fsid)
    kind = key_type(connection.key) if connection.is_readable else None
    return ConnectionRow(
        id=connection.fsid,
        name=connection.name,
        mon_host=connection.mon_host,
        monitors=found.monitors,
        user=connection.user,
        key_type=None if kind is None else "aes" if kind == AES else "aes256k",
        state=condition.state,
        verdict=condition.verdict,
        health_verdict=health_verdict(cluster.view) if cluster else Verdict.unknown(FORGOTTEN),
        profile=found.profile,
        caps=found.caps,
        more_caps=found.more_caps,
        problems=condition.problems,
        checked_at=iso(connection.checked_at),
    )


RESOURCE = ConnectionResource()
