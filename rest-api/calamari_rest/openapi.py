"""Derives the OpenAPI schema from the endpoints."""

from __future__ import annotations

from functools import cache
from typing import Any

from django.conf import settings
from drf_spectacular.extensions import OpenApiAuthenticationExtension
from drf_spectacular.openapi import AutoSchema
from drf_spectacular.plumbing import ResolvedComponent
from drf_spectacular.utils import OpenApiParameter, OpenApiResponse, inline_serializer
from rest_framework import serializers
from rest_framework.fields import Field

from calamari_api.common import RequestAccepted
from calamari_api.declaration import Operation
from calamari_api.risks import Risk
from cthulhu import wire

from .bulk import bulk_serializer
from .faces import ResourceFace
from .inputs import Parameter
from .rows import described


class ProblemSerializer(serializers.Serializer[Any]):
    """An error (RFC 9457). The names of invalid fields are also top-level keys."""

    type = serializers.CharField()
    title = serializers.CharField()
    status = serializers.IntegerField()
    code = serializers.CharField(help_text="Stable, machine-readable error code")
    detail = serializers.CharField(help_text="Human-readable message")
    field = serializers.CharField(allow_null=True, help_text="The first invalid field")
    errors = serializers.DictField(  # type: ignore[assignment]
        child=serializers.ListField(child=serializers.CharField()),
        allow_null=True,
        help_text="The messages for each invalid field",
    )
    risks = serializers.ListField(
        child=described(Risk),
        required=False,
        help_text="The risks that the caller would have to accept, if that is why it was refused",
    )


RequestAcceptedSerializer = type(described(RequestAccepted))


class BulkResultSerializer(serializers.Serializer[Any]):
    id = serializers.JSONField(help_text="As submitted")
    status = serializers.IntegerField(
        help_text="HTTP status that the call would return for this object alone"
    )
    request_id = serializers.UUIDField(required=False, help_text="With 202")
    error = ProblemSerializer(required=False, help_text="With 4xx and 5xx")


class BulkSummarySerializer(serializers.Serializer[Any]):
    """The outcome for each object of a bulk call."""

    count = serializers.IntegerField(help_text="Objects submitted")
    accepted = serializers.IntegerField(help_text="Status 2xx: applied, or a request was created")
    unchanged = serializers.IntegerField(help_text="Status 304: nothing to change")
    failed = serializers.IntegerField(help_text="Status 4xx and 5xx")
    results = BulkResultSerializer(many=True, help_text="In the order submitted")


class CommandsSerializer(serializers.Serializer[Any]):
    valid_commands = serializers.ListField(child=serializers.CharField())
    more_commands = serializers.ListField(
        child=serializers.CharField(),
        required=False,
        help_text="For an OSD: commands that the original Calamari did not have",
    )


class CommandValiditySerializer(serializers.Serializer[Any]):
    valid = serializers.BooleanField()


EMPTY = OpenApiResponse(description="Done; no body")
UNCHANGED = OpenApiResponse(description="Nothing would change; no body")
NOT_MODIFIED = OpenApiResponse(description="The client's ETag is still current; no body")

IF_NONE_MATCH = OpenApiParameter(
    "If-None-Match", str, OpenApiParameter.HEADER, description="ETag of the client's cached reply"
)
IDEMPOTENCY_KEY = OpenApiParameter(
    "Idempotency-Key",
    str,
    OpenApiParameter.HEADER,
    description="A retry with the same idempotency key and body returns the first request",
)

_TITLES = {
    "list": "List",
    "retrieve": "Get one",
    "named_view": "Get",
    "create": "Create",
    "partial_update": "Update",
    "replace": "Create or replace",
    "update_singleton": "Update",
    "destroy": "Delete",
    "commands": "List commands",
    "valid_commands": "List the commands that are valid now",
    "command_is_valid": "Check whether a command is valid now",
    "apply": "Run a command",
    "bulk_update": "Bulk update",
    "bulk_destroy": "Bulk delete",
}
_READS = ("list", "retrieve", "named_view", "commands", "valid_commands", "command_is_valid")


