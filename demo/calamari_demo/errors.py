"""Errors of the demo. Their messages are shown to the user."""

from __future__ import annotations


class DemoError(Exception):
    """The machine or the options prevent an operation."""


class PortTaken(DemoError):
    """Names the port and the option that changes it."""


class CommandFailed(DemoError):
    """`code` is a program's exit status, or the positive errno of a Ceph command."""

    def __init__(self, what: str, code: int, output: str) -> None:
        super().__init__(f"{what} failed ({code}): {output.strip()}")
        self.code = code
        self.output = output
