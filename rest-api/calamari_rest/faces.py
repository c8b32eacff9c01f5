"""ResourceFace: the endpoint of a resource, from which URLs, RPC calls and the schema are derived.

`face_of` makes it from the resource's declaration. A module in `calamari_rest.resources` is needed
only for a ViewSet or URLs of its own. A resource outside the source tree builds its `FACE` itself.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, fields
from functools import cache
from typing import TYPE_CHECKING, Any

import msgspec
from django.conf import settings
from rest_framework.request import Request

from calamari_api.catalogue import declarations
from calamari_api.declaration import VERBS, Operation, Resource, ResourceBase
from calamari_api.fields import fields_of
from calamari_api.formats import CLUSTER
from calamari_api.formats import FSID as FSID
from calamari_api.formats import HOST as HOST
from calamari_api.formats import NUMBER as NUMBER
from calamari_api.formats import WORD as WORD
from calamari_api.scopes import Scope as Scope
from cthulhu.rpc import discovery

from .inputs import InputSerializer, Parameter
from .listing import Pairs, list_parameters, read_list_query
from .serializers import parameter_of, serializer_of

if TYPE_CHECKING:
    # rest_framework.views imports this module, through the permission class in the settings.
    from rest_framework.viewsets import ViewSet

COMMAND = r"[a-zA-Z_]{1,64}"
_ACTIONS = {"update": "partial_update", "delete": "destroy"}
"""The ViewSet methods of the verbs that have another name there."""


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
class ResourceFace(ResourceBase):
    """It always has `list` (a singleton: `get`); everything else is stated."""

    declaration: Resource | None = None
    create: type[InputSerializer] | None = None
    update: type[InputSerializer] | None = None
    replace: type[InputSerializer] | None = None
    """PUT creates or replaces the object with that id."""
    delete: bool = False
    deletion: type[InputSerializer] | None = None
    """The body of a DELETE, which may be left out."""
    deleting: tuple[str, ...] = ()
    """Fields of `update` that, if true, let it delete data: the role must be allowed to DELETE."""
    query: tuple[Parameter, ...] = ()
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
    replies: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    """Overrides the documented success replies of a ViewSet action, post or detail: `{"create":
    {"200": CliReply}}`; None stands for no body. Affects only the schema."""
    more_routes: tuple[Route, ...] = ()
    """Extra routes for the methods of a custom ViewSet."""
    urls: tuple[Route, ...] = ()
    """Replaces all generated routes with these, below `cluster/<fsid>`: `(Route("/pool/stats",
    {"get": "list"}),)`."""
    collection_actions: Mapping[str, str] = field(default_factory=dict)
    """Extra methods on the collection, for a custom ViewSet."""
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
            is_bare = not self.urls[0].suffix and self.is_global
            yield self.name if is_bare else f"cluster/(?P<fsid>{CLUSTER})"
            return
        if self.is_global or self.listed_globally:
            yield self.name
        if self.in_cluster:
            yield f"cluster/(?P<fsid>{CLUSTER})/{self.name}"

    @property
    def has_list(self) -> bool:
        return not self.singleton and any(r.actions.get("get") == "list" for r in self.routes())

    @property
    def superuser_methods(self) -> tuple[str, ...]:
        operations = self.declaration.operations if self.declaration else {}
        declared = (
            it for it, verb in VERBS.items() if verb in operations and operations[verb].superuser
        )
        return (*declared, *getattr(self.view, "superuser_methods", ()))

    def calls(self) -> Iterator[tuple[str, str, str]]:
        """Method, action and command of each call that does not need a superuser."""
        for route in self.routes():
            for name, action in route.actions.items():
                if name.upper() not in self.superuser_methods:
                    named = self.declaration.commands if self.declaration else self.arguments
                    commands = ("", *named) if action == "apply" else ("",)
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
        if self.format_suffix:
            yield Route(r"\.json", collection, {"format": "json"})
            yield Route(rf"{identifier}\.json", single, {"format": "json"})
        yield Route(identifier, single)


def face_of(resource: Resource, **changes: Any) -> ResourceFace:
    """`changes` are fields of ResourceFace."""
    operations, commands = resource.operations, resource.commands
    inputs = {name: serializer_of(it.input) for name, it in operations.items() if it.input}
    replies = {
        _ACTIONS.get(name, name): _replies(it) for name, it in operations.items() if it.replies
    }
    update = fields_of(resource.update.input) if resource.update and resource.update.input else ()
    only = {"post": "create"} if resource.post_only else {"get": "list"}
    derived = {
        **{each.name: getattr(resource, each.name) for each in fields(ResourceBase)},
        **{verb: inputs.get(verb) for verb in ("create", "update", "replace")},
        "delete": resource.delete is not None,
        "deletion": inputs.get("delete"),
        "deleting": tuple(each.name for each in update if each.deletes),
        "commands": bool(commands) and not resource.own_urls,
        "posts": tuple(commands) if resource.own_urls else (),
        "arguments": {name: inputs[name] for name in commands if name in inputs},
        "query": tuple(map(parameter_of, resource.query)),
        "details": {name: it.type for name, it in resource.details.items()},
        "urls": (Route("" if resource.is_global else f"/{resource.name}", only),)
        * (resource.post_only or resource.list_only),
        **changes,
    }
    derived["replies"] = replies | changes.get("replies", {})
    derived["detail_query"] = {
        name: tuple(map(parameter_of, it.query)) for name, it in resource.details.items()
    } | changes.get("detail_query", {})
    return ResourceFace(declaration=resource, **derived)


def _replies(operation: Operation) -> dict[str, Any]:
    return {str(status): body for status, body in (operation.replies or {}).items()}


@cache
def all_endpoints() -> tuple[ResourceFace, ...]:
    """Every endpoint in the tree and on `resource_path`. Raises DiscoveryError."""
    own = discovery.load(discovery.REST, settings.CALAMARI_RESOURCE_PATH)
    endpoints = []
    for name in sorted({*own, *declarations()}):
        endpoint = own[name] if name in own else face_of(declarations()[name])
        if not isinstance(endpoint, ResourceFace) or endpoint.name != name:
            raise discovery.DiscoveryError(
                f"FACE of the module {name!r} must be a ResourceFace of that name"
            )
        endpoints.append(endpoint)
    return tuple(endpoints)
