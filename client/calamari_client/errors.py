"""Typed errors. `code` is stable and meant for programs, `detail` is for people."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any


class ClientError(Exception):
    """The base of all. `field` names the input that is wrong."""

    code = "error"

    def __init__(
        self,
        detail: str = "",
        *,
        code: str | None = None,
        field: str | None = None,
        request_id: str | None = None,
    ) -> None:
        super().__init__(detail)
        self.detail, self.field, self.request_id = detail, field, request_id
        self.code = code or self.code
        self.results: list[Any] = []
        """Of a call or command on several objects: those that were changed all the same."""
        self.notes: list[str] = []
        """Lines that the command line prints after the error."""

    def __str__(self) -> str:
        return self.detail


class CommandError(ClientError):
    """The command cannot be carried out; the message says why."""

    code = "command_failed"


class BadSettings(ClientError):
    """The URL, token or CA file is missing, unusable or unsafe."""

    code = "bad_settings"


class Unreachable(ClientError):
    """Calamari does not answer. This call has changed nothing."""

    code = "unreachable"


class OutcomeUnknown(ClientError):
    """The change may have been made, or may still be. This is not a failure."""

    code = "outcome_unknown"
    idempotency_key: str | None = None
    """If set, repeating the call with it is safe."""


class RequestFailed(ClientError):
    """The request was accepted, and then failed or was cancelled."""

    code = "request_failed"


class ApiError(ClientError):
    """The server has refused the call. `errors` has the messages of each field."""

    status = 500
    errors: Mapping[str, list[str]] = {}
    risks: Sequence[Mapping[str, Any]] = ()
    """What `accept_risks` would have to accept: each has `code`, `detail` and `accept`."""


class Invalid(ApiError):
    """400."""


class NotAuthenticated(ApiError):
    """The token or password is wrong, expired or revoked."""


class PermissionDenied(ApiError):
    """The role or token does not allow it."""


class NotFound(ApiError):
    """404."""


class Conflict(ApiError):
    """409: the present state does not allow it."""


class PreconditionFailed(Conflict):
    """412: the object has changed since the ETag in `if_match` was read."""


class Unavailable(ApiError):
    """503: the cluster, or a part of Calamari, does not answer."""


_KINDS: dict[str | int, type[ApiError]] = {
    "not_authenticated": NotAuthenticated,
    "authentication_failed": NotAuthenticated,
    "permission_denied": PermissionDenied,
    "command_not_valid": Conflict,
    "invalid": Invalid,
    400: Invalid,
    403: PermissionDenied,
    404: NotFound,
    409: Conflict,
    412: PreconditionFailed,
    503: Unavailable,
}


def error_of(status: int, problem: Mapping[str, Any]) -> ApiError:
    """From a problem of the API or the RPC."""
    code = str(problem["code"])
    kind = _KINDS.get(code) or _KINDS.get(status, ApiError)
    error = kind(str(problem.get("detail", code)), code=code, field=problem.get("field"))
    error.status, error.errors = status, problem.get("errors") or {}
    error.risks = problem.get("risks") or ()
    return error
