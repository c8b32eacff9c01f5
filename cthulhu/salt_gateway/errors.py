"""Errors of salt-gateway."""

from __future__ import annotations


class Refusal(Exception):
    """An error reply `{"code", "message"}`. Codes are part of the protocol."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code
        self.message = message

    def as_reply(self) -> dict[str, str]:
        return {"code": self.code, "message": self.message}


class GatewayStartError(Exception):
    """The message is shown to the operator."""
