"""ResourceFace: the endpoint that a module in `calamari_rest.resources` declares as `FACE`.

URL patterns, methods, RPC calls, headers and the OpenAPI schema are derived from it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import TYPE_CHECKING, Any

import msgspec
from django.conf import settings
from rest_framework.request import Request

from cthulhu.rpc import discovery

from .inputs import InputSerializer, Parameter
from .listing import Pairs, list_parameters, read_list_query
from .scopes import Scope as Scope  # endpoints import it from here

if TYPE_CHECKING:
    # rest_framework.views imports this module, through the permission class in the settings.
    from rest_framework.viewsets import ViewSet

NUMBER = r"[0-9]{1,10}"
HOST = r"[a-zA-Z0-9_.-]{1,255}"
WORD = r"[a-zA-Z0-9_-]{1,64}"
FSID = r"[a-zA-Z0-9-]{1,64}"
COMMAND = r"[a-zA-Z_]{1,64}"


@dataclass(frozen=True)
class Route:
    """A URL below a resource: HTTP method to the name of the ViewSet's method."""

    suffix: str
    actions: Mapping[str, str]
    kwargs: Mapping[str, str] = field(default_factory=dict)
    """Fixed arguments of the ViewSet's method."""

    def only_reading(self) -> Route:
        actions = {"get": self.actions["get"]}
        return Route(self.suffix, actions, self.kwargs)


