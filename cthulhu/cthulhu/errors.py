"""Typed errors. Each carries a stable code and the HTTP status with which it crosses the RPC."""

from __future__ import annotations

import errno
from collections.abc import Sequence
from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.risks import Risk

from .wire import Problem


class CalamariError(Exception):
    """Base of every error that a caller of the RPC can see."""

    status = 500
    code = "internal"
    title = "Internal error"

    def __init__(
        self,
        detail: str,
        *,
        field: str | None = None,
        errors: dict[str, list[str]] | None = None,
        risks: Sequence[Risk] = (),
    ) -> None:
        super().__init__(detail)
        self.detail = detail
        self.field = field
        self.errors = errors
        self.risks = list(risks)

    def problem(self) -> Problem:
        errors = self.errors
        if errors is None and self.field is not None:
            errors = {self.field: [self.detail]}
        return Problem(
            status=self.status,
            code=self.code,
            title=self.title,
            detail=self.detail,
            field=self.field,
            errors=errors,
            risks=self.risks or UNSET,
        )


class NotFound(CalamariError):
    """No such object. The message keeps the original Calamari's wording."""

    status, code, title = 404, "not_found", "Not found"

    @classmethod
    def of(cls, kind: str, identifier: object) -> NotFound:
        return cls(f"Object of type {kind} with id {identifier} not found")


class Invalid(CalamariError):
    """Invalid input; `errors` names the fields."""

    status, code, title = 400, "invalid", "Invalid input"

    @classmethod
    def fields(cls, errors: dict[str, list[str]]) -> Invalid:
        name, messages = next(iter(errors.items()))
        return cls(messages[0], field=name, errors=errors)


class Conflict(CalamariError):
    """The input conflicts with the current state."""

    status, code, title = 409, "conflict", "Conflict"


class AmbiguousName(Conflict):
    """Several clusters have this name. `errors` has their fsids as `candidates`."""

    status, code, title = 409, "ambiguous_name", "Ambiguous name"


class InUse(Conflict):
    """Clients use the object."""

    code, title = "in_use", "In use"


class MissingCap(CalamariError):
    """`errors` can have the `cap` that the agent lacks, and the `command` that adds it."""

    status, code, title = 409, "missing_cap", "The agent lacks a cap"


class NeedsAgent(CalamariError):
    """The host has no agent. One that has an agent which is silent gives NoReply."""

    status, code, title = 409, "needs_agent", "The host has no agent"

    @classmethod
    def of(cls, what: str, host: str | None) -> NeedsAgent:
        """`what` is like "Reading log files"."""
        where = host or "the daemon's host"
        return cls(
            f"{what} needs an agent on {where}. To add one, run this server's bootstrap script"
            " there, and accept the host's minion key"
        )


class CommandNotValid(CalamariError):
    """The command cannot be applied to the object in its present state."""

    status, code, title = 403, "command_not_valid", "Command not valid"


class ClusterLimited(CalamariError):
    """The caller is limited to some clusters, and the call may concern others."""

    status, code, title = 403, "cluster_limited", "Forbidden"

    @classmethod
    def of(cls, what: str) -> ClusterLimited:
        return cls(f"{what} needs access to all clusters, and you are limited to some")


class MethodNotAllowed(CalamariError):
    status, code, title = 405, "method_not_allowed", "Method not allowed"


class PreconditionFailed(CalamariError):
    """The object is not as the caller's `If-Match` says."""

    status, code, title = 412, "precondition_failed", "Precondition failed"


class StateUnknown(CalamariError):
    """Only an earlier state of the object is known, which `If-Match` must not be compared with."""

    status, code, title = 503, "state_unknown", "State unknown"

    @classmethod
    def of(cls, what: str, why: str = "") -> StateUnknown:
        cause = f": {why}" if why else ""
        return cls(f"Nothing was changed, because {what} cannot be read now for If-Match{cause}")


class TooLarge(CalamariError):
    status, code, title = 413, "too_large", "Body too large"


class ClusterUnavailable(CalamariError):
    """No mon host is in contact."""

    status, code, title = 503, "cluster_unavailable", "Cluster unavailable"


class NotReady(CalamariError):
    """This map of the cluster has not been received yet."""

    status, code, title = 503, "not_ready", "Not ready"


class NoReply(CalamariError):
    """A minion did not respond in time."""

    status, code, title = 503, "no_reply", "No reply"


class AgentFailed(CalamariError):
    """A function of the agent failed."""

    status, code, title = 503, "agent_failed", "The agent failed"


class NotDelivered(CalamariError):
    """A mail server or webhook was unreachable or rejected the message."""

    status, code, title = 502, "not_delivered", "Not delivered"


_STATUS_OF_ERRNO = {
    errno.ENOENT: 404,
    errno.EINVAL: 400,
    errno.ERANGE: 400,
    errno.E2BIG: 400,
    errno.EOPNOTSUPP: 400,
    errno.EEXIST: 409,
    errno.EBUSY: 409,
    errno.ENOTEMPTY: 409,
    errno.EPERM: 403,
    errno.EACCES: 403,
}


class CommandRefused(CalamariError):
    """Ceph rejected a command, with this `errno` and message.

    `results` are those of the preceding commands, `output` is what the failed one printed.
    """

    code, title = "command_refused", "Ceph refused the command"

    def __init__(
        self,
        error_code: int,
        message: str,
        *,
        field: str | None = None,
        results: Sequence[Any] = (),
        output: Any = None,
    ) -> None:
        super().__init__(message, field=field)
        self.errno = error_code
        self.results = results
        self.output = output
        self.status = _STATUS_OF_ERRNO.get(error_code, 503)


class DatabaseUnavailable(CalamariError):
    """The database cannot be read or written now."""

    status, code, title = 503, "database_unavailable", "Database unavailable"


class GatewayUnavailable(CalamariError):
    """salt-gateway, or salt-master behind it, is unreachable."""

    status, code, title = 503, "gateway_unavailable", "Salt gateway unavailable"


class GatewayError(CalamariError):
    """salt-gateway returned an error, with the code `gateway_code`."""

    status, code, title = 503, "gateway_error", "Salt gateway refused"

    def __init__(self, gateway_code: str, message: str) -> None:
        super().__init__(message)
        self.gateway_code = gateway_code


def listed(names: Sequence[str], most: int) -> str:
    """For a message: `a, b and 3 more`."""
    more = f" and {len(names) - most} more" if len(names) > most else ""
    return ", ".join(names[:most]) + more


def split_fix(message: str) -> tuple[str, str]:
    """Split a message of the agent at ` (fix: `. The second part is empty if it has no fix."""
    problem, _, fix = message.partition(" (fix: ")
    return problem, fix
