"""Calls on the resources of a cluster: rows out of maps, and requests that change them."""

from __future__ import annotations

import functools
import time
import typing
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, cast

import msgspec
from gevent.lock import Semaphore

from ..cluster.monitor import ClusterMonitor
from ..cluster.single_flight import SingleFlight
from ..errors import MethodNotAllowed, NotFound
from ..listing.encoding import encode, etag_of
from ..listing.rows import Orders, Scanned, query_rows
from ..listing.words import parse
from ..manager import Manager
from ..requests.caller import call_of
from ..requests.detail import command_lines
from ..resource import Caller, ClusterResource, Fetched, FetchedResource, Query, plan_call
from ..wire import AGE, ETAG, STALE, VERSION, CommandsTold, RequestAccepted
from ..yielding import Yielder

JSON = {"Content-Type": "application/json"}


@dataclass
class Answer:
    """A reply of the RPC: bytes, or an iterable of them for a stream."""

    status: int
    body: bytes | Iterable[bytes] = b""
    headers: dict[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, value: Any, status: int = 200) -> Answer:
        return cls(status, msgspec.json.encode(value), dict(JSON))


class FetchedRows:
    """What a call fetched, where Rows would hold everything. Made when the rows have been read."""

    def __init__(self, fetched: Fetched, versions: str) -> None:
        self.versions = versions
        self.when, self.unconfirmed = fetched.age()


class Rows:
    """The rows of one resource at one version of its maps, encoded once."""

    def __init__(self, resource: ClusterResource, value: Any, versions: str) -> None:
        self.versions = versions
        self.value = value
        self.when = time.time()
        self.unconfirmed = False
        """Only for rows that are asked of the cluster: the last time we asked there was no answer."""
        pause = Yielder()
        self.bytes = encode(value)
        pause()
        self.etag = etag_of(self.bytes)
        pause()
        rows = () if resource.singleton else cast("Sequence[msgspec.Struct]", value)
        self.by_id = {resource.id_of(row): row for row in rows}
        self.orders: Orders = {}
        """The rows in the orders that pages were asked for."""


def freshness(age: float | None, stale: bool) -> dict[str, str]:
    """The headers that say how old the state shown is; -1: it was never confirmed."""
    return {
        AGE: f"{age:.1f}" if age is not None else "-1",
        STALE: "true" if stale else "false",
    }


