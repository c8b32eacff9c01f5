"""What a resource is on the service side. `docs/adding-a-resource.md` walks through one.

A module in `cthulhu.resources` holds the typed rows of one resource, its RequestFactory when
it can be changed, and `RESOURCE = <an instance of a class below>`. Its twin of the same name
in `calamari_rest.resources` is the REST face. Both are discovered.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, ClassVar

import msgspec

from .cluster.sync_objects import SyncType
from .cluster.view import ClusterView
from .errors import CommandNotValid, Invalid, MethodNotAllowed, NotFound
from .manager import Manager
from .requests.caller import Caller as Caller
from .requests.factory import RequestFactory
from .requests.plan import Plan
from .rpc import discovery

Query = dict[str, list[str]]
"""A query string: name to all its values."""


def integer_of(name: str, text: str) -> int:
    """A value of a query that must be a whole number. Raises Invalid with the parameter's name."""
    if not (text.isascii() and text.isdigit() and len(text) <= 10):
        raise Invalid(f"{name} must be an integer", field=name)
    return int(text)


@dataclass(frozen=True)
class Result:
    """A reply that is not a request: its status and the object to encode (None: empty body)."""

    status: int
    body: Any = None


class ClusterResource(ABC):
    """A resource whose rows are computed from the maps of one cluster.

    The rows of one version of `maps` are computed, and encoded, once.
    """

    name: ClassVar[str]
    maps: ClassVar[tuple[SyncType, ...]]
    """A new version of one of these makes new rows."""
    follows_servers: ClassVar[bool] = False
    """The rows also change when a server or a service on it changes."""
    follows_health_log: ClassVar[bool] = False
    """The rows also change when somebody's reason for muting a health check is noted."""
    factory: ClassVar[type[RequestFactory] | None] = None
    commands: ClassVar[tuple[str, ...]] = ()
    more_commands: ClassVar[tuple[str, ...]] = ()
    """Commands that are told in a field of their own: clients written for the original make a
    button of each in `valid_commands`."""
    max_age: ClassVar[float | None] = None
    """Seconds for which rows that are asked of the cluster (`view.ask`) are kept; None for rows
    that follow from the maps alone. A request that changes something makes them old at once."""
    singleton: ClassVar[bool] = False
    """One object and no ids, such as `osd_config`."""
    takes_json: ClassVar[bool] = True
    """What changes it comes as JSON: then the call can be told, and sent again."""
    queries_itself: ClassVar[bool] = False
    """`select` also does what `cthulhu.listing` does for all others: filters by field, `sort`,
    `fields`, and pages (its answer may be `{"count", "results"}`). For rows that come in pages."""

    @abstractmethod
    def rows(self, view: ClusterView) -> Sequence[msgspec.Struct] | msgspec.Struct:
        """All rows in the order of their ids (for a singleton: the one object)."""

    def parse_id(self, text: str) -> Any:
        """The id in the URL as the rows have it; NotFound when it cannot be one."""
        if not text.isascii() or not text.isdigit() or len(text) > 10:
            raise NotFound.of(self.name, text)
        return int(text)

    def id_of(self, row: Any) -> Any:
        return row.id

    def one(self, view: ClusterView, row: Any) -> Any:
        """What a GET of one object answers: its row, or JSON as bytes."""
        return row

    def select(self, view: ClusterView, rows: Sequence[Any], query: Query) -> Sequence[Any]:
        """The rows that the query asks for. Raises Invalid for a query that makes no sense.

        Only for parameters that the face declares (`query=`): filters by field, sorting, choosing
        fields and paging are done afterwards, for all resources alike.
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
    """What a call needed of a FetchedResource. `value` is a sequence of rows, or one row."""

    value: Any
    age: Callable[[], tuple[float, bool]]
    """Asked once the rows have been read: epoch seconds of the oldest of them, and whether they
    could not be fetched again though they are old."""
    row_type: type[msgspec.Struct] | None = None
    """Of these rows, where it is not that of all (`rows`)."""


class FetchedResource(ClusterResource):
    """A resource with too many rows to keep: those that a call needs are fetched for it."""

    @abstractmethod
    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        """The rows that the query asks for; best a sequence that fetches what is read of it, and
        (`cthulhu.listing.rows.Placed`) knows a row's place without fetching it. In the order of
        `id_of`."""

    @abstractmethod
    def fetch_one(self, view: ClusterView, identifier: Any) -> Fetched:
        """One row. Raises NotFound."""

    def check(self, view: ClusterView, identifier: Any) -> None:
        """Raises NotFound unless there is such an object."""
        self.fetch_one(view, identifier)


@dataclass(frozen=True)
class LastKnown:
    """What `list` knows of a cluster that does not answer: served as stale."""

    value: Any


class ServiceResource(ABC):
    """A resource that cthulhu itself keeps: servers, events, requests, minion keys, clusters.

    `fsid` is None for the global form; the form below `cluster/<fsid>` has it. A verb that is
    not overridden answers 405.
    """

    name: ClassVar[str]
    commands: ClassVar[tuple[str, ...]] = ()
    maps: ClassVar[tuple[SyncType, ...]] = ()
    """Maps of which a new version changes the rows: the stream says so."""
    queries_itself: ClassVar[bool] = False
    """`list` also filters by field, sorts, chooses fields and pages, which `cthulhu.listing` does
    for all others. For rows that are in the database."""

    def id_of(self, row: Any) -> Any:
        """What tells rows apart, in the order of the list; pages need it."""
        return row.id

    @abstractmethod
    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """All rows that the parameters of the face ask for."""

    @abstractmethod
    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any: ...

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> Any:
        """A sub-resource of one object, such as `server/<fqdn>/doctor`; `name` may hold slashes."""
        raise NotFound.of(self.name, f"{identifier}/{name}")

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        raise MethodNotAllowed(f"{self.name} cannot be created")

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        raise MethodNotAllowed(f"{self.name} cannot be modified")

    def replace(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        """Make the object of this id so, whether or not it is there."""
        raise MethodNotAllowed(f"{self.name} cannot be replaced")

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        raise MethodNotAllowed(f"{self.name} cannot be deleted")

    def commands_for(
        self,
        manager: Manager,
        fsid: str | None,
        method: str,
        rest: Sequence[str],
        attributes: dict[str, Any],
    ) -> Sequence[str]:
        """The commands that a call would run, as one would type them; `rest` is its path below the
        resource. Nothing is changed."""
        raise MethodNotAllowed(f"What {method} does to a {self.name} is no command")

    def before_bulk(  # noqa: B027 - most have nothing to check
        self, manager: Manager, fsid: str | None, verb: str, objects: Sequence[dict[str, Any]]
    ) -> None:
        """Raises when a bulk PATCH or DELETE must not be begun at all, instead of failing in part."""

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: dict[str, Any],
        caller: Caller,
    ) -> Result:
        raise CommandNotValid(f"{command} not valid on {identifier}")


AnyResource = ClusterResource | ServiceResource


def discover(resource_path: Sequence[Path]) -> dict[str, AnyResource]:
    """All resources by name. Raises DiscoveryError."""
    discovery.require_twins(resource_path)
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
    """What the factory makes of a call; `rest` is its path below the resource.

    `existing` is given the text of an id and answers that of an object that is there, or raises NotFound.
    """
    if method == "POST" and not rest:
        return factory.create(attributes)
    if method == "PATCH" and not rest and resource.singleton:
        return factory.update(None, attributes)
    if method == "PATCH" and len(rest) == 1:
        return factory.update(existing(rest[0]), attributes)
    if method == "PUT" and len(rest) == 1:
        return factory.replace(resource.parse_id(rest[0]), attributes)
    if method == "DELETE" and len(rest) == 1:
        return factory.delete(existing(rest[0]))
    if method == "POST" and len(rest) == 3 and rest[1] == "command":
        identifier, command = existing(rest[0]), rest[2]
        if command not in factory.valid_commands([identifier])[identifier]:
            raise CommandNotValid(f"{command} not valid on {identifier}")
        return factory.apply(identifier, command, attributes)
    raise MethodNotAllowed(f"{method} is not possible on {'/'.join([resource.name, *rest])}")
