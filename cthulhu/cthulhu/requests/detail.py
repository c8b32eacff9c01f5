"""A request's details: its API call and the equivalent command lines."""

from __future__ import annotations

import shlex
from typing import Any

import msgspec

from calamari_agent.protocol.secret_rule import is_secret
from calamari_api.resources.request import RequestCall, RequestListedRow, RequestRow

from ..base.redaction import HIDDEN, redacted
from ..persistence.models import UserRequestRecord
from . import salt_runner
from .kind import AsyncCommand
from .plan import Command, Plan
from .user_request import row_of

MAX_LISTED = 5
"""Commands listed in a failure message."""

BY_NAME = frozenset({"size"})
"""Arguments that follow omitted optional ones, so that `ceph` needs them by name."""


def detail_of(record: UserRequestRecord, row: RequestListedRow | None = None) -> RequestRow:
    """`row`: the committed state, if the record is ahead of it."""
    call = None if record.call is None else msgspec.convert(record.call, RequestCall)
    commands = command_lines(msgspec.convert(record.params, Plan))
    shown = msgspec.structs.asdict(row or row_of(record))
    return RequestRow(**shown, call=call, commands=commands)


def command_lines(plan: Plan) -> list[str]:
    """A plan's commands for a shell, without the agent's internal ones.

    Relies on every plan listing a command's arguments in the order of its signature.
    """
    if plan.kind == salt_runner.KIND:
        return []
    if plan.kind == AsyncCommand.name:
        return [_program(tool, options) for tool, options in plan.commands]
    return [line for command in plan.commands if (line := _command_line(command))]


def failure_message(plan: Plan, done: int, why: str) -> str:
    """The error, followed by the `done` commands that succeeded before it."""
    done = 0 if done == len(plan.commands) else done  # a failed program has a result, too
    before = command_lines(msgspec.structs.replace(plan, commands=plan.commands[:done]))
    if not before:
        return why
    more = f"; and {len(before) - MAX_LISTED} more" if len(before) > MAX_LISTED else ""
    return f"{why}. Already executed, and not rolled back: {'; '.join(before[:MAX_LISTED])}{more}"


def _program(tool: str, options: dict[str, Any]) -> str:
    return shlex.join([tool, *redacted({"args": options["args"]})["args"]])


def _command_line(command: Command) -> str:
    """The agent's own commands are shown as their `__words__`, or several as `__lines__`."""
    prefix, arguments = command
    if "." in prefix:  # a function of the agent
        return shlex.join(["salt-call", prefix, msgspec.json.encode(redacted(arguments)).decode()])
    if prefix == "calamari cache flush":
        return shlex.join(["rados", "-p", arguments["pool"], "cache-flush-evict-all"])
    if prefix.startswith("calamari "):
        return " && ".join(
            map(shlex.join, arguments.get("__lines__", [arguments.get("__words__", ())]))
        )
    secret = is_secret(str(arguments.get("name", "")), str(arguments.get("value", "")))
    words = ["ceph", *prefix.split()]
    for name, value in arguments.items():
        if name.startswith("__"):  # the target daemon, which `ceph` determines itself
            continue
        if value is True:
            words.append(f"--{name.replace('_', '-')}")
        elif isinstance(value, list):
            words += [str(one) for one in value]
        elif name in BY_NAME:
            words += [f"--{name}", str(value)]
        elif value is not False:
            words.append(HIDDEN if secret and name == "value" else str(value))
    # Plans give the confirmation flag in two forms, for old and new mons.
    return shlex.join(
        word for at, word in enumerate(words) if word not in words[:at] or word[:2] != "--"
    )
