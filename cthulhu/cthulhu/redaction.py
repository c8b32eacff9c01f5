"""Redacts the secrets in what a client sent, before it is stored."""

from __future__ import annotations

import re
import shlex
from typing import Any
from urllib.parse import parse_qsl, quote_plus, urlencode

import msgspec

from calamari_agent.cephx_hiding import KEY

HIDDEN = "(hidden)"
_SECRET = re.compile(
    r"passw(or)?d|passphrase|secret|token|keyring|credential|private|webhook(_url|s$)"
    r"|(^|[_.-])key$",
    re.IGNORECASE,
)
CEPHX_KEY = re.compile(KEY.pattern.decode())
_HOLDS_SECRET = re.compile(rf"PRIVATE KEY-----|(password|secret)\w{{0,20}}: |{CEPHX_KEY.pattern}")
"""A PEM key, YAML with a secret, or a cephx key."""
# `config-key set <name> <value>` and the like: any value may be a secret.
_VALUES_FOLLOW = (("config-key", "set"), ("config-key", "put"), ("dashboard",), ("auth", "import"))


def names_a_secret(name: str) -> bool:
    return bool(_SECRET.search(name))


def redacted(value: Any) -> Any:
    """JSON with its secrets hidden, judged by field names and content."""
    if isinstance(value, dict):
        # {"name": "rgw_keystone_admin_password", "value": ...}: the name is a value here.
        named = any(names_a_secret(str(value[key])) for key in ("name", "option") if key in value)
        return {
            key: HIDDEN
            if names_a_secret(key) or (named and key == "value")
            else _words(inner)
            if key in ("command", "args")
            else redacted(inner)
            for key, inner in value.items()
        }
    if isinstance(value, list):
        if any(isinstance(line, str) and "PRIVATE KEY-----" in line for line in value):
            return HIDDEN
        return [redacted(inner) for inner in value]
    return HIDDEN if isinstance(value, str) and _HOLDS_SECRET.search(value) else value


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
    shown: list[str] = []
    hide_next = False
    for word in command:
        option, equals, _ = word.partition("=")
        if hide_next and not word.startswith("--"):
            shown.append(HIDDEN)
        elif equals and names_a_secret(option):
            shown.append(f"{option}={HIDDEN}")
        else:
            shown.append(CEPHX_KEY.sub(HIDDEN, word))
        hide_next = word.startswith("--") and not equals and names_a_secret(option)
    return _without_values(shown)


def _without_values(words: list[str]) -> list[str]:
    plain = [index for index, word in enumerate(words) if not word.startswith("-")]
    names = tuple(words[index] for index in plain)
    for start in range(min(2, len(names))):
        for known in _VALUES_FOLLOW:
            if names[start : start + len(known)] == known:
                keep = plain[: start + len(known) + 1]
                return [
                    HIDDEN if index in plain and index not in keep else word
                    for index, word in enumerate(words)
                ]
    return words


def redacted_query(query: str) -> str:
    """A query string (or a form's body) without secrets."""
    pairs = parse_qsl(query, keep_blank_values=True)
    if not any(names_a_secret(name) for name, _ in pairs):
        return query
    return urlencode(
        [(name, HIDDEN if names_a_secret(name) else value) for name, value in pairs],
        quote_via=quote_plus,
    )


def redacted_body(body: bytes, content_type: str, path: str) -> str:
    """An HTTP body as text. One that cannot be parsed is not shown: it may contain secrets."""
    if not body.strip():
        return ""
    kind = content_type.partition(";")[0].strip().lower()
    if kind == "text/plain":
        return body.decode(errors="replace")
    if kind == "application/x-www-form-urlencoded":
        return redacted_query(body.decode(errors="replace"))
    try:
        value = msgspec.json.decode(body)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
        return f"({len(body)} bytes that are not JSON)"
    if isinstance(value, dict) and "value" in value and names_a_secret(path.rpartition("/")[2]):
        value = value | {"value": HIDDEN}
    try:
        return msgspec.json.encode(redacted(value)).decode()
    except RecursionError:
        return f"({len(body)} bytes, nested too deeply)"
