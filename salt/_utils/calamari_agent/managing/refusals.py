"""Errors of management functions: each has a code, a message and a fix."""

from __future__ import annotations

import errno

from ..problems import AgentError, problem


def refusal(code: str, message: str, fix: str, number: int = errno.EINVAL) -> AgentError:
    """The error to raise; `number` is the errno that callers see as `error_code`."""
    return AgentError(problem(code, message, fix), number)


def invalid(field: str, message: str) -> AgentError:
    """An invalid argument, named in the problem's `field`."""
    error = refusal("invalid", f"{field}: {message}", f"Correct {field} and try again")
    error.problem["field"] = field
    return error
