"""Errors that an engine returns to the client."""

from __future__ import annotations

from .wire import Refusal


class Refused(Exception):
    def __init__(self, status: int, code: str, detail: str, field: str | None = None) -> None:
        super().__init__(detail)
        self.refusal = Refusal(status, code, detail, field)


def invalid(field: str, detail: str) -> Refused:
    return Refused(400, "invalid", detail, field)


def too_much(field: str, detail: str) -> Refused:
    """The query exceeds a limit."""
    return Refused(400, "too_much", detail, field)