class ClusterCalls:
    """Carries out the generic verbs on every ClusterResource."""

    def __init__(self, manager: Manager) -> None:
        self._manager = manager
        self._cache: dict[tuple[str, str], tuple[object, Rows]] = {}
        self._building: dict[tuple[str, str], Semaphore] = {}
        self._questions: dict[tuple[str, str], SingleFlight] = {}

    def read(
        self,
        resource: ClusterResource,
        fsid: str,
        rest: list[str],
        query: Query,
        if_none_match: str | None,
    ) -> Answer:
        cluster = self._manager.cluster(fsid)
        if rest == ["command"]:
            return Answer.of(list(resource.commands))
        if not rest and "defaults" in query:
            return self._reply(cluster, resource, resource.template(cluster.view))
        if len(rest) == 2 and rest[1] == "command":
            return Answer.of(self._valid_commands(cluster, resource, rest[0]))
        if len(rest) == 3 and rest[1] == "command":
            told = self._valid_commands(cluster, resource, rest[0])[rest[0]]
            return Answer.of({"valid": any(rest[2] in commands for commands in told.values())})
        if len(rest) == 2:
            detail = resource.detail(cluster.view, rest[0], rest[1], query)
            return self._reply(cluster, resource, detail)
        if isinstance(resource, FetchedResource):
            return self._read_fetched(cluster, resource, rest, query, if_none_match)
        rows = self._rows(cluster, resource)
        if not rest and not query:
            return self._reply(cluster, resource, rows.bytes, rows, rows.etag, if_none_match)
        if not rest:
            value = _selected(resource, cluster, rows, query)
        else:
            value = resource.one(cluster.view, _find(resource, rows, rest[0]))
        body = value if isinstance(value, bytes) else encode(value)
        return self._reply(cluster, resource, body, rows, etag_of(body), if_none_match)

    def _read_fetched(
        self,
        cluster: ClusterMonitor,
        resource: FetchedResource,
        rest: list[str],
        query: Query,
        if_none_match: str | None,
    ) -> Answer:
        versions = _versions(cluster, resource)
        if rest:
            fetched = resource.fetch_one(cluster.view, resource.parse_id(rest[0]))
        else:
            fetched = resource.fetch(cluster.view, query)
        value = fetched.value if rest else _page_of(resource, fetched, query)
        body = encode(value)
        rows = FetchedRows(fetched, versions)
        return self._reply(cluster, resource, body, rows, etag_of(body), if_none_match)

    def write(
        self,
        resource: ClusterResource,
        fsid: str,
        method: str,
        rest: list[str],
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Answer:
        cluster = self._manager.cluster(fsid)
        known = self._manager.requests.known(caller)
        if known is not None:
            return Answer.of(RequestAccepted(known), 202)
        if resource.factory is None:
            raise MethodNotAllowed(f"{resource.name} cannot be modified")
        cluster.require_contact()
        plan = plan_call(
            resource.factory(cluster.view),
            resource,
            method,
            rest,
            attributes,
            lambda text: self._existing(cluster, resource, text),
        )
        if caller.dry_run:
            return Answer.of(CommandsTold(command_lines(plan) if plan else []))
        if plan is None:
            return Answer(304)
        plan.about = plan.about or [resource.name, *rest[:1]]
        if resource.takes_json:
            parts = ["cluster", fsid, resource.name, *rest]
            caller = replace(caller, call=call_of(method, parts, attributes))
        return Answer.of(RequestAccepted(self._manager.requests.submit(fsid, plan, caller)), 202)

    def _existing(self, cluster: ClusterMonitor, resource: ClusterResource, text: str) -> Any:
        """The id of an object that is there; raises NotFound."""
        if isinstance(resource, FetchedResource):
            identifier = resource.parse_id(text)
            resource.check(cluster.view, identifier)
            return identifier
        rows = self._rows(cluster, resource)
        _find(resource, rows, text)
        return resource.parse_id(text)

    def _valid_commands(
        self, cluster: ClusterMonitor, resource: ClusterResource, text: str
    ) -> dict[str, dict[str, list[str]]]:
        identifier = self._existing(cluster, resource, text)
        commands: list[str] = []
        if resource.factory is not None:
            commands = resource.factory(cluster.view).valid_commands([identifier])[identifier]
        more = resource.more_commands
        told = {"valid_commands": [command for command in commands if command not in more]}
        if more:
            told["more_commands"] = [command for command in commands if command in more]
        return {text: told}

    def _rows(self, cluster: ClusterMonitor, resource: ClusterResource) -> Rows:
        """Rows and their encoding; made anew only when a map they come from is."""
        if resource.max_age is not None:
            return self._asked_rows(cluster, resource, resource.max_age)
        key = (cluster.fsid, resource.name)
        with self._building.setdefault(key, Semaphore()):
            cached = self._cache.get(key)
            if cached is not None and cached[0] == self._state(cluster, resource):
                return cached[1]
            return self._make(cluster, resource)

    def _asked_rows(
        self, cluster: ClusterMonitor, resource: ClusterResource, max_age: float
    ) -> Rows:
        """Rows that are asked of the cluster are kept for `max_age` seconds; when it does not answer
        then, the last ones stay, and are said to be unconfirmed."""
        key = (cluster.fsid, resource.name)

        def is_current() -> bool:
            state, rows = self._cache.get(key, (None, None))
            return (
                rows is not None
                and not rows.unconfirmed
                and 0 <= time.time() - rows.when < max_age
                and state == self._state(cluster, resource)
            )

        question = self._questions.setdefault(key, SingleFlight())
        if not question.settle(
            is_current,
            lambda: self._make(cluster, resource),
            has_older=key in self._cache,
            mark=cluster.changes,
        ):
            self._cache[key][1].unconfirmed = True
        return self._cache[key][1]

    def _make(self, cluster: ClusterMonitor, resource: ClusterResource) -> Rows:
        state, versions = self._state(cluster, resource), _versions(cluster, resource)
        rows = Rows(resource, resource.rows(cluster.view), versions)
        self._cache[cluster.fsid, resource.name] = (state, rows)
        return rows

    def _state(self, cluster: ClusterMonitor, resource: ClusterResource) -> object:
        """What the rows follow from: they are made anew when it is another."""
        objects = (cluster.sync_objects.peek(sync_type) for sync_type in resource.maps)
        return (
            *((o.version, o.when) if o else None for o in objects),
            self._manager.servers.generation if resource.follows_servers else 0,
            cluster.health_log.generation if resource.follows_health_log else 0,
            cluster.changes if resource.max_age is not None else 0,
        )

    def _reply(
        self,
        cluster: ClusterMonitor,
        resource: ClusterResource,
        value: Any,
        rows: Rows | FetchedRows | None = None,
        etag: str | None = None,
        if_none_match: str | None = None,
    ) -> Answer:
        headers = dict(JSON)
        if rows is not None and (resource.max_age is not None or isinstance(rows, FetchedRows)):
            headers |= freshness(max(0.0, time.time() - rows.when), rows.unconfirmed)
        else:
            headers |= freshness(*cluster.freshness(resource.maps))
        # Newer maps may have come while the rows were made: the header tells of the rows' own.
        headers[VERSION] = _versions(cluster, resource) if rows is None else rows.versions
        if etag is not None:
            headers[ETAG] = etag
            if if_none_match is not None and etag in if_none_match:
                return Answer(304, b"", headers)
        return Answer(
            200, value if isinstance(value, bytes) else msgspec.json.encode(value), headers
        )


def _selected(resource: ClusterResource, cluster: ClusterMonitor, rows: Rows, query: Query) -> Any:
    """The list that the query asks for: by the resource's own words first, then by ours."""
    found = resource.select(cluster.view, cast("Sequence[Any]", rows.value), query)
    listing = None if resource.queries_itself or resource.singleton else parse(query)
    if listing is None:
        return found
    orders = rows.orders if found is rows.value else None
    return query_rows(listing, found, resource.id_of, _row_type(resource), orders)


def _page_of(resource: FetchedResource, fetched: Fetched, query: Query) -> Any:
    """What is read of the rows is fetched: for a page in their own order, only that page. What is
    searched or sorted is fetched as a whole, and kept for the next page."""
    listing = parse(query)
    rows: Sequence[Any] = fetched.value
    if listing is None:
        return list(rows)
    orders: Orders = {"": rows}
    if isinstance(rows, Scanned) and (listing.filters or listing.sort):
        scan = rows.scan()
        rows, orders = scan.rows, scan.orders
        orders[""] = rows
    row_type = fetched.row_type or _row_type(resource)
    found = query_rows(listing, rows, resource.id_of, row_type, orders)
    return found if isinstance(found, dict) else list(found)


@functools.cache
def _row_type(resource: ClusterResource) -> type | None:
    """The Struct that `rows` is annotated with: there need not be a row to look at."""
    annotation = typing.get_type_hints(type(resource).rows).get("return")
    for argument in typing.get_args(annotation):
        if isinstance(argument, type) and issubclass(argument, msgspec.Struct):
            return argument
    return None


def _versions(cluster: ClusterMonitor, resource: ClusterResource) -> str:
    held = (cluster.sync_objects.peek(sync_type) for sync_type in resource.maps)
    return ",".join(f"{o.type}={o.version}" for o in held if o is not None)


def _find(resource: ClusterResource, rows: Rows, text: str) -> Any:
    try:
        return rows.by_id[resource.parse_id(text)]
    except KeyError:
        raise NotFound.of(resource.name, text) from None
