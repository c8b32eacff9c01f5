"""Runs `ceph`, `rbd` or `radosgw-admin` synchronously on a monitor's host."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import NEVER, UPDATE, Operation, Resource
from calamari_api.inputs import INTERNAL, UNSET, CommandLine, Input, Seconds, Unset, between
from calamari_api.scopes import Scope


class CliReply(msgspec.Struct):
    """The output and exit status of a command."""

    out: str
    """Standard output"""
    err: str
    """Standard error"""
    status: int
    """Exit status; 110 after a timeout"""


class CliCommand(Input):
    command: CommandLine
    """A string or a list of words: "osd tree", ["rbd", "ls", "data"]. Without a leading ceph, rbd
    or radosgw-admin, ceph is assumed. No shell is involved. Arguments that read or write host
    files, change the cephx user or use admin sockets are refused with 403"""
    timeout: Annotated[Seconds, between(1, 300)] | Unset = UNSET
    """Timeout in seconds; 60 by default"""
    public_key: Annotated[str, INTERNAL] = ""
    """Output with secrets is sealed for this key"""


RESOURCE = Resource(
    name="cli",
    scope=Scope.COMMAND,
    help="Run a ceph, rbd or radosgw-admin command and wait for its result. Use async_command for "
    "commands that take longer than five minutes.",
    row=CliReply,
    in_cluster=True,
    post_only=True,
    timeout=330,
    create=Operation(
        "Run a command and wait for its result", UPDATE, NEVER, CliCommand, replies={200: CliReply}
    ),
)
