"""Salt's minion keys, and whether their agents report."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import Any

from calamari_agent.protocol.connections import is_servers_minion
from calamari_api.resources.key import KeyAgentRow, KeyRow, KeyUpdate
from calamari_api.resources.server import AgentProblem, Doctor
from cthulhu.errors import Conflict, GatewayError, Invalid, NotFound
from cthulhu.events.eventer import Severity
from cthulhu.manager import Manager
from cthulhu.requests.factory import input_of
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.resources.shared.doctor import examine_key

_NEVER_REPORTED = AgentProblem(
    "never_reported",
    "The minion key of this host is accepted, but its agent has not reported yet",
    "Check that salt-minion runs there and can reach this server; then run"
    " `salt-call ceph.diagnose` on the host",
)
_OF_ANOTHER_SERVER = AgentProblem(
    "other_server",
    "This is the minion that the standby, or a former Calamari server, uses for connections",
    "It is safe to delete the key: a server accepts the key of its own minion again",
)
_NOT_ACCEPTED = {
    "pre": AgentProblem(
        "key_not_accepted",
        "The minion key of this host has not been accepted yet",
        "Compare the fingerprint with `salt-call --local key.finger` on the host, then accept it",
    ),
    "rejected": AgentProblem(
        "key_rejected",
        "The minion key of this host was rejected",
        "Delete the key, so that the minion can submit it again",
    ),
    "denied": AgentProblem(
        "key_denied",
        "The host presented a minion key that differs from the accepted one with its id",
        "If the host was reinstalled, delete the key here; otherwise find out who uses its id",
    ),
}


class KeyResource(ServiceResource):
    def id_of(self, row: KeyRow) -> tuple[str, str]:
        """One minion can have an accepted and a denied key."""
        return row.id, row.status

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[KeyRow]:
        agents = _agents(manager)
        keys = manager.gateway.keys()
        return sorted((_row(key, agents) for key in keys), key=self.id_of)

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> KeyRow:
        """Raises NotFound. A minion with an accepted and a denied key is shown as accepted."""
        keys = manager.gateway.keys(identifier)
        if not keys:
            raise NotFound.of(self.name, identifier)
        return _row(keys[0], _agents(manager))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: KeyUpdate,
        caller: Caller,
    ) -> Result:
        """Accept or reject a pending key. Raises Conflict if a given `fingerprint` differs."""
        known, status = self.get(manager, fsid, identifier), attributes.status
        _check_change(known, attributes)
        try:
            manager.gateway.key_set(identifier, status, attributes.fingerprint)
        except GatewayError as error:
            raise _translated(error, identifier, f"{known.status}->{status}") from error
        manager.eventer.emit(Severity.INFO, f"Key of minion {identifier} {status}")
        return Result(204)

    def before_bulk(
        self, manager: Manager, fsid: str | None, verb: str, objects: Sequence[dict[str, Any]]
    ) -> None:
        """The original's bulk forms are all or nothing: one wrong key, and none is touched."""
        known: dict[str, KeyRow] = {}
        for row in self.list(manager, fsid, {}):
            known.setdefault(row.id, row)
        for each in objects:
            key = known.get(str(each["id"]))
            if key is None:
                raise NotFound.of(self.name, each["id"])
            if verb == "PATCH":
                attributes = {name: value for name, value in each.items() if name != "id"}
                _check_change(key, input_of(self.name, verb, "", attributes))

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> Doctor:
        """`doctor`: step-by-step diagnosis of why its agent does not report."""
        if name == "doctor":
            return examine_key(manager, identifier)
        raise NotFound.of(self.name, f"{identifier}/{name}")

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        attributes: object,
    ) -> Sequence[str]:
        update = attributes if isinstance(attributes, KeyUpdate) else None
        if not rest or (update is None and method != "DELETE"):
            return super().commands_for(manager, fsid, method, rest, attributes)
        verb = update.status.removesuffix("ed") if update else "delete"
        return [shlex.join(["salt-key", f"--{verb}={rest[0]}"])]

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        try:
            manager.gateway.key_delete(identifier)
        except GatewayError as error:
            raise _translated(error, identifier, "") from error
        manager.eventer.emit(Severity.INFO, f"Key of minion {identifier} deleted")
        return Result(204)


def _agents(manager: Manager) -> dict[str, KeyAgentRow]:
    """Minion id to its agent, for those that have reported, and for the server's own minion."""
    return {manager.connections.minion.id: KeyAgentRow("ok", None, [])} | {
        server.minion_id: KeyAgentRow(server.agent_state, server.fqdn, server.problems)
        for server in manager.servers.servers()
        if server.minion_id is not None
    }


def _row(key: dict[str, Any], agents: dict[str, KeyAgentRow]) -> KeyRow:
    identifier, status = str(key["id"]), str(key["status"])
    if status == "accepted":
        why = _OF_ANOTHER_SERVER if is_servers_minion(identifier) else _NEVER_REPORTED
        agent = agents.get(identifier) or KeyAgentRow("silent", None, [why])
    else:
        problem = _NOT_ACCEPTED.get(status)
        agent = KeyAgentRow("not_accepted", None, [problem] if problem else [])
    return KeyRow(identifier, status, key.get("fingerprint"), agent)


def _check_change(row: KeyRow, change: KeyUpdate) -> None:
    if row.status != "pre":
        raise Invalid(f"Transition {row.status}->{change.status} is invalid", field="status")
    if change.fingerprint not in (None, row.fingerprint):
        raise Conflict(f"The key of {row.id} has another fingerprint", field="fingerprint")


def _translated(error: GatewayError, identifier: str, transition: str) -> Exception:
    if error.gateway_code == "not_found":
        return NotFound.of("key", identifier)
    if error.gateway_code == "fingerprint_mismatch":
        return Conflict(error.detail, field="fingerprint")
    if error.gateway_code == "invalid_transition":
        return Invalid(f"Transition {transition} is invalid", field="status")
    return error


RESOURCE = KeyResource()
