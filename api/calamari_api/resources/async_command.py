"""Long-running commands as requests, with streamed output and cancellation."""

from __future__ import annotations

from typing import Annotated

from calamari_api.common import RequestAccepted
from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.inputs import Seconds, between
from calamari_api.resources.cli import GUARDED_BY_CEPH, CommandInput
from calamari_api.scopes import Scope

MAX_TIMEOUT = 7 * 86400 - 3600
"""The minion's journal remembers a request for seven days."""


class AsyncCommand(CommandInput):
    timeout: Annotated[Seconds, between(1, MAX_TIMEOUT)] = 3600
    """Seconds after which the command is stopped"""


RESOURCE = Resource(
    name="async_command",
    scope=Scope.COMMAND,
    help="Run a long command as a request. `request/<id>/output` and the stream's `output` "
    "messages show its output; `request/<id>/cancel` stops it.",
    row=RequestAccepted,
    in_cluster=True,
    post_only=True,
    create=Operation(
        "Run a long command as a request",
        UPDATE,
        WITH_KEY,
        AsyncCommand,
        harmless=GUARDED_BY_CEPH,
    ),
)
