"""The base classes of resource backends (docs/dev/adding-a-resource.md).

A module in `cthulhu.resources` has `RESOURCE`, an instance of a class below. The module of the same
name in `calamari_api.resources` declares its rows, inputs and operations.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, ClassVar

import msgspec

from calamari_api.catalogue import declarations
from calamari_api.common import RequestAccepted
from calamari_api.formats import NUMBER

from .cluster.sync_objects import SyncType
from .cluster.view import ClusterView
from .errors import CommandNotValid, Invalid, MethodNotAllowed, NotFound, StateUnknown
from .history.history import History
from .manager import Manager
from .requests.caller import Caller as Caller
from .requests.factory import RequestFactory, input_of
from .requests.plan import Plan
from .rpc import discovery

Query = dict[str, list[str]]
"""A query string: name to all its values."""
ONLY_CLUSTERS, ONLY_HOSTS = "only_cluster", "only_host"
"""In the query of a list that pages itself, for a limited caller (`rpc_server/limits`)."""


def integer_of(name: str, text: str) -> int:
    """An integer query parameter. Raises Invalid."""
    if not (text.isascii() and text.isdigit() and len(text) <= 10):
        raise Invalid(f"{name} must be an integer", field=name)
    return int(text)


def time_of(name: str, query: Query) -> datetime | None:
    """A time in a query; without a zone it is in UTC. Raises Invalid."""
    if name not in query:
        return None
    try:
        given = datetime.fromisoformat(query[name][-1])
        return given.astimezone(UTC) if given.tzinfo else given.replace(tzinfo=UTC)
    except (ValueError, OverflowError):
        raise Invalid("Must be a time such as 2026-01-31T08:00:00Z", field=name) from None


@dataclass(frozen=True)
class Result:
    """A synchronous reply: its status and the object to encode (None: empty body)."""

    status: int
    body: Any = None

    @classmethod
    def accepted(cls, request_id: str) -> Result:
        return cls(202, RequestAccepted(request_id))


class Backend:
    """What all resources have."""

    name: ClassVar[str]
    """That of its module. Only a resource outside the source tree has to state it."""
    id_field: ClassVar[str] = "id"
    singleton: ClassVar[bool] = False
    """One object and no ids, such as `osd_config`. A declaration sets it."""
    also_follows: ClassVar[tuple[SyncType, ...]] = ()
    """Maps that change some words of the rows, but neither their version nor their age."""

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        package, _, module = cls.__module__.rpartition(".")
        if package == discovery.SERVICE.package:
            cls.name = module
            if declared := declarations().get(module):  # `discover` reports a missing one
                cls.singleton = declared.singleton

    def id_of(self, row: Any) -> Any:
        """A row's unique key, in list order; needed for paging."""
        return getattr(row, self.id_field)

    def row_among(self, rows: Iterable[Any], identifier: Any) -> Any:
        """Raises NotFound."""
        for row in rows:
            if self.id_of(row) == identifier:
                return row
        raise NotFound.of(self.name, identifier)

    def numeric_id(self, text: str, digits: int = 10) -> int:
        """Raises NotFound."""
        if not (text.isascii() and text.isdigit() and len(text) <= digits):
            raise NotFound.of(self.name, text)
        return int(text)