@dataclass(frozen=True, kw_only=True, eq=False)
class ResourceFace:
    """The REST endpoint of one resource.

    It always has `list` (a singleton: `get`); everything else is declared.
    """

    name: str
    help: str
    """One sentence for the API's documentation."""
    scope: Scope | None = None
    """The scope that a custom role needs a grant for; None: built-in roles only."""
    combines: tuple[Scope, ...] = ()
    """Further scopes whose data it has. The backend is told which of them the caller may not read
    (`wire.HIDDEN_SCOPES`), and leaves those out."""
    row: Any
    """The type of an object: the backend's row (see `calamari_rest.rows`)."""
    listed: Any = None
    """The type of an element of the list where that is not `row`."""
    is_global: bool = False
    in_cluster: bool = False
    serves_limited: bool = False
    """Callers that are limited to some clusters may use its routes outside `cluster/<fsid>`. It
    needs an entry in `cthulhu.rpc_server.limits`."""
    id_pattern: str = NUMBER
    create: type[InputSerializer] | None = None
    update: type[InputSerializer] | None = None
    replace: type[InputSerializer] | None = None
    """PUT creates or replaces the object with that id."""
    delete: bool = False
    deleting: tuple[str, ...] = ()
    """Fields of `update` that, if true, let it delete data: the role must be allowed to DELETE."""
    read_only_in_cluster: bool = False
    """The routes below `cluster/<fsid>` are read-only."""
    listed_globally: bool = False
    """Outside `cluster/<fsid>` there is only the list."""
    query: tuple[Parameter, ...] = ()
    singleton: bool = False
    paginated: bool = False
    """The list is always paginated; other lists only on request."""
    commands: bool = False
    """Has `command`, `<id>/command` and `<id>/command/<command>`."""
    posts: tuple[str, ...] = ()
    """Commands with a URL of their own, such as `request/<id>/cancel`."""
    details: Mapping[str, Any] = field(default_factory=dict)
    """Named views of an object, such as a mon's `status`, to their types."""
    detail_query: Mapping[str, tuple[Parameter, ...]] = field(default_factory=dict)
    """Name of a detail to the query parameters that it takes."""
    arguments: Mapping[str, type[InputSerializer]] = field(default_factory=dict)
    """Command to the serializer of its body, for the commands that have one."""
    below: Mapping[str, str] = field(default_factory=dict)
    """Parent resources that this one is also nested under, to the name of the parent's id.

    `{"server": "fqdn"}` on a global resource adds the list `server/<fqdn>/event`, filtered by
    `fqdn`. `{"pool": "pool"}` on a cluster resource adds `cluster/<fsid>/pool/<pool>/pg` with all
    routes; the parent's id becomes the query parameter, or the new object's field, of that name.
    """
    replies: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """Overrides the documented success replies of a ViewSet action, post or detail: `{"create":
    {"200": CliReply}}`. Affects only the schema."""
    timeout: float | None = None
    """RPC timeout in seconds, if 30 is too short."""
    more_routes: tuple[Route, ...] = ()
    """Extra routes for the methods of a custom ViewSet."""
    urls: tuple[Route, ...] = ()
    """Replaces all generated routes with these, below `cluster/<fsid>`: `(Route("/pool/stats",
    {"get": "list"}),)`."""
    format_suffix: bool = False
    """Also served at `<url>.json`, as the original does for clusters and users."""
    collection_actions: Mapping[str, str] = field(default_factory=dict)
    """Extra methods on the collection, for a custom ViewSet."""
    bulk: bool = True
    """Offer PATCH and DELETE on the collection too. False if the ViewSet has a per-object rule that
    a bulk call would bypass."""
    view: type[ViewSet] | None = None
    """A subclass of `viewsets.ResourceViewSet`."""

    def __post_init__(self) -> None:
        if isinstance(self.row, type) and issubclass(self.row, msgspec.Struct):
            for serializer in filter(None, (self.create, self.update, self.replace)):
                serializer.row = self.row

    @property
    def parameters(self) -> tuple[Parameter, ...]:
        """Query parameters of the list: the declared ones and the common ones."""
        if self.singleton:
            return self.query
        return self.query + list_parameters(self.listed or self.row, self.query)

    @property
    def title(self) -> str:
        return "".join(part.title() for part in self.name.split("_"))

    def list_query(self, request: Request) -> Pairs:
        """The filters, sorting and paging in a request for the list. Raises ValidationError."""
        if self.singleton or not request.query_params:
            return []
        return read_list_query(request, self.listed or self.row, self.query)

    def prefixes(self) -> Iterator[str]:
        if self.urls:
            yield f"cluster/(?P<fsid>{FSID})"
            return
        if self.is_global or self.listed_globally:
            yield self.name
        if self.in_cluster:
            yield f"cluster/(?P<fsid>{FSID})/{self.name}"

    @property
    def has_list(self) -> bool:
        return not self.singleton and any(r.actions.get("get") == "list" for r in self.routes())

    def calls(self) -> Iterator[tuple[str, str, str]]:
        """Method, action and command of each call that does not need a superuser."""
        for route in self.routes():
            for name, action in route.actions.items():
                if name.upper() not in getattr(self.view, "superuser_methods", ()):
                    commands = ("", *self.arguments) if action == "apply" else ("",)
                    yield from ((name.upper(), action, command) for command in commands)

    def routes(self) -> Iterator[Route]:
        """Below each prefix; the more specific ones first."""
        if self.urls:
            yield from self.urls
            return
        yield from self.more_routes
        if self.singleton:
            only = {"get": "list", **self.collection_actions}
            yield Route("", only | ({"patch": "update_singleton"} if self.update else {}))
            return
        identifier = f"/(?P<id>{self.id_pattern})"
        if self.commands:
            yield Route("/command", {"get": "commands"})
            yield Route(f"{identifier}/command", {"get": "valid_commands"})
            yield Route(
                f"{identifier}/command/(?P<command>{COMMAND})",
                {"get": "command_is_valid", "post": "apply"},
            )
        for name in self.posts:
            yield Route(f"{identifier}/{name}", {"post": "apply"}, {"command": name})
        for name in self.details:
            yield Route(f"{identifier}/{name}", {"get": "named_view"}, {"detail": name})
        collection = {"get": "list"}
        if self.bulk and self.update:
            collection["patch"] = "bulk_update"
        if self.bulk and self.delete:
            collection["delete"] = "bulk_destroy"
        collection |= self.collection_actions
        if self.create:
            collection["post"] = "create"
        yield Route("", collection)
        single = {"get": "retrieve"}
        if self.update:
            single["patch"] = "partial_update"
        if self.replace:
            single["put"] = "replace"
        if self.delete:
            single["delete"] = "destroy"
        yield Route(identifier, single)
        if self.format_suffix:
            yield Route(r"\.json", collection, {"format": "json"})
            yield Route(rf"{identifier}\.json", single, {"format": "json"})


@cache
def all_endpoints() -> tuple[ResourceFace, ...]:
    """Every endpoint in the tree and on `resource_path`. Raises DiscoveryError."""
    endpoints = []
    loaded = discovery.load(discovery.REST, settings.CALAMARI_RESOURCE_PATH)
    for name, endpoint in loaded.items():
        if not isinstance(endpoint, ResourceFace) or endpoint.name != name:
            raise discovery.DiscoveryError(
                f"FACE of the module {name!r} must be a ResourceFace of that name"
            )
        endpoints.append(endpoint)
    return tuple(endpoints)
