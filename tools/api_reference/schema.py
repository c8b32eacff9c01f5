"""An OpenAPI document, grouped by resource."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

PREFIX = "/api/v2/"
METHODS = ("get", "post", "put", "patch", "delete")
LIST_WORDS = ("page", "page_size", "limit", "cursor", "sort", "fields")
HEADERS = ("If-None-Match", "Idempotency-Key")
"""Cacheable reads accept the first, all writes the second."""
_FILTER = "Only rows in which"
Schema = Mapping[str, Any]


@dataclass(frozen=True)
class Field:
    """One member of an object: what it is called, what it can be, what it means."""

    name: str
    type: str
    required: bool
    meaning: str


@dataclass(frozen=True)
class Reply:
    """One successful reply. `type` is the name of the schema, empty without a body."""

    status: str
    type: str
    meaning: str


@dataclass(frozen=True)
class Operation:
    """One method of one path. `path` is below /api/v2/."""

    method: str
    path: str
    summary: str
    help: str
    parameters: tuple[Field, ...]
    filters: tuple[str, ...]
    is_list: bool
    body: tuple[Field, ...]
    body_is_list: bool
    replies: tuple[Reply, ...]


@dataclass
class Resource:
    """What one page is about. `objects`: schema name to its members, for those in replies."""

    name: str
    operations: list[Operation] = field(default_factory=list)
    objects: dict[str, tuple[Field, ...]] = field(default_factory=dict)


class Document:
    """Reads a document; references are followed."""

    def __init__(self, document: Schema) -> None:
        self._paths: Mapping[str, Any] = document["paths"]
        self._schemas: Mapping[str, Any] = document["components"]["schemas"]

    def resources(self) -> list[Resource]:
        """By name. An operation belongs to its first tag."""
        found: dict[str, Resource] = {}
        for path, item in self._paths.items():
            for method in METHODS:
                if method in item:
                    described = item[method]
                    name = described["tags"][0]
                    resource = found.setdefault(name, Resource(name))
                    resource.operations.append(self._operation(method, path, described))
                    self._collect(resource, described)
        return [found[name] for name in sorted(found)]

    def _operation(self, method: str, path: str, described: Schema) -> Operation:
        parameters = described.get("parameters", [])
        accepted = [item for item in parameters if item["in"] in ("query", "header")]
        filters = [item["name"] for item in accepted if _is_filter(item)]
        everywhere = (*LIST_WORDS, *HEADERS)
        own = [item for item in accepted if not _is_filter(item) and item["name"] not in everywhere]
        body = _content(described.get("requestBody", {}))
        return Operation(
            method.upper(),
            path.removeprefix(PREFIX),
            described.get("summary", ""),
            described.get("description", ""),
            tuple(
                Field(
                    item["name"],
                    self._type(item["schema"]),
                    item.get("required", False),
                    item.get("description", ""),
                )
                for item in own
            ),
            tuple(filters),
            any(item["name"] == "page" for item in accepted),
            self.fields(body),
            body.get("type") == "array",
            tuple(self._replies(described["responses"])),
        )

    def _replies(self, responses: Schema) -> Iterable[Reply]:
        for status, reply in responses.items():
            if status != "default":
                schema = _content(reply)
                yield Reply(
                    status, self._type(schema) if schema else "", reply.get("description", "")
                )

    def fields(self, schema: Schema) -> tuple[Field, ...]:
        """The members of an object, or of the elements of a list."""
        schema = schema.get("items", schema)
        if "$ref" in schema:
            schema = self._schemas[_name(schema)]
        required = schema.get("required", ())
        return tuple(
            Field(name, self._type(member), name in required, _meaning(member))
            for name, member in schema.get("properties", {}).items()
        )

    def _type(self, schema: Schema) -> str:
        """In words: `integer`, `string or null`, `list of Osd`, `one of "a", "b"`."""
        for key in ("allOf", "oneOf", "anyOf"):
            if key in schema:
                kinds = dict.fromkeys(filter(None, map(self._type, schema[key])))
                return _or_null(" or ".join(kinds), schema)
        if "$ref" in schema:
            return self._named(schema)
        if "enum" in schema:
            values = (value for value in schema["enum"] if value is not None)
            return _or_null(" | ".join(f"`{value}`" for value in values), schema)
        kind: str = schema.get("type", "anything")
        if kind == "array":
            return _or_null(f"list of {self._type(schema.get('items', {}))}", schema)
        if kind == "object":
            inside = schema.get("additionalProperties")
            kind = f"object of {self._type(inside)}" if inside else "object"
        if schema.get("format") in ("date-time", "uuid", "binary"):
            kind = {"date-time": "time", "uuid": "UUID", "binary": "bytes"}[schema["format"]]
        return _or_null(kind, schema)

    def _named(self, schema: Schema) -> str:
        """The name of an object, or the values of an enum."""
        name = _name(schema)
        target = self._schemas[name]
        if _is_page(target):
            return f"a page of {self._type(target['properties']['results']['items'])}"
        return self._type(target) if "enum" in target else name

    def _collect(self, resource: Resource, described: Schema) -> None:
        """Every named object that its replies consist of, once."""
        seen: set[str] = set()
        waiting = [
            name
            for status, reply in described["responses"].items()
            if status != "default"
            for name in _names(_content(reply))
        ]
        while waiting:
            name = waiting.pop(0)
            if name in seen or name in COMMON or "enum" in self._schemas[name]:
                continue
            seen.add(name)
            if not _is_page(self._schemas[name]):
                resource.objects[name] = self.fields(self._schemas[name])
            waiting += _names(self._schemas[name])

    def common(self) -> dict[str, tuple[Field, ...]]:
        """Objects that many resources answer; they are described once."""
        return {name: self.fields(self._schemas[name]) for name in COMMON if name in self._schemas}


COMMON = ("RequestAccepted", "Problem", "BulkSummary", "BulkResult", "Commands", "CommandValidity")


def _is_filter(parameter: Schema) -> bool:
    return str(parameter.get("description", "")).startswith(_FILTER)


def _is_page(schema: Schema) -> bool:
    return set(schema.get("properties", ())) == {"count", "next", "previous", "results"}


def _meaning(member: Schema) -> str:
    """Without the list of choices that drf-spectacular adds: the type says them."""
    return str(member.get("description", "")).partition("\n\n* `")[0].removeprefix("* `")


def _content(holder: Schema) -> Schema:
    content: Mapping[str, Any] = holder.get("content", {})
    kind: Schema = content.get("application/json") or next(iter(content.values()), {})
    schema: Schema = kind.get("schema", {})
    return schema


def _name(schema: Schema) -> str:
    return str(schema["$ref"].rpartition("/")[2])


def _names(schema: Any) -> list[str]:
    """All references in a schema, in order."""
    if isinstance(schema, Mapping):
        own = [_name(schema)] if "$ref" in schema else []
        return own + [name for value in schema.values() for name in _names(value)]
    if isinstance(schema, list):
        return [name for value in schema for name in _names(value)]
    return []


def _or_null(words: str, schema: Schema) -> str:
    return f"{words} or null" if schema.get("nullable") else words