class EndpointSchema(AutoSchema):
    """Derived from `view.endpoint` and `view.action`."""

    @property
    def _endpoint(self) -> ResourceFace:
        endpoint: ResourceFace = self.view.endpoint  # type: ignore[attr-defined]
        return endpoint

    @property
    def _action(self) -> str:
        action: str = self.view.action  # type: ignore[attr-defined]
        return action

    def get_tags(self) -> list[str]:
        return [self._endpoint.name]

    @property
    def _tail(self) -> str:
        """The last path segment, or the name of a custom action whose path ends in an argument."""
        tail = self.path.rpartition("/")[2]
        if self._action == "named_view" and tail == "{id}":  # as in used_by/pool/{id}
            return self.path.split("/")[-2]
        return self._action if self._is_own and tail.startswith("{") else tail

    def get_summary(self) -> str:
        if self._operation and not self._action.startswith("bulk_"):
            return self._operation.help
        declared = self._endpoint.declaration
        if declared and self._action == "named_view":
            return declared.details[self._tail].help
        if self._is_named:
            return self._tail.replace("_", " ").capitalize()
        return _TITLES[self._action]

    @property
    def _is_own(self) -> bool:
        """Whether the action belongs to a custom ViewSet (`more_routes`)."""
        return self._action not in _TITLES

    @property
    def _is_named(self) -> bool:
        """Whether the path has the name of a command or detail."""
        is_command = self._action == "apply" and self._tail != "{command}"
        return is_command or self._action == "named_view" or self._is_own

    @property
    def _operation(self) -> Operation | None:
        declared, command = self._endpoint.declaration, self._tail * (self._action == "apply")
        return declared.operation(self.method, command) if declared else None

    def get_description(self) -> str:  # type: ignore[override]
        return self._endpoint.help

    def get_extensions(self) -> dict[str, Any]:
        if (operation := self._operation) is None:
            return {}
        needs = [f"{self._endpoint.scope}:{each}" for each in operation.permissions]
        return {
            "x-calamari-needs": ["superuser"] if operation.superuser else needs,
            "x-calamari-retry": operation.retry.value,
        }

    def get_operation_id(self) -> str:
        scope = ["cluster"] if "{fsid}" in self.path else []
        if "{parent}" in self.path:
            scope = [self.path.split("/")[-3]]
        action = self._action
        if self._is_named:
            action = self._tail
            if self._is_own and "{id}" not in self.path:
                action = f"list_{action}"
        return "_".join([*scope, self._endpoint.name, action])

    def get_override_parameters(self) -> list[Any]:
        parameters: list[Any] = []
        if self._action in ("list", "retrieve", "named_view") and not self._endpoint.paginated:
            parameters.append(IF_NONE_MATCH)
        if self._action not in _READS and self.method != "GET":
            parameters.append(IDEMPOTENCY_KEY)
        if self._action == "list":
            parameters += [
                self._query_parameter(parameter)
                for parameter in self._endpoint.parameters
                if not parameter.flag
            ]
        if self._is_own or self._action == "named_view":
            declared = self._endpoint.detail_query.get(
                self._action if self._is_own else self._tail, ()
            )
            parameters += [self._query_parameter(parameter) for parameter in declared]
        return parameters

    def _query_parameter(self, parameter: Parameter) -> OpenApiParameter:
        schema = self._schema_of(parameter.field)
        if parameter.many:
            schema = {"type": "array", "items": schema}
        return OpenApiParameter(
            parameter.name, schema, OpenApiParameter.QUERY, description=parameter.help
        )

    def _schema_of(self, field: Any) -> dict[str, Any]:
        schema: dict[str, Any] = self._map_serializer_field(  # type: ignore[no-untyped-call]
            field, "response"
        )
        return schema

    def get_request_serializer(self) -> Any:
        if self._action == "create":
            return self._endpoint.create
        if self._action == "apply":
            return self._endpoint.arguments.get(self._tail)
        if self._action in ("partial_update", "update_singleton"):
            return self._endpoint.update
        if self._action == "replace":
            return self._endpoint.replace
        if self._action == "bulk_update" and self._endpoint.update:
            return bulk_serializer(self._endpoint, self._endpoint.update)(many=True)
        if self._action == "bulk_destroy":
            return bulk_serializer(self._endpoint, self._endpoint.deletion)(many=True)
        if self._action == "destroy":
            return self._endpoint.deletion
        return None

    def _get_request_body(self, direction: Any = "request") -> Any:
        # The superclass does not support DELETE with a body.
        method = self.method
        self.method = {"bulk_destroy": "PATCH", "destroy": "POST"}.get(self._action, method)
        try:
            return super()._get_request_body(direction)  # type: ignore[no-untyped-call]
        finally:
            self.method = method

    def get_response_serializers(self) -> Any:
        success = {status: self._reply(kind) for status, kind in self._success().items()}
        return {**success, "default": ProblemSerializer}

    def _reply(self, kind: Any) -> Any:
        if kind is None:
            return EMPTY
        if isinstance(kind, OpenApiResponse | ResolvedComponent | dict):
            return kind
        field = kind if isinstance(kind, Field) else described(kind)
        return field if isinstance(field, serializers.Serializer) else self._schema_of(field)

    def _success(self) -> dict[str, Any]:
        row = self._endpoint.row
        accepted = {"202": RequestAcceptedSerializer}
        declared = self._endpoint.replies.get(self._tail) or self._endpoint.replies.get(
            self._action
        )
        if declared is not None:
            return {
                status: accepted.get(status) if body is None else body
                for status, body in declared.items()
            }
        match self._action:
            case "list" if self._endpoint.singleton:
                return {"200": row, "304": NOT_MODIFIED}
            case "list" if self._endpoint.paginated:
                return {"200": page_of(self._endpoint)}
            case "list":
                return {"200": list_or_page(self, self._endpoint), "304": NOT_MODIFIED}
            case "retrieve":
                return {"200": row, "304": NOT_MODIFIED}
            case "named_view":
                return {"200": self._endpoint.details[self._tail], "304": NOT_MODIFIED}
            case "commands":
                return {"200": list[str]}
            case "valid_commands":
                return {"200": serializers.DictField(child=CommandsSerializer())}
            case "command_is_valid":
                return {"200": CommandValiditySerializer}
            case "apply" if self._operation and self._endpoint.posts:
                return dict(accepted)
            case "apply" if self._operation:
                return {**accepted, "304": UNCHANGED}
            case "apply" if self._endpoint.posts and self._endpoint.is_global:
                return {"200": row}
            case "destroy" if self._endpoint.is_global or "201" in self._endpoint.replies.get(
                "create", {}
            ):
                return {"204": EMPTY}  # Calamari's own data: no request is needed
            case "create" | "apply":
                return dict(accepted)
            case "bulk_update" | "bulk_destroy":
                return {"202": BulkSummarySerializer}
            case "partial_update" | "replace" | "update_singleton":
                return {**accepted, "204": EMPTY, "304": UNCHANGED}
        return {**accepted, "204": EMPTY}

    def _is_list_view(self, serializer: Any = None) -> bool:
        # _success() handles lists; the superclass would wrap them again.
        return False


