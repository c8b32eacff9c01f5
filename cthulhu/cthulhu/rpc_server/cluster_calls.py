"""Calls on the resources of a cluster: reads from its maps, and writes as requests."""

from __future__ import annotations

import functools
import logging
import time
import typing
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any, cast

import msgspec
from django.db import Error as DatabaseError
from gevent.lock import Semaphore

from calamari_api.catalogue import declarations
from calamari_api.common import AT, RequestAccepted
from calamari_api.risks import Risk

from ..base.yielding import Yielder, yielding
from ..cluster.monitor import ClusterMonitor
from ..cluster.query_cache import Cached
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..declared import by_hand
from ..errors import CalamariError, DatabaseUnavailable, MethodNotAllowed, NotFound, StateUnknown
from ..listing.encoding import encode, etag_of
from ..listing.parameters import parse
from ..listing.rows import Orders, Scanned, query_rows
from ..listing.tags import Tag
from ..manager import Manager
from ..requests.caller import call_of
from ..requests.dry_run import dry_run_of
from ..requests.factory import accepted_by
from ..requests.plan import Command, Plan
from ..resource import Caller, ClusterResource, Fetched, FetchedResource, Query, plan_call, time_of
from ..wire import AGE, BEHIND, DETAILS, STALE, VERSION, Problem
from .stale_verdicts import outdated, verdict_fields

log = logging.getLogger(__name__)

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

    def tagged(self, tag: Tag, if_none_match: str | None) -> Answer:
        headers = self.headers | tag.headers()
        if tag.is_cached(if_none_match):
            return Answer(304, b"", headers)
        return Answer(self.status, self.body, headers)


def problem_of(error: Exception, call: str) -> Problem:
    """The reply to a failed call. Unexpected errors are logged."""
    if isinstance(error, CalamariError):
        return error.problem()
    if isinstance(error, DatabaseError):
        log.error("%s: %s", call, error)
        return DatabaseUnavailable(f"Database error: {error}").problem()
    log.error("%s", call, exc_info=error)
    return CalamariError("Internal error in cthulhu; see its log").problem()


class FetchedRows:
    """The freshness of fetched rows; created after they have been read."""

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
        """For rows that need a query: the last refresh failed."""
        pause = Yielder()
        self.bytes = encode(value)
        pause()
        self.etag = etag_of(self.bytes)
        pause()
        rows = () if resource.singleton else cast("Sequence[msgspec.Struct]", value)
        self.by_id = {resource.id_of(row): row for row in rows}
        self.orders: Orders = {}
        """Cache of the rows by sort order."""
        self._outdated: Rows | None = None

    def judged(self, resource: ClusterResource, view: ClusterView, is_stale: bool) -> Rows:
        value = resource.judged(view, self.value, is_stale)
        if value is self.value:
            return self
        rows = Rows(resource, value, self.versions)
        rows.when, rows.unconfirmed = self.when, self.unconfirmed
        return rows

    def outdated(self, resource: ClusterResource) -> Rows:
        """The same rows with unknown verdicts, also encoded once."""
        rows = [self.value] if resource.singleton else self.value
        if not rows or not verdict_fields(rows[0].__class__):
            return self
        if self._outdated is None:
            self._outdated = Rows(resource, outdated(self.value), self.versions)
        self._outdated.when, self._outdated.unconfirmed = self.when, self.unconfirmed
        return self._outdated


def freshness(age: float | None, stale: bool) -> dict[str, str]:
    """The freshness headers; an age of -1 means never confirmed."""
    return {
        AGE: f"{age:.1f}" if age is not None else "-1",
        STALE: "true" if stale else "false",
    }


@dataclass
class _BuiltRows:
    """The rows of one cluster by resource. Its view holds them, so they are freed with it."""

    cache: dict[str, tuple[object, Rows]] = field(default_factory=dict)
    building: dict[str, Semaphore] = field(default_factory=dict)