class ClusterResource(Backend, ABC):
    """A resource whose rows are computed from one cluster's maps, and cached per map version."""

    maps: ClassVar[tuple[SyncType, ...]]
    """The maps that the rows depend on."""
    follows_servers: ClassVar[bool] = False
    """The rows also change when a server or a service on it changes."""
    follows_health_log: ClassVar[bool] = False
    """The rows also change when the reason for a health mute is recorded."""
    factory: ClassVar[type[RequestFactory] | None] = None
    commands: ClassVar[tuple[str, ...]] = ()
    """Only for a resource without a declaration."""
    more_commands: ClassVar[tuple[str, ...]] = ()
    """Commands listed in a separate field, because the original's clients show a button for each
    one in `valid_commands`."""
    max_age: ClassVar[float | None] = None
    """Seconds to cache rows that need a query (`view.ask`); None if they depend only on maps. Any
    request that changes the cluster expires them."""
    from_osd_reports: ClassVar[bool] = False
    """The queried rows are stale while the OSDs' reports are, although Ceph still answers."""
    takes_json: ClassVar[bool] = True
    """Writes have a JSON body, so the API call can be stored and repeated."""
    queries_itself: ClassVar[bool] = False
    """`select` does its own filtering, sorting, field selection and paging in place of
    `cthulhu.listing`, and may return `{"count", "results"}`."""

    @abstractmethod
    def rows(self, view: ClusterView) -> Sequence[msgspec.Struct] | msgspec.Struct:
        """All rows in the order of their ids (for a singleton: the one object)."""

    def judged(self, view: ClusterView, row: Any, is_stale: bool) -> Any:
        """For a singleton whose verdict changes without its maps: the cached row as it is now."""
        return row

    def rows_at(self, history: History, past: ClusterView, when: datetime) -> Any:
        """For a resource that declares the parameter `AT`. `past` has the OSD map of that time."""
        return self.rows(past)

    def listed_commands(self) -> list[str]:
        declared = declarations().get(self.name)
        names = declared.commands if declared else self.commands
        return [name for name in names if name not in self.more_commands]

    def parse_id(self, text: str) -> Any:
        """The id in the URL, in the rows' type: a number, unless the declaration has another
        `id_pattern`. Raises NotFound."""
        if (declared := declarations().get(self.name)) and declared.id_pattern != NUMBER:
            return text
        return self.numeric_id(text)

    def maps_of(self, identifier: str | None) -> Sequence[SyncType]:
        """The maps whose age is that of one object, or of the list."""
        return self.maps

    def one(self, view: ClusterView, row: Any) -> Any:
        """The reply to a GET of one object: its row, or JSON as bytes."""
        return row

    def unshown(self, view: ClusterView, row: Any) -> Any:
        """What an object's ETag covers beside its row (`Tag.of`)."""
        return None

    def select(self, view: ClusterView, rows: Sequence[Any], query: Query) -> Sequence[Any]:
        """The rows that match the endpoint's own parameters (`query=`). Raises Invalid.

        Generic filters, sorting, field selection and paging are applied afterwards.
        """
        return rows

    def template(self, view: ClusterView) -> Any:
        """Defaults for a new object (`?defaults`)."""
        raise MethodNotAllowed(f"{self.name} has no defaults")

    def detail(self, view: ClusterView, identifier: str, name: str, query: Query) -> Any:
        """A sub-resource of one object, such as `mon/<id>/status`."""
        raise NotFound.of(self.name, f"{identifier}/{name}")


@dataclass(frozen=True)
class Fetched:
    """The result of a fetch: a sequence of rows, or one row."""

    value: Any
    age: Callable[[], tuple[float, bool]]
    """Called after the rows are read: epoch seconds of the oldest, and whether any is stale."""
    row_type: type[msgspec.Struct] | None = None
    """The type of these rows, if it differs from that of `rows`."""
    detailed: tuple[int, int] | None = None
    """Of a list whose details follow its names: how many rows have them, and how many there are,
    before any filter."""
    is_behind: Callable[[], bool] | None = None
    """Of rows that stay cached after a change of the maps: whether any predates such a change.
    Called after the rows are read."""


class FetchedResource(ClusterResource):
    """A resource with too many rows to cache: each call fetches those that it needs."""

    maps: ClassVar[tuple[SyncType, ...]] = ()
    factory_checks: ClassVar[bool] = False
    """The factory reads the object from the cluster itself, so `check` need not look for it."""

    @abstractmethod
    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        """The matching rows in the order of `id_of`, ideally as a lazy sequence that can locate a
        row without fetching it (`cthulhu.listing.rows.Placed`)."""

    def rows(self, view: ClusterView) -> Any:
        return self.fetch(view, {}).value

    def fetch_one(self, view: ClusterView, identifier: Any) -> Fetched:
        """One row, by default from the whole list. Raises NotFound."""
        fetched = self.fetch(view, {})
        return Fetched(self.row_among(fetched.value, identifier), fetched.age)

    def current(self, view: ClusterView, identifier: Any) -> Any:
        """The row as it is now, for `If-Match`; it may lack its usage. The maps have just been
        fetched, and the query caches have expired. Raises NotFound or a 503."""
        fetched = self.fetch_one(view, identifier)
        if fetched.age()[1]:
            raise StateUnknown.of(f"{self.name} {identifier}")
        return fetched.value

    def check(self, view: ClusterView, identifier: Any) -> None:
        """Raises NotFound unless there is such an object."""
        if not self.factory_checks:
            self.fetch_one(view, identifier)


@dataclass(frozen=True)
class LastKnown:
    """Wraps a result of `list` that is served as stale because the cluster does not respond."""

    value: Any


