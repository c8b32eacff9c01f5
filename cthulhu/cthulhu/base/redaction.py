"""Redacts the secrets in what a client sent, before it is stored."""

from __future__ import annotations

import shlex
from collections.abc import Callable
from itertools import islice
from typing import Any
from urllib.parse import parse_qsl, quote_plus, unquote, urlencode

import msgspec

from calamari_agent.protocol.secret_rule import CEPHX_KEY as CEPHX_KEY
from calamari_agent.protocol.secret_rule import HIDDEN as HIDDEN
from calamari_agent.protocol.secret_rule import (
    IDENTIFIERS,
    hidden_text,
    hidden_words,
    holds_a_secret,
)
from calamari_agent.protocol.secret_rule import names_a_secret as names_a_secret
from calamari_api.catalogue import secret_names

ENCRYPTED = "(encrypted with secret.key)"
"""Begins a secret in the database (`persistence/encryption.py`)."""
NAMING_FIELDS = "name", "option", "id"
OTHER_KEY = "A secret was stored with another secret.key: restore that file, or enter it again"


def redacted(value: Any) -> Any:
    """JSON with its secrets hidden, judged by field names and content."""
    if isinstance(value, dict):
        if isinstance(value.get("path"), str) and "body" in value:  # a call, as in a preview
            value = value | {"body": _without_value(value["path"], value["body"])}
        # {"name": "rgw_keystone_admin_password", "value": ...}: the name is a value here.
        named = any(names_a_secret(str(value.get(key, ""))) for key in NAMING_FIELDS)
        return {
            key: HIDDEN
            if names_a_secret(str(key)) or key in secret_names() or (named and key == "value")
            else _words(inner)
            if key in ("command", "args", "extra_entrypoint_args", "extra_container_args")
            else redacted(inner)
            for key, inner in value.items()
        }
    if isinstance(value, list | tuple):
        if any(isinstance(line, str) and "PRIVATE KEY-----" in line for line in value):
            return HIDDEN
        return [redacted(inner) for inner in value]
    return HIDDEN if isinstance(value, str) and holds_a_secret(value) else value


def redacted_call(path: str, body: Any) -> Any:
    return redacted(_without_value(path, body))


def _without_value(path: str, body: Any) -> Any:
    """The name of an option can be in the path."""
    if isinstance(body, dict) and "value" in body and names_a_secret(unquote(path).rstrip("/")):
        return body | {"value": HIDDEN}
    return body


def with_secrets_replaced(value: Any, replace: Callable[[Any], Any]) -> Any:
    """JSON in which `replace` has been applied to each secret."""

    def walk(inner: Any, shown: Any) -> Any:
        if inner == shown or not inner or inner is True:
            return inner
        if isinstance(shown, dict):
            return {
                key: walk(each, redacted(each) if key in IDENTIFIERS else shown[key])
                for key, each in inner.items()
            }
        return list(map(walk, inner, shown)) if isinstance(shown, list) else replace(inner)

    return walk(value, redacted(value))


def secrets_in(value: Any) -> list[Any]:
    found: list[Any] = []
    with_secrets_replaced(value, found.append)
    return found


def _words(command: Any) -> Any:
    """A command line, as a list or as text, without the values of its secret options."""
    if isinstance(command, str):
        try:
            words = shlex.split(command)
        except ValueError:
            return HIDDEN
        return " ".join(_words(words))
    if not isinstance(command, list) or not all(isinstance(word, str) for word in command):
        return redacted(command)
    return hidden_words(command)


def redacted_query(query: str) -> str:
    """A query string (or a form's body) without secrets."""
    pairs = parse_qsl(query, keep_blank_values=True)
    shown = [(name, HIDDEN if names_a_secret(name) else redacted(value)) for name, value in pairs]
    return query if shown == pairs else urlencode(shown, quote_via=quote_plus)


def redacted_body(body: bytes, content_type: str, path: str, length: int | None = None) -> str:
    """Return an HTTP body as text, of which the caller keeps `length` characters.

    One that cannot be parsed is not shown, because it may contain secrets.
    """
    if not body.strip():
        return ""
    kind = content_type.partition(";")[0].strip().lower()
    if kind == "text/plain":
        return hidden_text(body.decode(errors="replace"))
    if kind == "application/x-www-form-urlencoded":
        return redacted_query(body.decode(errors="replace"))
    try:
        value = msgspec.json.decode(body)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
        return f"({len(body)} bytes that are not JSON)"
    if isinstance(value, dict) and length and len(value) > length:
        # Later fields would be cut off anyway, but some of them decide what is secret
        deciding = {key: value[key] for key in (*NAMING_FIELDS, "path") if key in value}
        value = dict(islice(value.items(), length)) | deciding
    try:
        return msgspec.json.encode(redacted_call(path, value)).decode()
    except RecursionError:
        return f"({len(body)} bytes, nested too deeply)"
