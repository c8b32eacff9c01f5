"""A request with how it was asked for, and how one would type the same."""

from __future__ import annotations

import shlex
from typing import Any

import msgspec

from ..persistence.models import UserRequestRecord
from ..redaction import HIDDEN, names_a_secret, redacted
from . import salt_runner
from .caller import RequestCall
from .kind import AsyncCommand
from .plan import Command, Plan
from .user_request import RequestListedRow, row_of

MOST_TOLD = 5
"""Commands that the message of a failure lists."""

BY_NAME = frozenset({"size"})
"""Arguments with others before them that are left out: `ceph` would take the value for one of those."""


class RequestRow(RequestListedRow):
    """An operation that was asked for, and how."""

    call: RequestCall | None
    """null: Calamari did it by itself, or it did not come as JSON"""
    commands: list[str]
    """What it begins with, as one would type it on a host of the cluster"""


def detail_of(record: UserRequestRecord, row: RequestListedRow | None = None) -> RequestRow:
    """`row`: what is shown of it, where that is not what the record says."""
    call = None if record.call is None else msgspec.convert(record.call, RequestCall)
    commands = command_lines(msgspec.convert(record.params, Plan))
    shown = msgspec.structs.asdict(row or row_of(record))
    return RequestRow(**shown, call=call, commands=commands)


def command_lines(plan: Plan) -> list[str]:
    """The commands that a request begins with, for a shell on a host of the cluster.

    Every plan names a command's arguments in the order of its signature. What is no command of
    Ceph's is left out.
    """
    if plan.kind == salt_runner.KIND:
        return []
    if plan.kind == AsyncCommand.name:
        return [_program(tool, options) for tool, options in plan.commands]
    return [line for command in plan.commands if (line := _typed(command))]


def told_failure(plan: Plan, done: int, why: str) -> str:
    """Why a command was refused, and which `done` commands before it were not: they stay done."""
    done = 0 if done == len(plan.commands) else done  # a program answers when it fails, too
    before = command_lines(msgspec.structs.replace(plan, commands=plan.commands[:done]))
    if not before:
        return why
    more = f"; and {len(before) - MOST_TOLD} more" if len(before) > MOST_TOLD else ""
    return f"{why}. Done before that, and not undone: {'; '.join(before[:MOST_TOLD])}{more}"


def _program(tool: str, options: dict[str, Any]) -> str:
    return shlex.join([tool, *redacted({"args": options["args"]})["args"]])


def _typed(command: Command) -> str:
    """Empty for what the agent does by itself, such as editing the CRUSH map."""
    prefix, arguments = command
    if "." in prefix:  # a function of the agent
        return shlex.join(["salt-call", prefix, msgspec.json.encode(redacted(arguments)).decode()])
    if prefix == "calamari cache flush":
        return shlex.join(["rados", "-p", arguments["pool"], "cache-flush-evict-all"])
    if prefix.startswith("calamari "):
        return ""
    secret = names_a_secret(str(arguments.get("name", "")))
    words = ["ceph", *prefix.split()]
    for name, value in arguments.items():
        if name.startswith("__"):  # to whom it goes, which `ceph` finds out by itself
            continue
        if value is True:
            words.append(f"--{name.replace('_', '-')}")
        elif isinstance(value, list):
            words += [str(one) for one in value]
        elif name in BY_NAME:
            words += [f"--{name}", str(value)]
        elif value is not False:
            words.append(HIDDEN if secret and name == "value" else str(value))
    # Being sure is said in two ways, for old monitors and new ones.
    return shlex.join(
        word for at, word in enumerate(words) if word not in words[:at] or word[:2] != "--"
    )
