"""Makes `calamari_client/operations.json`, which `calamari_client.operations` describes.

Limits are left out: the server checks them, and may be of another version than the client.
Django must be set up.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator
from typing import Any

import msgspec
import msgspec.inspect as types
from rest_framework import serializers

from calamari_api.catalogue import declarations
from calamari_api.declaration import VERBS, Parameter, Resource
from calamari_api.docstrings import texts_of
from calamari_api.fields import Field, field_of, fields_of
from calamari_api.inputs import Input
from calamari_rest.resources import crush_map
from calamari_rest.views import audit, auth, info, roles, users

Entry = dict[str, Any]

METHODS = {verb: method for method, verb in VERBS.items()}
MOST_COLUMNS = 8
NAMED_BY = {
    **dict.fromkeys(("pool", "pool_stats", "pg_states", "crush_node", "crush_rule"), "name"),
    **dict.fromkeys(("crush_type", "alert_rule", "notification_target"), "name"),
    **{"cache_tier": "cache_pool", "user": "username"},
}
"""Their ids are numbers, but people know them by this field."""
NOUNS = {
    "config": "option of the monitor",
    "filesystem": "file system",
    "mgr": "manager",
    "nfs_cluster": "NFS cluster",
    "server": "host",
    "sync_object": "raw cluster map",
}
"""What operators call the resources whose names would tell them little."""
OTHER_PATHS = {
    "pool_stats": "pool/stats",
    "pool_stats/{id}": "pool/{id}/stats",
    **{f"used_by/{{id}}/{it}": f"used_by/{it}/{{id}}" for it in declarations()["used_by"].details},
    **dict.fromkeys(("used_by", "used_by/{id}")),
}
"""Where `calamari_rest.resources` replaces the usual route; None: it has no such route."""
LINK = {
    "help": "Print the address and token for a module that you install yourself (calamari-ctl only)",
    **{"method": "POST", "path": "", "retry": "never"},
}
"""Only the RPC has it."""


def text() -> str:
    """Each field is on one line, so that a change of a declaration makes a small diff."""
    table = {name: _declared(each) for name, each in declarations().items()} | dict(_views())
    table["orchestrator"]["operations"]["link"] = LINK
    return _json(dict(sorted(table.items())), 0) + "\n"


def _json(value: Any, depth: int) -> str:
    if depth >= 5 or not (value and isinstance(value, dict)):
        return json.dumps(value)
    lines = (f"{' ' * (depth + 1)}{json.dumps(k)}: {_json(v, depth + 1)}" for k, v in value.items())
    return "{\n" + ",\n".join(lines) + f"\n{' ' * depth}}}"


def _present(**members: Any) -> Entry:
    return {name: value for name, value in members.items() if value}


# Declared resources


def _declared(of: Resource) -> Entry:
    operations = {}
    for name, entry in (*_reads(of), *_writes(of)):
        if path := OTHER_PATHS.get(entry["path"], entry["path"]):
            either = of.is_global or (of.listed_globally and name == "list")
            cluster = of.in_cluster and (name == "list" and "optional" if either else "required")
            operations[name] = _present(**entry | {"path": path}, cluster=cluster)
    return _present(
        help=_first_sentence(of.help),
        **_rows(of.name, of.listed or of.row),
        singleton=of.singleton,
        paginated=of.paginated,
        below=[*of.below],
        timeout=crush_map.TIMEOUT if of.name == "crush_map" else of.timeout,
        operations=operations,
    )


def _reads(of: Resource) -> Iterator[tuple[str, Entry]]:
    def read(path: str, verb: str, what: str, query: Iterable[Parameter] = ()) -> Entry:
        fields = {
            it.name: _field(Field("boolean") if it.flag else field_of(it.type), it.help)
            for it in query
            if not it.name.endswith("[]")  # the original's spelling of a filter
        }
        what = re.sub(r"^[A-Z](?![A-Z0-9]|eph|alt)", lambda it: it[0].lower(), what)
        return {"help": f"{verb} {what}", "method": "GET", "path": path, "fields": fields}

    if of.post_only:
        return
    verb = "Show" if of.singleton else "List"
    yield "list", read(of.name, verb, _first_sentence(of.help), of.query)
    if not (of.singleton or of.list_only):
        # The docstring of a row may define it without naming it
        told = _first_sentence((isinstance(of.row, type) and of.row.__doc__) or "")
        if not any(word in told.lower() for word in of.name.split("_")):
            told = f"one {NOUNS.get(of.name, of.name.replace('_', ' '))}"
        yield "get", read(f"{of.name}/{{id}}", "Show", told)
    for name, detail in of.details.items():
        path = f"{of.name}/{{id}}/{name}"
        yield f"get {name}", read(path, "Show", _first_sentence(detail.help), detail.query)


def _writes(of: Resource) -> Iterator[tuple[str, Entry]]:
    for name, operation in of.operations.items():
        path = of.name if name == "create" or of.singleton else f"{of.name}/{{id}}"
        if name in of.commands:
            path += f"/{name}" if of.own_urls else f"/command/{name}"
        yield (
            name,
            {
                "help": _first_sentence(operation.help),
                "method": METHODS.get(name, "POST"),
                "path": path,
                "retry": str(operation.retry),
                "fields": operation.input and _fields(operation.input, of.row),
            },
        )


def _fields(kind: type[Input], row: Any = None) -> Entry:
    is_struct = isinstance(row, type) and issubclass(row, msgspec.Struct)
    texts = (texts_of(row) if is_struct else {}) | texts_of(kind)
    return {it.name: _field(it, texts.get(it.name)) for it in fields_of(kind) if not it.internal}


def _field(of: Field, help: str | None = None) -> Entry:
    return _present(
        kind=of.kind,
        required=of.required,
        nullable=of.nullable,
        blank=of.blank,
        off_by_default=of.default is False,
        secret=of.secret,
        unit="time" if of.format == "date-time" else of.unit,
        choices=[*of.choices],
        item=of.item and _field(of.item),
        fields=of.input and _fields(of.input),
        help=help,
    )


def _rows(name: str, row: Any) -> Entry:
    """The field that names an object, and the columns of a list that has none of its own."""
    found = types.type_info(row)
    if not isinstance(found, types.StructType):
        return {}
    names = [it.encode_name for it in found.fields]
    key = "id" if "id" in names else names[0]
    plain = [it.encode_name for it in found.fields if _is_plain(it.type)]
    columns = [*dict.fromkeys([key, *plain])][:MOST_COLUMNS]
    return {"key": key, "named_by": NAMED_BY.get(name), "columns": columns}


def _is_plain(kind: types.Type) -> bool:
    """A single value, or a list of them, fits into a cell."""
    match kind:
        case types.Metadata(type=inner) | types.CollectionType(item_type=inner):
            return _is_plain(inner)
        case types.UnionType(types=inner):
            return all(map(_is_plain, inner))
    return not isinstance(kind, types.StructType | types.DictType | types.AnyType)


def _first_sentence(text: str) -> str:
    """Without what follows a colon or semicolon, or is in brackets."""
    text = re.sub(r" \([^()]*\)", "", " ".join(text.split()))
    return re.split(r"[.;:](?: |$)", text)[0]


# Views of the web process, which only serializers describe


def _views() -> Iterator[tuple[str, Entry]]:
    yield _view("user", "Calamari's users", users.UserRow, users.UserCreate, users.UserUpdate)
    yield _view("role", "Roles and their grants", roles.RoleRow, roles.RoleCreate, roles.RoleUpdate)
    name, tokens = _view(
        "token", "API tokens", auth.TokenRow, auth.TokenRequestSerializer, path="auth/token"
    )
    tokens["operations"]["list"]["fields"] = _parameters([auth.TOKEN_OWNER])
    tokens["operations"]["create"]["fields"]["password"]["required"] = True  # except in a browser
    tokens["operations"]["delete"]["help"] = "Revoke a token"
    yield name, tokens
    about = _single("info", "Show the server's version, and how to connect a host to it")
    yield "info", {"help": _first_sentence(info.InfoView.__doc__ or ""), "singleton": True, **about}
    trail = _single("audit", "List who has tried to change what, newest first")
    trail["operations"]["list"]["fields"] = _parameters(audit.PARAMETERS)
    columns = ["when", "user", "method", "path", "status", "code"]
    yield "audit", {"help": "The audit trail", "key": "id", "columns": columns, **trail}


def _single(name: str, help: str) -> Entry:
    listing = {"help": help, "method": "GET", "path": name}
    return _present(paginated=name == "audit", rest_only=True, operations={"list": listing})


def _view(
    name: str, help: str, row: Any, create: Any, update: Any = None, path: str = ""
) -> tuple[str, Entry]:
    path = path or name
    one = f"{path}/{{id}}"
    operations = {
        "list": {"help": f"List {name}s", "method": "GET", "path": path},
        "get": {"help": f"Show a {name}", "method": "GET", "path": one},
    }
    for verb, said, at, body in (
        ("create", "Create", path, create),
        ("update", "Change", one, update),
        ("delete", "Delete", one, None),
    ):
        if body or verb == "delete":
            fields = body and {key: _described(it, key) for key, it in body().fields.items()}
            operations[verb] = _present(
                help=f"{said} a {name}", method=METHODS[verb], path=at, retry="never", fields=fields
            )
    return name, _present(help=help, **_rows(name, row), rest_only=True, operations=operations)


def _parameters(parameters: Iterable[Any]) -> Entry:
    return {it.name: _described(it.field) | {"help": it.help} for it in parameters}


def _described(field: Any, name: str = "") -> Entry:
    kinds = {
        serializers.BooleanField: "boolean",
        serializers.IntegerField: "integer",
        serializers.ListField: "list",
        serializers.DictField: "dict",
    }
    child = getattr(field, "child", None)
    return _present(
        kind=next((kind for it, kind in kinds.items() if isinstance(field, it)), "string"),
        required=bool(name) and field.required,
        nullable=field.allow_null,
        blank=getattr(field, "allow_blank", False),
        secret=name.endswith("password"),
        unit=isinstance(field, serializers.DateTimeField) and "time",
        item=child and _described(child),
        help=str(field.help_text or "") or (name and f"The {name}"),
    )
