"""Words the API call that the server offers as a fix as a command line."""

from __future__ import annotations

import json
import re
import shlex
from argparse import ArgumentTypeError
from collections.abc import Iterable
from contextlib import suppress
from typing import Any
from urllib.parse import unquote

from ..operations import resources
from .arguments import Argument
from .command import Command
from .output import Row

OPERATIONS = {"PATCH": "update", "DELETE": "delete", "POST": "create"}


def call_of(fix: Row) -> tuple[str, str, str | None]:
    """Return the resource, the operation and the id of a fix."""
    found = re.fullmatch(r"(.*)/command/(\w+)", fix["path"]) if fix["method"] == "POST" else None
    path, name = found.groups() if found else (fix["path"], None)
    resource, _, id = path.partition("/")
    return resource, name or OPERATIONS[fix["method"]], unquote(id) or None


def fix_line(fix: Row, commands: Iterable[Command], program: str, cluster: str | None) -> str:
    """Return the command that sends the fix, or else the same call with `calamari api`."""
    words = next(filter(None, (_words(it, fix) for it in commands)), None)
    if words is None:
        body = [] if fix["body"] is None else ["--data", json.dumps(fix["body"])]
        program, words = (
            "calamari",
            ["api", fix["method"], f"cluster/{{fsid}}/{fix['path']}", *body],
        )
    return f"{program} {shlex.join([*words, *(['--cluster', cluster] if cluster else [])])}"


def _words(command: Command, fix: Row) -> list[str] | None:
    """Return None unless the command can send exactly this call."""
    resource, operation, id = call_of(fix)
    body = fix["body"] or {}
    if (command.resource, command.operation) != (resource, operation) or isinstance(body, list):
        return None
    # Such a command takes a name in place of the id, and a dash would begin an option
    if id and ("named_by" in resources()[resource] or id.startswith("-")):
        return None
    left: dict[str, Any] = {**body, "id": id} if id else dict(body)
    if any(left.pop(name, None) != value for name, value in command.fixed.items()):
        return None
    words = command.words.split()
    for argument in command.all_arguments:
        if not argument.fields and not argument.word.startswith("-"):
            return None  # the command needs a word that is no field of the call
        if len(argument.fields) != 1 or argument.fields[0] not in left:
            continue
        value, word = left.pop(argument.fields[0]), argument.word.split()[-1]
        if value is False and argument.more.get("action") == "store_true":
            continue
        if value is True and argument.parse is None and argument.more.get("const") is not False:
            words.append(word)
        elif (text := _text_for(value, argument)) is None:
            return None
        else:
            words.append(f"{word}={text}" if word.startswith("-") else text)
    return None if left else words


def _text_for(value: Any, argument: Argument) -> str | None:
    """Return what the argument parses to the value. A duration or a size needs its unit."""
    for text in (f"{value}{unit}" for unit in ("", "s", "B")):
        with suppress(ArgumentTypeError):
            if argument.parse and argument.parse(text) == value:
                return text
    return None
