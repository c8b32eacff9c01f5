"""Resource and Operation: all that the entry points need to know about a resource.

The routes, serializers, permissions and schema of the REST API, the client's table of operations
and the argument that a RequestFactory gets are derived from them.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from functools import cached_property
from typing import Any

from .formats import NUMBER
from .inputs import Input
from .risks import RisksOnly
from .scopes import Permission, Scope


class Retry(StrEnum):
    """Whether a client may send a call again when it has got no reply."""

    ALWAYS = "always"
    """The call changes nothing."""
    WITH_KEY = "with_key"
    """With the same Idempotency-Key, the second call returns the request of the first."""
    NEVER = "never"


READ, CREATE, UPDATE, DELETE = Permission
ALWAYS, WITH_KEY, NEVER = Retry

OR_REQUEST = {202: None}


@dataclass(frozen=True)
class Operation:
    """A call other than GET."""

    help: str
    """What it does, in the imperative."""
    needs: Permission | tuple[Permission, ...]
    """What a custom role must have for the resource's scope."""
    retry: Retry
    input: type[Input] | None = None
    """Its body. Without one, it takes only `accept_risks`, or ignores a body if it is harmless."""
    replies: Mapping[int, Any] | None = None
    """Each status of success, with the type of its body. None: the call becomes a request (202).
    With `OR_REQUEST` among them, it does so only for some objects."""
    superuser: bool = False
    """No role is enough."""
    harmless: str = ""
    """Why it can never block I/O, lose data or redundancy, lock out a client, or widen access.
    Without a reason, its input must be an `AcceptsRisks`, and a test must show it refused."""

    def __post_init__(self) -> None:
        if self.input is None and not self.harmless:
            object.__setattr__(self, "input", RisksOnly)

    @property
    def permissions(self) -> tuple[Permission, ...]:
        return self.needs if isinstance(self.needs, tuple) else (self.needs,)


@dataclass(frozen=True)
class Parameter:
    """A query parameter. A `list` type may be given several times."""

    name: str
    type: Any
    """As for the field of an Input."""
    help: str
    flag: bool = False
    """Only its presence matters."""


@dataclass(frozen=True)
class Detail:
    """A named view of an object, such as the `status` of a monitor."""

    help: str
    type: Any
    query: tuple[Parameter, ...] = ()


@dataclass(frozen=True, kw_only=True, eq=False)
class ResourceBase:
    """What a resource is, and where its URLs are."""

    name: str
    help: str
    """For the API's documentation."""
    scope: Scope | None = None
    """The scope that a custom role needs a grant for; None: built-in roles only."""
    combines: tuple[Scope, ...] = ()
    """Further scopes whose data it has. The backend is told which of them the caller may not read
    (`wire.HIDDEN_SCOPES`), and leaves those out."""
    hides_objects: bool = False
    """It leaves out whole objects of those scopes, so a command on one of them is refused too."""
    row: Any
    """The type of an object."""
    listed: Any = None
    """The type of an element of the list where that is not `row`."""
    is_global: bool = False
    in_cluster: bool = False
    serves_limited: bool = False
    """Callers that are limited to some clusters may use its routes outside `cluster/<fsid>`. It
    needs an entry in `cthulhu.rpc_server.limits`."""
    id_pattern: str = NUMBER
    read_only_in_cluster: bool = False
    """The routes below `cluster/<fsid>` are read-only."""
    listed_globally: bool = False
    """Outside `cluster/<fsid>` there is only the list."""
    singleton: bool = False
    paginated: bool = False
    """The list is always paginated; other lists only on request."""
    below: Mapping[str, str] = field(default_factory=dict)
    """Parent resources that this one is also nested under, to the name of the parent's id.

    `{"server": "fqdn"}` on a global resource adds the list `server/<fqdn>/event`, filtered by
    `fqdn`. `{"pool": "pool"}` on a cluster resource adds `cluster/<fsid>/pool/<pool>/pg` with all
    routes; the parent's id becomes the query parameter, or the new object's field, of that name.
    """
    timeout: float | None = None
    """RPC timeout in seconds, if 30 is too short."""
    format_suffix: bool = False
    """Also served at `<url>.json`, as the original does for clusters and users."""
    bulk: bool = True
    """Offer PATCH and DELETE on the collection too. False if there is a rule for each object that a
    bulk call would bypass."""
    identity: str = ""
    """The members that tell an object from a later one with its id, separated by spaces; `a.b` is a
    nested member. The ETag covers these, `id`, and each member with the name of an input field."""
    written: str = ""
    """Further members that the ETag covers: those that a command or another field changes."""
    unmeasured: bool = False
    """Its objects have no usage or age, so their ETags can follow the whole body and allow a 304."""


@dataclass(frozen=True, kw_only=True, eq=False)
class Resource(ResourceBase):
    query: tuple[Parameter, ...] = ()
    """The parameters of its list, beside the filters that follow from the row."""
    details: Mapping[str, Detail] = field(default_factory=dict)
    create: Operation | None = None
    update: Operation | None = None
    replace: Operation | None = None
    """PUT creates or replaces the object with that id."""
    delete: Operation | None = None
    commands: Mapping[str, Operation] = field(default_factory=dict)
    """Each is a POST to `<id>/command/<name>`."""
    own_urls: bool = False
    """Its commands are at `<id>/<name>` instead."""
    internal_commands: Mapping[str, Operation] = field(default_factory=dict)
    """They have no URL and no command line: only the web process calls them."""
    post_only: bool = False
    """It has no objects: `create` is its only call."""
    list_only: bool = False

    @cached_property
    def operations(self) -> Mapping[str, Operation]:
        """By the name of the verb or command."""
        verbs = {name: getattr(self, name) for name in VERBS.values()}
        return {name: it for name, it in verbs.items() if it} | dict(self.commands)

    def operation(self, method: str, command: str = "") -> Operation | None:
        """None if there is no such call."""
        if method == "POST" and command:
            return self.commands.get(command) or self.internal_commands.get(command)
        return self.operations.get(VERBS.get(method, ""))


VERBS = {"POST": "create", "PATCH": "update", "PUT": "replace", "DELETE": "delete"}
