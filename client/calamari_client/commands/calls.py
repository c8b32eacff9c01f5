"""Calls: what a command talks to the server with. It also keeps what the command has changed."""

from __future__ import annotations

import argparse
import os
import re
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..connection import Reply
from ..errors import ClientError, CommandError, OutcomeUnknown, PermissionDenied
from ..operations import resources
from ..waiting import POLL_TIMEOUT, wait_for_request
from .asking import Asker
from .manual import ServerUrl, unknown_url
from .output import CSV, DOCUMENTS, printable
from .transport import Call, Transport

FSID = re.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
BY_CLUSTER = "cluster", "connection", "orchestrator"
"""The resources whose ids are fsids."""
QUICK = 3.0
SHORTEST_PREFIX = 4
"""A shorter beginning of an fsid is more likely a mistyped name."""


class Calls:
    def __init__(
        self,
        options: argparse.Namespace,
        transport: Transport,
        program: str,
        saved_cluster: Callable[[], str | None] = lambda: None,
        server_url: ServerUrl = unknown_url,
    ) -> None:
        self.program, self._transport, self._saved_cluster = program, transport, saved_cluster
        self.server_url = server_url
        self._asker = Asker(options, transport, server_url)
        self.as_json = getattr(options, "format", "") in (*DOCUMENTS, CSV)
        """The output is one document, in JSON, YAML or CSV."""
        self.progress = sys.stderr if self.as_json else sys.stdout
        self.timeout: int | None = getattr(options, "timeout", None)
        self.changed = False
        """Any write but a 304 sets it. A command that knows better corrects it."""
        self.results: list[Any] = []
        """The replies of its writes, and its completed requests."""
        self.status = 0
        """The exit status of a program that the command has run."""
        self.given: str | None = getattr(options, "cluster", None)
        self._fsid: str | None = None
        self._warnings: set[str] = set()

    def read(self, resource: str, id: str | None = None, detail: str = "", **query: Any) -> Any:
        """A list, an object, or a detail of one."""
        operation = "list" if id is None else f"get {detail}".strip()
        return self.send(resource, operation, id, query).data

    def read_if_quick(self, resource: str) -> Any:
        """The list of a cluster's resource; None if it is refused, late or stale."""
        call = Call(resource, "list", fsid=self.cluster(), timeout=QUICK, is_optional=True)
        try:
            reply = self._transport(call)
        except ClientError:
            return None
        return None if reply.stale else reply.data

    def send(
        self,
        resource: str,
        operation: str,
        id: str | None = None,
        fields: Mapping[str, Any] | None = None,
        timeout: float | None = None,
    ) -> Reply:
        """`fields` are the query of a GET, and the body of other calls."""
        call = self._call(resource, operation, id, fields, timeout)
        if call.method == "GET":
            return self._whole(call)
        return self._transport(call) if call.only_reads else self._write(call)

    def agree_together(
        self, resource: str, operation: str, ids: Sequence[str | None], fields: Mapping[str, Any]
    ) -> None:
        """Let a person agree to the same change of several objects, before any is changed."""
        self._asker.agree_together([self._call(resource, operation, id, fields) for id in ids])

    def _call(
        self,
        resource: str,
        operation: str,
        id: str | None,
        fields: Mapping[str, Any] | None,
        timeout: float | None = None,
    ) -> Call:
        if id == "":  # such as an unset variable of a shell; the URL would be that of the list
            raise CommandError(f"The name of the {resource} is empty", code="invalid")
        call = Call(
            resource, operation, id, timeout=timeout or resources()[resource].get("timeout")
        )
        scope = call.declared.get("cluster")
        if scope == "required" or (scope and self.given is not None):
            call = replace(call, fsid=self.cluster())
        given = {name: value for name, value in (fields or {}).items() if value is not None}
        if call.method == "GET":
            return replace(call, query={name: str(it) for name, it in given.items()})
        if call.method == "DELETE":
            return replace(call, body=given or None)
        # In a PATCH, null means "remove it"
        return replace(call, body=given if call.method == "POST" else fields)

    def _whole(self, call: Call) -> Reply:
        """With --fresh, one call may not be long enough."""
        while True:
            try:
                return self._transport(call)
            except ClientError as error:
                if error.code != "still_reading":
                    raise
                self.warn(error.detail)

    def _write(self, call: Call) -> Reply:
        try:
            reply = self._asker.send(call)
        except KeyboardInterrupt:
            detail = "Interrupted. The change may have been made: check before a retry"
            raise OutcomeUnknown(detail, code="interrupted") from None
        if reply.status != 304:
            self.changed = True
            if reply.data is not None and not request_of(reply):
                self.results += reply.data if isinstance(reply.data, list) else [reply.data]
        return reply

    def id_of(self, resource: str, given: str) -> str:
        """The id of the object with this name, where ids are numbers. Raises CommandError."""
        if resource in BY_CLUSTER and given and not FSID.fullmatch(given):
            return self.find_cluster(given)
        if not (name := resources()[resource].get("named_by")):
            return given
        reply = self.send(resource, "list")
        self.warn_if_stale(reply)
        # A mistyped name must not hit another pool, so a pool is never taken by its number
        keys = (name,) if resource == "pool" else (name, "id")
        found = [str(row["id"]) for row in reply.data if given in (str(row[it]) for it in keys)]
        if len(found) > 1:
            detail = f"The name {given} is ambiguous. It fits the ids {', '.join(found)}"
            raise CommandError(detail, code="ambiguous")
        if not found:
            raise CommandError(f"There is no {noun(resource)} {given}", code="not_found")
        return found[0]

    def cluster(self) -> str:
        """The fsid of the cluster that was given, the default one, or the only one."""
        if self._fsid is None:
            default = os.environ.get("CALAMARI_CLUSTER") or self._saved_cluster()
            self._fsid = self.find_cluster(
                default if self.given is None else self.given, self.given is None
            )
        return self._fsid

    def find_cluster(self, given: str | None, is_default: bool = False) -> str:
        """Return the fsid for a name, an fsid, or the beginning of one. Raises CommandError.

        Ceph's own name selects no cluster that has another in Calamari: many clusters share it, so
        a script would come to act on a different one.
        """
        try:
            known = self.read("cluster")
        except PermissionDenied:
            if given and FSID.fullmatch(given):
                return given
            detail = "Your role may not list the clusters: give the whole fsid with --cluster"
            raise CommandError(detail, code="permission_denied") from None
        try:
            specs = self.read("cluster_spec") if given else ()
        except PermissionDenied:
            specs = ()
        # The cluster of a new spec has not reported yet
        names = {row["fsid"]: row["id"] for row in specs}
        names |= {row["id"]: row.get("display_name", row["name"]) for row in known}
        declared = [row["fsid"] for row in specs if given == row["id"]]
        found = [*dict.fromkeys([*declared, *_matching(given, names)])]
        if len(found) == 1:
            return str(found[0])
        if found:
            problem = f"The name {given} is ambiguous" if given else "There are several clusters"
            raise CommandError(
                f"{problem}. Choose a cluster with --cluster: {_choices(found, names)}"
            )
        if given is None:
            raise CommandError("There is no cluster yet")
        problem = f"There is no cluster {given}" + " (the default)" * is_default
        raise CommandError(
            f"{problem}. The clusters are: {_choices(names, names)}" if names else problem
        )

    def follow(self, request: str, meanwhile: Callable[[], None] = lambda: None) -> dict[str, Any]:
        """Show what becomes of a request, until it has ended. Raises as `wait_for_request`."""

        def read() -> Any:
            row = self.send("request", "get", request, timeout=POLL_TIMEOUT).data
            meanwhile()
            return row

        try:
            row = wait_for_request(request, read, self.timeout, self.say)
        except KeyboardInterrupt:
            detail = f"Request {request} goes on in the background"
            raise OutcomeUnknown(detail, code="interrupted", request_id=request) from None
        self.results.append(row)
        return row

    def say(self, line: str) -> None:
        """Progress, which `--json` moves to stderr. It is never a secret."""
        print(printable(line), file=self.progress, flush=True)

    def warn(self, line: str) -> None:
        if line not in self._warnings:
            self._warnings.add(line)
            print(f"{self.program}: {printable(line)}", file=sys.stderr)

    def forget_warnings(self) -> None:
        self._warnings.clear()

    def warn_if_stale(self, reply: Reply, causes: Sequence[str] = ()) -> None:
        if reply.stale:
            since = f"; it may be {reply.age:.0f} s old" if reply.age >= 0 else ""
            why = "the cluster, or a part of it, does not answer"
            if causes:
                why = "a part of it cannot be read"
            for line in (f"warning: this is stale, because {why}{since}", *causes):
                self.warn(line)


def _matching(given: str | None, names: Mapping[str, str]) -> list[str]:
    if given and given in names:
        return [given]
    prefix = given.lower() if given and len(given) >= SHORTEST_PREFIX else " "
    named = [fsid for fsid, name in names.items() if given in (None, name)]
    return named or [fsid for fsid in names if fsid.startswith(prefix)]


def _choices(fsids: Iterable[str], names: Mapping[str, str]) -> str:
    return ", ".join(sorted(f"{printable(names[fsid])} ({fsid})" for fsid in fsids))


def request_of(reply: Reply) -> str | None:
    """The request that a write has become. `crush_map` names it with the status 200."""
    is_accepted = reply.status == 202 or [*(reply.data or ())] == ["request_id"]
    return reply.data["request_id"] if is_accepted else None


def noun(resource: str) -> str:
    """`RBD image` for `rbd_image`."""
    words = resource.replace("_", " ")
    return re.sub(r"\b(rbd|osd|pg|nfs|s3|crush)\b", lambda found: found[0].upper(), words)


def host_name(identifier: str | None) -> str | None:
    """Without the fsid that keeps its id apart from that of another cluster's host."""
    return identifier and re.sub(rf"\.{FSID.pattern}$", "", identifier)
