"""Calls on the resources that cthulhu itself keeps: servers, events, requests, keys, clusters."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

import msgspec

from calamari_api.catalogue import declarations
from calamari_api.declaration import WITH_KEY

from ..errors import MethodNotAllowed, StateUnknown
from ..listing.parameters import parse
from ..listing.rows import query_rows
from ..listing.tags import Tag
from ..manager import Manager
from ..requests.caller import call_of
from ..requests.factory import accepted_by, checked_input, input_of
from ..resource import Caller, LastKnown, Query, Result, ServiceResource
from ..wire import STALE, BulkCall, DryRun
from .chosen_clusters import narrowed, with_fsids
from .cluster_calls import Answer, freshness
from .limits import limit_of
from .limits.base import Change
from .shared_reads import SharedReads
from .stale_verdicts import outdated


class ServiceCalls:
    """The generic verbs of every ServiceResource."""

    def __init__(self, manager: Manager) -> None:
        self._manager = manager
        self._lists = SharedReads[tuple[Answer, Tag]]()

    def read(
        self,
        resource: ServiceResource,
        fsid: str | None,
        rest: list[str],
        query: Query,
        clusters: frozenset[str] | None = None,
        if_none_match: str | None = None,
        covered: Sequence[str] = (),
    ) -> Answer:
        headers = self._freshness(fsid)
        if not rest:
            key = resource.name, fsid, msgspec.json.encode(query), clusters
            read = partial(self._tagged_list, resource, fsid, query, clusters)
            shared, tag = self._lists.get(key, read)
            return replace(shared, headers=headers | shared.headers).tagged(tag, if_none_match)
        reply = self._read(resource, fsid, rest, query, clusters)
        reply.headers = headers | reply.headers
        if len(rest) > 1:
            return reply
        return reply.tagged(self._tag(resource, rest, reply, covered), if_none_match)

    def current_tag(
        self,
        resource: ServiceResource,
        fsid: str | None,
        identifier: str | None,
        query: Query,
        caller: Caller,
    ) -> Tag:
        """Raises NotFound, MethodNotAllowed or a 503."""
        rest = [] if identifier is None else [identifier]
        reply = self._read(resource, fsid, rest, query, caller.clusters)
        if STALE in reply.headers:
            raise StateUnknown.of(resource.name)
        return self._tag(resource, rest, reply, caller.covered)

    def _tagged_list(
        self,
        resource: ServiceResource,
        fsid: str | None,
        query: Query,
        clusters: frozenset[str] | None,
    ) -> tuple[Answer, Tag]:
        reply = self._read(resource, fsid, [], query, clusters)
        return reply, self._tag(resource, [], reply, ())

    def _tag(
        self, resource: ServiceResource, rest: list[str], reply: Answer, covered: Sequence[str]
    ) -> Tag:
        assert isinstance(reply.body, bytes)
        if not rest:
            return Tag.of(reply.body)
        return Tag.of(reply.body, covered, resource.unshown(self._manager, rest[0]))

    def _read(
        self,
        resource: ServiceResource,
        fsid: str | None,
        rest: list[str],
        query: Query,
        clusters: frozenset[str] | None,
    ) -> Answer:
        headers = {}
        clusters = narrowed(self._manager, resource.name, query, clusters)
        limit = limit_of(self._manager, resource, fsid, clusters)
        is_stale = fsid is not None and self._manager.cluster(fsid).stale
        if not rest:
            rows = limit.list(query) if limit else resource.list(self._manager, fsid, query)
            if isinstance(rows, LastKnown):
                headers[STALE] = "true"
                rows, is_stale = rows.value, True
            reply = Answer.of(_listed(resource, outdated(rows) if is_stale else rows, query))
        elif len(rest) == 1:
            row = limit.get(rest[0]) if limit else resource.one(self._manager, fsid, rest[0], query)
            reply = Answer.of(outdated(row) if is_stale else row)
        else:
            name = "/".join(rest[1:])
            if limit:
                limit.check_detail(rest[0], name)
            detail = resource.detail(self._manager, fsid, rest[0], name, query)
            reply = Answer.of(outdated(detail) if is_stale else detail)
        reply.headers.update(headers)
        return reply

    def write(
        self,
        resource: ServiceResource,
        fsid: str | None,
        method: str,
        rest: list[str],
        attributes: dict[str, Any],
        caller: Caller,
        check: Callable[[], None] = lambda: None,
    ) -> Answer:
        """`check` raises to refuse the call. It sees no object that is hidden from the caller."""
        self._freshness(fsid)
        manager = self._manager
        command = rest[2] if len(rest) == 3 else ""
        declared = declarations().get(resource.name)
        operation = declared.operation(method, command) if declared else None
        attributes = with_fsids(manager, operation, attributes, caller.clusters)
        if limit := limit_of(manager, resource, fsid, caller.clusters):
            limit.check_change(Change(method, rest[0] if rest else None, command, attributes))
        given = input_of(resource.name, method, command, attributes)
        check()
        if caller.dry_run:
            with_risks = checked_input(resource.name, method, command, attributes)
            commands = resource.commands_for(manager, fsid, method, rest, with_risks)
            return Answer.of(DryRun(list(commands)))
        if operation and operation.retry is WITH_KEY and (known := manager.requests.known(caller)):
            return _reply(Result.accepted(known))
        # Their commands have URLs without "command": `server/<fqdn>/debug_job`.
        parts = [resource.name, *(part for part in rest if part != "command")]
        scope = [] if fsid is None else ["cluster", fsid]
        call = call_of(method, [*scope, *parts], attributes)
        override = accepted_by(resource.name, method, command, attributes)
        caller = replace(caller, call=call, override=override)
        if method == "POST" and not rest:
            result = resource.create(manager, fsid, given, caller)
        elif method == "PATCH" and len(rest) == 1:
            result = resource.update(manager, fsid, rest[0], given, caller)
        elif method == "PUT" and len(rest) == 1:
            result = resource.replace(manager, fsid, rest[0], given, caller)
        elif method == "DELETE" and len(rest) == 1:
            result = resource.delete(manager, fsid, rest[0], caller)
        elif method == "POST" and len(rest) == 3 and rest[1] == "command":
            result = resource.apply(manager, fsid, rest[0], rest[2], given, caller)
        else:
            path = "/".join([resource.name, *rest])
            raise MethodNotAllowed(f"{method} is not possible on {path}")
        return _reply(result)

    def before_bulk(
        self, resource: ServiceResource, fsid: str | None, call: BulkCall, caller: Caller
    ) -> None:
        """Raises to reject the whole call. The resource's own check sees no hidden object."""
        if limit := limit_of(self._manager, resource, fsid, caller.clusters):
            for each in call.objects:
                limit.check_change(Change(call.verb, str(each["id"]), "", dict(each)))
        resource.before_bulk(self._manager, fsid, call.verb, call.objects)

    def _freshness(self, fsid: str | None) -> dict[str, str]:
        """Raises NotFound for an unknown cluster."""
        if fsid is None:
            return {}
        cluster = self._manager.cluster(fsid)
        return freshness(cluster.age, cluster.stale)


def _listed(resource: ServiceResource, rows: Any, query: Query) -> Any:
    if resource.queries_itself or not isinstance(rows, list):
        return rows
    listing = parse(query)
    return rows if listing is None else query_rows(listing, rows, resource.id_of, None)


def _reply(result: Result) -> Answer:
    return Answer(result.status) if result.body is None else Answer.of(result.body, result.status)
