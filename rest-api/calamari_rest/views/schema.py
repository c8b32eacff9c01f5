"""The OpenAPI document (`schema`), its HTML rendering (`docs`), and the API root."""

from __future__ import annotations

import hashlib
from functools import cache
from typing import Any

import msgspec
from django.http import HttpResponse, HttpResponseNotModified
from django.http.response import HttpResponseBase
from django.shortcuts import render
from drf_spectacular.generators import SchemaGenerator
from drf_spectacular.utils import extend_schema
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_rest.base import CalamariView, json_response
from calamari_rest.faces import all_endpoints
from calamari_rest.links import public_url

METHODS = ("get", "post", "put", "patch", "delete")


@cache
def openapi_document() -> dict[str, Any]:
    document: dict[str, Any] = SchemaGenerator().get_schema(  # type: ignore[no-untyped-call]
        request=None, public=True
    )
    return document


@cache
def _encoded_document() -> tuple[bytes, str]:
    body = msgspec.json.encode(openapi_document())
    return body, f'"{hashlib.sha256(body).hexdigest()[:16]}"'


class SchemaView(CalamariView):
    """OpenAPI 3 description of this API."""

    resource = "schema"
    serves_limited = True

    @extend_schema(exclude=True)
    def get(self, request: Request) -> HttpResponseBase:
        if request.accepted_renderer.format == "api":
            return Response(openapi_document())
        body, etag = _encoded_document()
        if etag in request.META.get("HTTP_IF_NONE_MATCH", ""):
            return HttpResponseNotModified(headers={"ETag": etag})
        return json_response(body, headers={"ETag": etag})


class DocsView(CalamariView):
    """The API documentation as one page without scripts."""

    resource = "schema"
    serves_limited = True

    @extend_schema(exclude=True)
    def get(self, request: Request) -> HttpResponse:
        document = openapi_document()
        context = {"info": document["info"], "groups": _groups(document)}
        return render(request._request, "calamari_rest/docs.html", context)


class RootView(CalamariView):
    """Links to the top-level resources."""

    resource = "schema"
    serves_limited = True

    @extend_schema(exclude=True)
    def get(self, request: Request) -> Response:
        here = public_url(request, "/api/v2/")
        names = [endpoint.name for endpoint in all_endpoints() if endpoint.is_global]
        others = ["user", "info", "auth/login", "auth/logout", "auth/token", "audit", "role"]
        return Response(
            {name: here + name for name in sorted([*names, *others, "stream", "schema", "docs"])}
        )


def _groups(document: dict[str, Any]) -> list[dict[str, Any]]:
    """Operations by tag, with their schemas printed, for the template."""
    groups: dict[str, list[dict[str, Any]]] = {}
    for path, item in document["paths"].items():
        for method in METHODS:
            if method not in item:
                continue
            operation = item[method]
            groups.setdefault(operation.get("tags", ["other"])[0], []).append(
                {
                    "method": method.upper(),
                    "path": path,
                    "summary": operation.get("summary", ""),
                    "description": operation.get("description", ""),
                    "parameters": operation.get("parameters", []),
                    "fields": _fields(document, _content_schema(operation.get("requestBody", {}))),
                    "replies": [
                        {
                            "status": status,
                            "description": reply.get("description", ""),
                            "fields": _fields(document, _content_schema(reply)),
                        }
                        for status, reply in operation["responses"].items()
                    ],
                }
            )
    return [{"name": name, "operations": found} for name, found in sorted(groups.items())]


def _content_schema(reply: dict[str, Any]) -> dict[str, Any]:
    schema: dict[str, Any] = reply.get("content", {}).get("application/json", {}).get("schema", {})
    return schema


def _fields(document: dict[str, Any], schema: dict[str, Any]) -> list[dict[str, Any]]:
    """Name, type and meaning of the members of an object (or of the elements of a list)."""
    schema = schema.get("items", schema)
    if "$ref" in schema:
        schema = document["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
    required = schema.get("required", ())
    return [
        {
            "name": name,
            "type": _type(member),
            "required": name in required,
            "description": member.get("description", ""),
        }
        for name, member in schema.get("properties", {}).items()
    ]


def _type(member: dict[str, Any]) -> str:
    for key in ("allOf", "oneOf", "anyOf"):
        if key in member:
            return " or ".join(_type(each) for each in member[key])
    if "$ref" in member:
        return str(member["$ref"].rpartition("/")[2])
    if "enum" in member:
        return " | ".join(str(value) for value in member["enum"])
    if member.get("type") == "array":
        return f"[{_type(member['items'])}]"
    return str(member.get("type", "any")) + (" or null" if member.get("nullable") else "")
