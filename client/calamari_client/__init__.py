"""The Python client of Calamari's REST API (docs/client.md)."""

from .client import Client, Result
from .errors import (
    ApiError,
    BadSettings,
    ClientError,
    Conflict,
    Invalid,
    NotAuthenticated,
    NotFound,
    OutcomeUnknown,
    PermissionDenied,
    PreconditionFailed,
    RequestFailed,
    Unavailable,
    Unreachable,
)
from .version import __version__

__all__ = [
    "ApiError",
    "BadSettings",
    "Client",
    "ClientError",
    "Conflict",
    "Invalid",
    "NotAuthenticated",
    "NotFound",
    "OutcomeUnknown",
    "PermissionDenied",
    "PreconditionFailed",
    "RequestFailed",
    "Result",
    "Unavailable",
    "Unreachable",
    "__version__",
]
