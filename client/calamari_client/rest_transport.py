"""How the commands reach a remote server."""

from __future__ import annotations

import sys
from contextlib import suppress
from functools import cached_property
from typing import Any
from urllib.parse import urlencode

from .client import Client
from .commands.output import printable
from .commands.transport import Call
from .connection import Reply
from .errors import BadSettings, CommandError
from .logins import SavedLogins, find_login

PROGRAM = "calamari"
RPC_TIMEOUT = 30.0
MARGIN = 10.0
"""The server's own time-out comes first, because its error says more."""


def tell(line: str) -> None:
    print(f"{PROGRAM}: {printable(line)}", file=sys.stderr, flush=True)


def saved_cluster() -> str | None:
    """The one that `calamari cluster use` has chosen for the current server."""
    with suppress(BadSettings):  # with CALAMARI_URL and CALAMARI_TOKEN, the file is not needed
        return SavedLogins().clusters.get(find_login(None, None, None, None).url)
    return None


def server_url() -> str:
    """Return the address of the current server, or an empty string without a login."""
    with suppress(BadSettings):
        return find_login(None, None, None, None).url
    return ""


class RestTransport:
    def __init__(self, timeout: float | None = None) -> None:
        """With a `timeout`, no call is repeated or takes longer."""
        self._timeout = timeout

    @cached_property
    def _client(self) -> Client:
        return Client(retry_for=0) if self._timeout else Client(progress=tell)

    def __call__(self, call: Call) -> Reply:
        if call.is_optional and not self._timeout:
            return RestTransport(call.timeout)(call)
        client = self._client
        timeout = self._timeout or (call.timeout or RPC_TIMEOUT) + MARGIN
        method, path, query = call.method, call.path, call.query
        body: Any = call.body
        if not call.declared["path"]:
            raise CommandError("Run this command on the server, with calamari-ctl")
        if call.dry_run:
            changes = [{"method": method, "path": path, "body": body or {}}]
            method, path, body = "POST", "preview/commands", {"changes": changes}
            return client.send(method, path, body, timeout=timeout)
        if (call.resource, method) == ("crush_map", "POST"):  # the body is the text itself
            path += "?" + urlencode({"accept_risks": body.get("accept_risks", ())}, doseq=True)
            query, body = {"prior_version": body.get("prior_version")}, body["text"].encode()
        if call.resource == "osd" and "," in (call.id or ""):  # a question about several OSDs
            path, query = f"cluster/{call.fsid}/osd/{call.name}", {"ids": call.id}
        return client.send(method, path, body, query=query, timeout=timeout, if_match=call.if_match)