def list_or_page(schema: AutoSchema, endpoint: ResourceFace) -> dict[str, Any]:
    page = schema.resolve_serializer(page_of(endpoint), "response")
    return {"oneOf": [dict(page.schema["properties"]["results"]), page.ref]}


@cache
def page_of(endpoint: ResourceFace) -> Any:
    return inline_serializer(
        f"{endpoint.title}Page",
        {
            "count": serializers.IntegerField(help_text="Rows on all pages"),
            "next": serializers.URLField(allow_null=True),
            "previous": serializers.URLField(allow_null=True),
            "results": described(endpoint.listed or endpoint.row, many=True),
        },
    )


class AuthenticationScheme(OpenApiAuthenticationExtension):  # type: ignore[no-untyped-call]
    target_class = "calamari_rest.authentication.CalamariAuthentication"
    name = ["session", "token"]

    def get_security_definition(self, auto_schema: Any) -> list[dict[str, str]]:
        return [
            {
                "type": "apiKey",
                "in": "cookie",
                "name": settings.SESSION_COOKIE_NAME,
                "description": "Cookie from auth/login. Writes also need the header X-XSRF-TOKEN, set to the "
                "value of the cookie XSRF-TOKEN.",
            },
            {
                "type": "apiKey",
                "in": "header",
                "name": "Authorization",
                "description": "`Token <token>`, from auth/token",
            },
        ]


def drop_suffixed(endpoints: list[tuple[str, str, str, Any]], **_: Any) -> list[Any]:
    """PREPROCESSING_HOOKS: the `.json` forms are for old clients and need no documentation."""
    return [endpoint for endpoint in endpoints if not endpoint[0].endswith((".json", "/"))]


def add_commands(endpoints: list[tuple[str, str, str, Any]], **_: Any) -> list[Any]:
    """PREPROCESSING_HOOKS: one route serves all commands of a resource, but each has its own body."""
    found = []
    for path, regex, method, view in endpoints:
        found.append((path, regex, method, view))
        if method == "POST" and path.endswith("/{command}") and view.cls.endpoint.declaration:
            for name in view.cls.endpoint.declaration.commands:
                found.append((path.replace("{command}", name), regex, method, view))
    return found


def add_problems(result: dict[str, Any], **_: Any) -> dict[str, Any]:
    """POSTPROCESSING_HOOKS: any operation can end with a problem, and any write with a 412."""
    # The endpoints' operations have already registered this component.
    problem = {"$ref": "#/components/schemas/Problem"}
    for item in result["paths"].values():
        _add_conditions(item, problem)
        for operation in item.values():
            operation["responses"]["default"] = {
                "description": "An error",
                "content": {"application/json": {"schema": problem}},
            }
    return result


def _add_conditions(item: dict[str, Any], problem: dict[str, str]) -> None:
    """`item` has the operations of one path."""

    def text(description: str) -> dict[str, Any]:
        return {"schema": {"type": "string"}, "description": description}

    for method in item.keys() - {"get"}:
        condition = text("Change nothing unless the object still has one of these ETags")
        parameters = item[method].setdefault("parameters", [])
        parameters.append({"in": "header", "name": wire.IF_MATCH, **condition})
        item[method]["responses"]["412"] = {
            "description": "If-Match does not hold",
            "content": {"application/json": {"schema": problem}},
        }
    read = item.get("get", {})
    if "200" in read.get("responses", ()) and (
        "304" in read["responses"] or item.keys() & {"patch", "delete"}
    ):
        read["responses"]["200"]["headers"] = {
            wire.ETAG: text("For If-Match and If-None-Match"),
            wire.ETAG_FIELDS: text("The members that If-Match compares; absent: the whole body"),
        }


def tagged(tag: str) -> AutoSchema:
    """One class per tag: `extend_schema` instantiates it again without arguments."""

    class Tagged(AutoSchema):
        def get_tags(self) -> list[str]:
            return [tag]

    return Tagged()
