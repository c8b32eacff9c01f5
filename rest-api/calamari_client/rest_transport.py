"""The commands' way to a remote server."""

from __future__ import annotations

import sys
from functools import cached_property

from .client import Client
from .commands.output import printable
from .commands.transport import Call
from .connection import Reply

PROGRAM = "calamari"
RPC_TIMEOUT = 30.0
MARGIN = 10.0
"""The server's own time-out comes first, because its error says more."""


def tell(line: str) -> None:
    print(f"{PROGRAM}: {printable(line)}", file=sys.stderr, flush=True)


class RestTransport:
    @cached_property
    def client(self) -> Client:
        return Client(progress=tell)

    def __call__(self, call: Call) -> Reply:
        timeout = (call.timeout or RPC_TIMEOUT) + MARGIN
        if call.dry_run:
            changes = [{"method": call.method, "path": call.path, "body": call.body or {}}]
            return self.client.send(
                "POST", "preview/commands", {"changes": changes}, timeout=timeout
            )
        return self.client.send(
            call.method,
            call.path,
            call.body,
            query=call.query,
            timeout=timeout,
            if_match=call.if_match,
        )
