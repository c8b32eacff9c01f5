"""The changes of a snapshot schedule, of which one request has many (docs/dev/agent.md)."""

from __future__ import annotations

from ..mon_client import MonClient
from ..own_commands import Arguments, commands_of
from ..protocol.problems import CommandError
from . import commands

LIMIT = 120.0
"""Seconds. `rbd` waits for ever for a client that holds the lock and does not finish its writes."""


def attempt(client: MonClient, arguments: Arguments) -> dict[str, object]:
    """As `calamari rbd change`, but an error is its result, so that the next command still runs.

    Nothing is done unless the image has all snapshots in `keeps`, which are ids or names.
    """
    try:
        if "keeps" in arguments:
            snapshots = (commands.state(client, arguments["image"]) or {}).get("snapshots", ())
            if set(arguments["keeps"]) - {it[key] for it in snapshots for key in ("id", "name")}:
                return {"done": False}
        commands.change(client, {**arguments, "limit": LIMIT})
    except CommandError as error:
        return {"done": False, "error": error.message}
    return {"done": True}


COMMANDS = commands_of("calamari rbd", {"try": attempt})