class ServiceResource(Backend, ABC):
    """A resource that cthulhu itself keeps: servers, events, requests, minion keys, clusters.

    `fsid` is set only for URLs under `cluster/<fsid>`. A verb that is not overridden returns 405.
    `attributes` and `arguments` are as for a RequestFactory. A repeat of an operation that is
    declared `WITH_KEY` gets the first request, and does not reach the verb.
    """

    maps: ClassVar[tuple[SyncType, ...]] = ()
    """The maps that the rows depend on; the stream announces their changes."""
    queries_itself: ClassVar[bool] = False
    """`list` does its own filtering, sorting, field selection and paging, as for database
    tables."""

    @abstractmethod
    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """All rows that match the endpoint's own parameters."""

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        raise NotFound.of(self.name, identifier)

    def one(self, manager: Manager, fsid: str | None, identifier: str, query: Query) -> Any:
        """The reply to a GET of one object. Override it if that depends on the query."""
        return self.get(manager, fsid, identifier)

    def unshown(self, manager: Manager, identifier: str) -> Any:
        """What an object's ETag covers beside its row (`Tag.of`)."""
        return None

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> Any:
        """A sub-resource of one object, such as `server/<fqdn>/doctor`; `name` may have slashes."""
        raise NotFound.of(self.name, f"{identifier}/{name}")

    def create(self, manager: Manager, fsid: str | None, attributes: Any, caller: Caller) -> Result:
        raise MethodNotAllowed(f"{self.name} cannot be created")

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: Any,
        caller: Caller,
    ) -> Result:
        raise MethodNotAllowed(f"{self.name} cannot be modified")

    def replace(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: Any,
        caller: Caller,
    ) -> Result:
        """Create or replace the object with this id."""
        raise MethodNotAllowed(f"{self.name} cannot be replaced")

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        raise MethodNotAllowed(f"{self.name} cannot be deleted")

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        attributes: Any,
    ) -> Sequence[str]:
        """The command lines for a dry run; `rest` is the path below the resource."""
        raise MethodNotAllowed(f"{method} on {self.name} has no equivalent Ceph command")

    def before_bulk(
        self, manager: Manager, fsid: str | None, verb: str, objects: Sequence[dict[str, Any]]
    ) -> None:
        """Raises to reject a whole bulk PATCH or DELETE before any of it is executed."""

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: Any,
        caller: Caller,
    ) -> Result:
        raise CommandNotValid(f"{command} not valid on {identifier}")


AnyResource = ClusterResource | ServiceResource


def discover(resource_path: Sequence[Path]) -> dict[str, AnyResource]:
    """All resources by name. Raises DiscoveryError."""
    discovery.require_pairs(resource_path)
    found: dict[str, AnyResource] = {}
    for name, resource in discovery.load(discovery.SERVICE, resource_path).items():
        if not isinstance(resource, AnyResource):
            raise discovery.DiscoveryError(f"RESOURCE of {name!r} is not a resource")
        if resource.name != name:
            raise discovery.DiscoveryError(
                f"The module {name!r} defines the resource {resource.name!r}: names must agree"
            )
        found[name] = resource
    return found


def plan_call(
    factory: RequestFactory,
    resource: ClusterResource,
    method: str,
    rest: list[str],
    attributes: dict[str, Any],
    existing: Callable[[str], Any],
) -> Plan | None:
    """The plan for an API call; `rest` is its path below the resource.

    `existing` parses the id of an existing object, or raises NotFound.
    """
    is_command = method == "POST" and len(rest) == 3 and rest[1] == "command"
    command = rest[2] if is_command else ""
    given = input_of(resource.name, method, command, attributes)
    if method == "POST" and not rest:
        return factory.create(given)
    if method == "PATCH" and not rest and resource.singleton:
        return factory.update(None, given)
    if method == "PATCH" and len(rest) == 1:
        return factory.update(existing(rest[0]), given)
    if method == "PUT" and len(rest) == 1:
        return factory.replace(resource.parse_id(rest[0]), given)
    if method == "DELETE" and len(rest) == 1:
        return factory.delete(existing(rest[0]))
    if is_command:
        identifier = existing(rest[0])
        if command not in factory.valid_commands([identifier])[identifier]:
            refusal = f"{command} not valid on {identifier}"
            why = factory.why_not_valid(identifier, command)
            raise CommandNotValid(f"{refusal}: {why}" if why else refusal)
        return factory.apply(identifier, command, given)
    raise MethodNotAllowed(f"{method} is not possible on {'/'.join([resource.name, *rest])}")