class ClusterCalls:
    """The generic verbs of every ClusterResource."""

    def __init__(self, manager: Manager) -> None:
        self._manager = manager

    def read(
        self,
        resource: ClusterResource,
        fsid: str,
        rest: list[str],
        query: Query,
        if_none_match: str | None,
        covered: Sequence[str] = (),
    ) -> Answer:
        cluster = self._manager.cluster(fsid)
        if rest == ["command"]:
            return Answer.of(resource.listed_commands())
        if not rest and "defaults" in query:
            return self._reply(cluster, resource, resource.template(cluster.view))
        if len(rest) == 2 and rest[1] == "command":
            return Answer.of(self._valid_commands(cluster, resource, rest[0]))
        if len(rest) == 3 and rest[1] == "command":
            valid = self._valid_commands(cluster, resource, rest[0])[rest[0]]
            return Answer.of({"valid": any(rest[2] in commands for commands in valid.values())})
        if len(rest) == 2:
            detail = resource.detail(cluster.view, rest[0], rest[1], query)
            _, is_stale = _freshness_of(cluster, resource)
            return self._reply(cluster, resource, outdated(detail) if is_stale else detail)
        answer, tag = self._read_rows(cluster, resource, rest, query, covered)
        return answer.tagged(tag, if_none_match)

    def current_tag(
        self,
        resource: ClusterResource,
        fsid: str,
        identifier: str | None,
        query: Query,
        caller: Caller,
    ) -> Tag:
        """From the held maps, and from no query cache. Raises NotFound or a 503."""
        cluster = self._manager.cluster(fsid)
        is_queried = isinstance(resource, FetchedResource) or resource.max_age is not None
        if is_queried:
            cluster.view.changes += 1
        if isinstance(resource, FetchedResource) and identifier is not None:
            row = resource.current(cluster.view, resource.parse_id(identifier))
            return Tag.of(encode(row), caller.covered)
        rest = [] if identifier is None else [identifier]
        answer, tag = self._read_rows(cluster, resource, rest, query, caller.covered)
        if is_queried and answer.headers[STALE] == "true":
            raise StateUnknown.of(" ".join([resource.name, *rest]))
        return tag

    def _read_rows(
        self,
        cluster: ClusterMonitor,
        resource: ClusterResource,
        rest: list[str],
        query: Query,
        covered: Sequence[str],
    ) -> tuple[Answer, Tag]:
        covered = covered if rest or resource.singleton else ()
        if isinstance(resource, FetchedResource):
            return self._read_fetched(cluster, resource, rest, query, covered)
        declared = declarations().get(resource.name)
        if declared and AT in declared.query and (when := time_of(AT.name, query)):
            return self._read_past(cluster, resource, rest, query, when)
        rows = self._rows(cluster, resource)
        _, is_stale = _freshness_of(cluster, resource, rows, *rest[:1])
        rows = rows.judged(resource, cluster.view, is_stale)
        if is_stale:
            rows = rows.outdated(resource)  # before the filters, which may ask for a verdict
        if not rest and not query:
            tag = Tag.of(rows.bytes, covered) if covered else Tag(rows.etag)
            return self._reply(cluster, resource, rows.bytes, rows), tag
        if not rest:
            value, unshown = _selected(resource, cluster.view, rows, query), None
        else:
            row = _find(resource, rows, rest[0])
            value, unshown = resource.one(cluster.view, row), resource.unshown(cluster.view, row)
            if is_stale:
                value = outdated(value)  # `one` may have added verdicts
        body = value if isinstance(value, bytes) else encode(value)
        return self._reply(cluster, resource, body, rows, *rest[:1]), Tag.of(body, covered, unshown)

    def _read_past(
        self,
        cluster: ClusterMonitor,
        resource: ClusterResource,
        rest: list[str],
        query: Query,
        when: datetime,
    ) -> tuple[Answer, Tag]:
        history = self._manager.history
        past = history.view_at(cluster.view, when)
        held = past.object(SyncType.OSD_MAP)
        rows = Rows(resource, resource.rows_at(history, past, when), f"{held.type}={held.version}")
        body = encode(
            _find(resource, rows, rest[0]) if rest else _selected(resource, past, rows, query)
        )
        headers = JSON | freshness(max(0.0, time.time() - when.timestamp()), False)
        return Answer(200, body, headers | {VERSION: rows.versions}), Tag.of(body)

    def _read_fetched(
        self,
        cluster: ClusterMonitor,
        resource: FetchedResource,
        rest: list[str],
        query: Query,
        covered: Sequence[str],
    ) -> tuple[Answer, Tag]:
        versions = _versions(cluster, resource)
        if rest:
            fetched = resource.fetch_one(cluster.view, resource.parse_id(rest[0]))
        else:
            fetched = resource.fetch(cluster.view, query)
        is_one = bool(rest) or resource.singleton
        value = fetched.value if is_one else _page_of(resource, fetched, query)
        rows = FetchedRows(fetched, versions)
        if rows.unconfirmed and is_one:
            value = outdated(value)
        elif rows.unconfirmed and verdict_fields(fetched.row_type or _row_type(resource)):
            value = _page_of(resource, replace(fetched, value=outdated([*fetched.value])), query)
        body = encode(value)
        answer = self._reply(cluster, resource, body, rows)
        if fetched.detailed:
            answer.headers[DETAILS] = "{}/{}".format(*fetched.detailed)
        if fetched.is_behind:
            # "false" is sent too, because after a 304 a browser keeps a header that is missing.
            answer.headers[BEHIND] = "true" if fetched.is_behind() else "false"
        return answer, Tag.of(body, covered)

    def write(
        self,
        resource: ClusterResource,
        fsid: str,
        method: str,
        rest: list[str],
        attributes: dict[str, Any],
        caller: Caller,
        check: Callable[[Plan | None], None] = lambda _: None,
    ) -> Answer:
        """`check` raises to refuse the call. It follows the planning, so that an object which is
        replaced in between cannot give the plan its identity."""
        cluster = self._manager.cluster(fsid)
        known = self._manager.requests.known(caller)
        if known is not None:
            return Answer.of(RequestAccepted(known), 202)
        if resource.factory is None:
            raise MethodNotAllowed(f"{resource.name} cannot be modified")
        if not caller.dry_run:
            cluster.require_writable()
        cluster.require_contact(*resource.maps)
        try:
            plan = self._plan(cluster, resource, method, rest, attributes)
        except CalamariError as error:
            if error.status < 500:
                check(None)  # that the object has changed is the better explanation
            raise
        check(plan)
        if plan is None:
            return Answer.of(dry_run_of(None)) if caller.dry_run else Answer(304)
        call = by_hand.Call(resource.name, method, rest, attributes, plan, caller.dry_run)
        self._manager.declared.check_call(cluster.view, call)
        override = accepted_by(resource.name, method, "".join(rest[2:]), attributes)
        plan.about = plan.about or [resource.name, *rest[:1]]
        if resource.takes_json:
            parts = ["cluster", fsid, resource.name, *rest]
            caller = replace(caller, call=call_of(method, parts, attributes))
        with self._manager.guard.admitting(
            cluster.view, plan, override, together=caller.bulk_risks
        ):
            if caller.dry_run:
                return Answer.of(dry_run_of(plan))
            request = self._manager.requests.submit(fsid, plan, caller)
        return Answer.of(RequestAccepted(request), 202)

    def risks_of_bulk(
        self, resource: ClusterResource, fsid: str, updates: Mapping[str, dict[str, Any]]
    ) -> tuple[Risk, ...]:
        """Return the risks if all updates, by the object's id, are made."""
        cluster = self._manager.cluster(fsid)
        commands: list[Command] = []
        for identifier, attributes in yielding(updates.items()):
            with suppress(CalamariError):  # the object's own result reports it
                plan = self._plan(cluster, resource, "PATCH", [identifier], attributes)
                commands += plan.commands if plan else []
        guard = self._manager.guard
        return tuple(guard.judge(guard.change(cluster.view, commands)))

    def _plan(
        self,
        cluster: ClusterMonitor,
        resource: ClusterResource,
        method: str,
        rest: list[str],
        attributes: dict[str, Any],
    ) -> Plan | None:
        assert resource.factory is not None
        existing = functools.partial(self._existing, cluster, resource)
        return plan_call(
            resource.factory(cluster.view), resource, method, rest, attributes, existing
        )

    def _existing(self, cluster: ClusterMonitor, resource: ClusterResource, text: str) -> Any:
        """The id of an existing object. Raises NotFound."""
        if isinstance(resource, FetchedResource):
            resource.check(cluster.view, resource.parse_id(text))
        else:
            _find(resource, self._rows(cluster, resource), text)
        return resource.parse_id(text)

    def _valid_commands(
        self, cluster: ClusterMonitor, resource: ClusterResource, text: str
    ) -> dict[str, dict[str, list[str]]]:
        identifier = self._existing(cluster, resource, text)
        commands: list[str] = []
        if resource.factory is not None:
            commands = resource.factory(cluster.view).valid_commands([identifier])[identifier]
        more = resource.more_commands
        valid = {"valid_commands": [command for command in commands if command not in more]}
        if more:
            valid["more_commands"] = [command for command in commands if command in more]
        return {text: valid}

    def _rows(self, cluster: ClusterMonitor, resource: ClusterResource) -> Rows:
        """The rows, cached until what they depend on changes."""
        if resource.max_age is not None:
            return self._queried_rows(cluster, resource, resource.max_age)
        built = cluster.view.state(_BuiltRows)
        with built.building.setdefault(resource.name, Semaphore()):
            cached = built.cache.get(resource.name)
            if cached is not None and cached[0] == self._state(cluster, resource):
                return cached[1]
            state = self._state(cluster, resource)
            built.cache[resource.name] = state, (rows := _build(cluster, resource))
            return rows

    def _queried_rows(
        self, cluster: ClusterMonitor, resource: ClusterResource, max_age: float
    ) -> Rows:
        """Cached for `max_age` seconds; if a refresh then fails, the old rows are unconfirmed."""
        cache = cluster.view.cache(
            f"rows of {resource.name}", lambda: self._state(cluster, resource)
        )
        cached: Cached[Rows] = cache.get(None, lambda: _build(cluster, resource), max_age)
        cached.value.unconfirmed = cached.stale
        return cached.value

    def _state(self, cluster: ClusterMonitor, resource: ClusterResource) -> object:
        """The cache key: everything that the rows depend on."""
        objects = map(cluster.sync_objects.peek, (*resource.maps, *resource.also_follows))
        return (
            *((o.version, o.when) if o else None for o in objects),
            self._manager.servers.generation if resource.follows_servers else 0,
            cluster.health_log.generation if resource.follows_health_log else 0,
        )

    def _reply(
        self,
        cluster: ClusterMonitor,
        resource: ClusterResource,
        value: Any,
        rows: Rows | FetchedRows | None = None,
        identifier: str | None = None,
    ) -> Answer:
        headers = JSON | freshness(*_freshness_of(cluster, resource, rows, identifier))
        # Newer maps may have arrived while the rows were built: report the rows' own versions.
        headers[VERSION] = _versions(cluster, resource) if rows is None else rows.versions
        return Answer(
            200, value if isinstance(value, bytes) else msgspec.json.encode(value), headers
        )


