"""Long-running commands as requests, with streamed output and cancellation."""

from __future__ import annotations

from typing import Annotated

from calamari_api.common import RequestAccepted
from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.inputs import UNSET, CommandLine, Input, Seconds, Unset, between
from calamari_api.scopes import Scope


class AsyncCommand(Input):
    command: CommandLine
    """As for cli: a ceph, rbd or radosgw-admin command, as a string or a list of words"""
    timeout: Annotated[Seconds, between(1, 7 * 86400 - 3600)] | Unset = UNSET
    """Timeout in seconds; one hour by default"""


RESOURCE = Resource(
    name="async_command",
    scope=Scope.COMMAND,
    help="Run a long command as a request. `request/<id>/output` and the stream's `output` "
    "messages show its output; `request/<id>/cancel` stops it.",
    row=RequestAccepted,
    in_cluster=True,
    post_only=True,
    create=Operation("Run a long command as a request", UPDATE, WITH_KEY, AsyncCommand),
)
