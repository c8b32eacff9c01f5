"""Calls: what a command talks to the server with. It also keeps what the command has changed."""

from __future__ import annotations

import argparse
import builtins
import re
import sys
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Optional, TypedDict

from ..connection import Reply
from ..errors import CommandError, OutcomeUnknown, PermissionDenied
from ..repeating import only_reads
from ..waiting import POLL_TIMEOUT, wait_for_request
from .asking import Asker
from .transport import Call, Transport

if TYPE_CHECKING:
    from typing import Unpack  # which Python 3.9 does not have

Body = Optional[Mapping[str, Any]]
FSID = re.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


class Options(TypedDict, total=False):
    fsid: str | None
    query: Mapping[str, str]
    timeout: float | None


def wants_json(options: argparse.Namespace) -> bool:
    return getattr(options, "format", "") == "json" or getattr(options, "json", False)


class Calls:
    def __init__(self, options: argparse.Namespace, transport: Transport, program: str) -> None:
        self.program, self._transport = program, transport
        self._asker = Asker(options, transport)
        self.progress = sys.stderr if wants_json(options) else sys.stdout
        self.timeout: int | None = getattr(options, "timeout", None)
        self.changed = False
        """By any write but a 304. A command that knows better corrects it."""
        self.results: list[Any] = []
        """The replies of its writes, and its completed requests."""
        self._given: str | None = getattr(options, "cluster", None)
        self._fsid: str | None = None

    def list(self, resource: str, **options: Unpack[Options]) -> Reply:
        return self._send("GET", resource, **options)

    def get(
        self, resource: str, id: str, detail: str | None = None, **options: Unpack[Options]
    ) -> Reply:
        return self._send("GET", resource, id, detail, **options)

    def create(self, resource: str, body: Body, **options: Unpack[Options]) -> Reply:
        return self._send("POST", resource, body=body, **options)

    def update(self, resource: str, id: str, body: Body, **options: Unpack[Options]) -> Reply:
        return self._send("PATCH", resource, id, body=body, **options)

    def replace(self, resource: str, id: str, body: Body, **options: Unpack[Options]) -> Reply:
        return self._send("PUT", resource, id, body=body, **options)

    def delete(self, resource: str, id: str, **options: Unpack[Options]) -> Reply:
        return self._send("DELETE", resource, id, **options)

    def apply(
        self, resource: str, id: str, command: str, body: Body = None, **options: Unpack[Options]
    ) -> Reply:
        return self._send("POST", resource, id, command, body, **options)

    def _send(
        self,
        method: str,
        resource: str,
        id: str | None = None,
        name: str | None = None,
        body: Body = None,
        **options: Unpack[Options],
    ) -> Reply:
        if id == "":  # such as an unset variable of a shell; the URL would be that of the list
            raise CommandError(f"The name of the {resource} is empty", code="invalid")
        if body is not None and method == "POST":  # to a PATCH, null means "remove it"
            body = {key: value for key, value in body.items() if value is not None}
        call = Call(method, resource, id, name, body, **options)
        reads = only_reads(method, call.path)
        try:
            reply = self._transport(call) if reads else self._asker.send(call)
        except KeyboardInterrupt:
            if reads:
                raise
            detail = "Interrupted. The change may have been made: check before a retry"
            raise OutcomeUnknown(detail, code="interrupted") from None
        if not reads and reply.status != 304:
            self.changed = True
            if reply.status != 202 and reply.data is not None:
                self.results += (
                    reply.data if isinstance(reply.data, builtins.list) else [reply.data]
                )
        return reply

    def cluster(self) -> str:
        """The fsid that was given, or that of the only cluster."""
        self._fsid = self._fsid or self._find_cluster()
        return self._fsid

    def _find_cluster(self) -> str:
        try:
            known = self.list("cluster").data
        except PermissionDenied:
            if self._given and FSID.fullmatch(self._given):
                return self._given
            detail = "Your role may not list the clusters: give the fsid with --cluster"
            raise CommandError(detail, code="permission_denied") from None
        try:
            specs = self.list("cluster_spec").data if self._given else ()
        except PermissionDenied:
            specs = [{"id": each["display_name"], "fsid": each["id"]} for each in known]
        found = [row["fsid"] for row in specs if row["id"] == self._given] or [
            each["id"] for each in known if self._given in (None, each["id"], each["name"])
        ]
        if len(found) == 1:
            return str(found[0])
        if found:
            raise CommandError(f"Choose a cluster with --cluster: {', '.join(found)}")
        raise CommandError("There is no cluster" + (f" {self._given}" if self._given else " yet"))

    def follow(self, request: str, show: Callable[[str], None] | None = None) -> dict[str, Any]:
        """Show what becomes of a request, until it has ended. Raises as `wait_for_request`."""
        try:
            row = wait_for_request(
                request,
                lambda: self.get("request", request, timeout=POLL_TIMEOUT).data,
                self.timeout,
                show or self.say,
            )
        except KeyboardInterrupt:
            detail = f"Request {request} goes on in the background"
            raise OutcomeUnknown(detail, code="interrupted", request_id=request) from None
        self.results.append(row)
        return row

    def say(self, line: str) -> None:
        """Progress, which `--format json` moves to stderr. Never a secret."""
        print(line, file=self.progress, flush=True)

    def warn(self, line: str) -> None:
        print(f"{self.program}: {line}", file=sys.stderr)

    def warn_if_stale(self, reply: Reply, causes: Sequence[str] = ()) -> None:
        if reply.stale:
            since = f"; it may be {reply.age:.0f} s old" if reply.age >= 0 else ""
            why = "the cluster, or a part of it, does not answer"
            if causes:
                why = "a part of it cannot be read"
            self.warn(f"warning: this is stale, because {why}{since}")
            for cause in causes:
                self.warn(cause)