def _freshness_of(
    cluster: ClusterMonitor,
    resource: ClusterResource,
    rows: Rows | FetchedRows | None = None,
    identifier: str | None = None,
) -> tuple[float | None, bool]:
    """The age of a reply in seconds, and whether it is stale."""
    if rows is not None and (resource.max_age is not None or isinstance(rows, FetchedRows)):
        age, managers = max(0.0, time.time() - rows.when), cluster.view.manager_contact
        if resource.from_osd_reports and managers.lacks_reports:
            return max(age, managers.age or 0.0), True
        return age, rows.unconfirmed or (resource.from_osd_reports and cluster.stale)
    return cluster.freshness(resource.maps_of(identifier))


def _build(cluster: ClusterMonitor, resource: ClusterResource) -> Rows:
    versions = _versions(cluster, resource)
    return Rows(resource, resource.rows(cluster.view), versions)


def _selected(resource: ClusterResource, view: ClusterView, rows: Rows, query: Query) -> Any:
    """Applies the resource's own parameters, then the generic ones."""
    found = resource.select(view, cast("Sequence[Any]", rows.value), query)
    listing = None if resource.queries_itself or resource.singleton else parse(query)
    if listing is None:
        return found
    orders = rows.orders if found is rows.value else None
    return query_rows(listing, found, resource.id_of, _row_type(resource), orders)


def _page_of(resource: FetchedResource, fetched: Fetched, query: Query) -> Any:
    """A page in the natural order fetches only its rows. A filter or sort fetches all, which are
    cached for the next page."""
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
    """From the annotation of `rows`, or else from the declaration, since the list may be empty."""
    annotation = typing.get_type_hints(type(resource).rows).get("return")
    for argument in typing.get_args(annotation):
        if isinstance(argument, type) and issubclass(argument, msgspec.Struct):
            return argument
    declared = declarations().get(resource.name)
    row = declared and (declared.listed or declared.row)
    return row if isinstance(row, type) and issubclass(row, msgspec.Struct) else None


def _versions(cluster: ClusterMonitor, resource: ClusterResource) -> str:
    held = (cluster.sync_objects.peek(sync_type) for sync_type in resource.maps)
    return ",".join(f"{o.type}={o.version}" for o in held if o is not None)


def _find(resource: ClusterResource, rows: Rows, text: str) -> Any:
    try:
        return rows.by_id[resource.parse_id(text)]
    except KeyError:
        raise NotFound.of(resource.name, text) from None
