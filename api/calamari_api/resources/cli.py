"""Runs `ceph`, `rbd` or `radosgw-admin` synchronously on a monitor's host."""

from __future__ import annotations

import shlex
from typing import Annotated

import msgspec

from calamari_api.declaration import NEVER, UPDATE, Operation, Resource
from calamari_api.inputs import INTERNAL, CommandLine, Input, InvalidInput, Seconds, between
from calamari_api.scopes import Scope

TOOLS = ("ceph", "rbd", "radosgw-admin")
OTHER_PROGRAMS = ("rados", "ceph-volume", "crushtool", "osdmaptool", "monmaptool")
"""As arguments of `ceph`, they would fail with a message about something else."""
MAX_WORDS = 500
MAX_LENGTH = 64 * 1024


class CliReply(msgspec.Struct):
    """The output and exit status of a command."""

    out: str
    """Standard output"""
    err: str
    """Standard error"""
    status: int
    """Exit status; 110 after a timeout"""


def split_command(command: CommandLine) -> tuple[str, tuple[str, ...]]:
    """The tool, which is `ceph` by default, and its arguments. Raises InvalidInput."""
    try:
        words = shlex.split(command) if isinstance(command, str) else command
    except ValueError as error:
        raise InvalidInput.of("command", f"Invalid command line: {error}") from error
    if not words:
        raise InvalidInput.of("command", "This command is empty")
    if len(words) > MAX_WORDS or sum(map(len, words)) > MAX_LENGTH:
        raise InvalidInput.of("command", "This command is too long")
    if any("\0" in word for word in words):
        raise InvalidInput.of("command", "Arguments must not contain the character NUL")
    if words[0] in OTHER_PROGRAMS:
        only = f"Calamari runs only ceph, rbd and radosgw-admin. Run {words[0]} on a host instead"
        raise InvalidInput.of("command", only)
    return (words[0], tuple(words[1:])) if words[0] in TOOLS else ("ceph", tuple(words))


class CommandInput(Input):
    command: CommandLine
    """The command, as a string or a list of words: "osd tree", ["rbd", "ls", "data"]. Without a
    leading ceph, rbd or radosgw-admin, ceph is assumed. No shell is involved. Arguments that read
    or write host files, change the cephx user or use admin sockets are refused with 403"""

    def check(self) -> None:
        split_command(self.command)


class CliCommand(CommandInput):
    timeout: Annotated[Seconds, between(1, 300)] = 60
    """Seconds after which the command is stopped"""
    public_key: Annotated[str, INTERNAL] = ""
    """Output with secrets is sealed for this key"""


GUARDED_BY_CEPH = (
    "Calamari adds nothing to the command that the caller has written out, and "
    "does not judge it. The command can do harm, and has only Ceph's own "
    "guards, as it has in a shell."
)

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
        "Run a command and wait for its result",
        UPDATE,
        NEVER,
        CliCommand,
        replies={200: CliReply},
        harmless=GUARDED_BY_CEPH,
    ),
)
