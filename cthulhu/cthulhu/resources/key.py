"""Salt's minion keys, and whether their agents report."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import Any

from calamari_api.resources.key import KeyAgentRow, KeyRow
from calamari_api.resources.server import AgentProblem, Doctor
from cthulhu.cluster.servers import ServerMonitor
from cthulhu.errors import Conflict, GatewayError, Invalid, NotFound
from cthulhu.events.eventer import Severity
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.resources.shared.doctor import examine_key

STATUSES = ("accepted", "rejected")
"""What a pending key (`pre`) can become."""

_VERBS = {"accepted": "accept", "rejected": "reject"}
"""The options of `salt-key`."""

_NEVER_REPORTED = AgentProblem(
    "never_reported",
    "The minion key of this host is accepted, but its agent has not reported yet",
    "Check that salt-minion runs there and can reach this server; then run"
    " `salt-call ceph.diagnose` on the host",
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
    name = "key"

    def id_of(self, row: KeyRow) -> tuple[str, str]:
        """One minion can have an accepted and a denied key."""
        return row.id, row.status

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[KeyRow]:
        agents = _agents(manager.servers)
        keys = manager.gateway.keys()
        rows = [_row(key, agents) for key in keys]
        return sorted(rows, key=lambda row: (row.id, row.status))

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> KeyRow:
        """Raises NotFound. A minion with an accepted and a denied key is shown as accepted."""
        keys = manager.gateway.keys(identifier)
        if not keys:
            raise NotFound.of(self.name, identifier)
        return _row(keys[0], _agents(manager.servers))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        """Accept or reject a pending key. Raises Conflict if a given `fingerprint` differs."""
        status, fingerprint = _requested(attributes)
        known = self.get(manager, fsid, identifier)
        _check_change(known, status, fingerprint)
        try:
            manager.gateway.key_set(identifier, status, fingerprint)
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
                _check_change(key, *_requested(attributes))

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
        attributes: dict[str, Any],
    ) -> Sequence[str]:
        verb = "delete" if method == "DELETE" else _VERBS[_requested(attributes)[0]]
        return [shlex.join(["salt-key", f"--{verb}={rest[0]}"])]

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        try:
            manager.gateway.key_delete(identifier)
        except GatewayError as error:
            raise _translated(error, identifier, "") from error
        manager.eventer.emit(Severity.INFO, f"Key of minion {identifier} deleted")
        return Result(204)


def _agents(servers: ServerMonitor) -> dict[str, KeyAgentRow]:
    """Minion id to its agent, for those that have reported."""
    return {
        server.minion_id: KeyAgentRow(server.agent_state, server.fqdn, server.problems)
        for server in servers.servers()
        if server.minion_id is not None
    }


def _row(key: dict[str, Any], agents: dict[str, KeyAgentRow]) -> KeyRow:
    identifier, status = str(key["id"]), str(key["status"])
    if status == "accepted":
        agent = agents.get(identifier) or KeyAgentRow("silent", None, [_NEVER_REPORTED])
    else:
        problem = _NOT_ACCEPTED.get(status)
        agent = KeyAgentRow("not_accepted", None, [problem] if problem else [])
    return KeyRow(identifier, status, key.get("fingerprint"), agent)


def _check_change(row: KeyRow, status: str, fingerprint: str | None) -> None:
    if row.status != "pre":
        raise Invalid(f"Transition {row.status}->{status} is invalid", field="status")
    if fingerprint is not None and fingerprint != row.fingerprint:
        raise Conflict(f"The key of {row.id} has another fingerprint", field="fingerprint")


def _requested(attributes: dict[str, Any]) -> tuple[str, str | None]:
    errors: dict[str, list[str]] = {
        name: ["Not allowed during PATCH"] for name in sorted(attributes.keys() - _ATTRIBUTES)
    }
    status, fingerprint = attributes.get("status"), attributes.get("fingerprint")
    if status not in STATUSES:
        errors["status"] = [f"status must be one of {', '.join(STATUSES)}"]
    if fingerprint is not None and not isinstance(fingerprint, str):
        errors["fingerprint"] = ["fingerprint must be a string"]
    if errors:
        raise Invalid.fields(errors)
    return str(status), fingerprint


_ATTRIBUTES = {"id", "status", "fingerprint"}
"""`id` is there in the items of a bulk PATCH."""


def _translated(error: GatewayError, identifier: str, transition: str) -> Exception:
    if error.gateway_code == "not_found":
        return NotFound.of("key", identifier)
    if error.gateway_code == "fingerprint_mismatch":
        return Conflict(error.detail, field="fingerprint")
    if error.gateway_code == "invalid_transition":
        return Invalid(f"Transition {transition} is invalid", field="status")
    return error


RESOURCE = KeyResource()
