"""`ceph`, `rbd` and `radosgw-admin` as one types them, run on a monitor's host at once."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec

from cthulhu.cluster.answers import typed
from cthulhu.errors import Invalid, MethodNotAllowed
from cthulhu.manager import Manager
from cthulhu.programs import Program, checked, parse
from cthulhu.resource import Caller, Query, Result, ServiceResource

TIMEOUT = 60
MAX_TIMEOUT = 300
GRACE = 15.0
"""Seconds more than its limit that an answer may take to get here."""


class CliReply(msgspec.Struct):
    """What a program said, and how it ended."""

    out: str
    """Output"""
    err: str
    """Error output"""
    status: int
    """Exit status; 110 when the time limit ended it"""


class CliResource(ServiceResource):
    name = "cli"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        raise MethodNotAllowed("cli can only be posted to")

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        raise MethodNotAllowed("cli can only be posted to")

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        """200 whatever the program's status is: it was run."""
        cluster = manager.cluster(fsid or "")
        program = parse(attributes.get("command"))
        timeout = attributes.get("timeout", TIMEOUT)
        if type(timeout) is not int or not 1 <= timeout <= MAX_TIMEOUT:
            raise Invalid(f"Must be from 1 to {MAX_TIMEOUT} seconds", field="timeout")
        program = checked(program, cluster.view)
        function, given = _call_of(program, cluster.fsid)
        answer = cluster.view.call(function, *given, timeout, timeout=timeout + GRACE, resume=False)
        cluster.changes += 1  # whatever it was: what was asked before may be old now
        return Result(200, typed(answer, CliReply))


def _call_of(program: Program, fsid: str) -> tuple[str, Sequence[Any]]:
    """The agent's function and its arguments, up to the time limit."""
    words = list(program.arguments)
    if program.tool == "rbd":
        return "ceph.rbd_command", (words, None, fsid)
    if program.tool == "radosgw-admin":
        return "ceph.radosgw_admin_command", (words, fsid)
    return "ceph.ceph_command", (fsid, words)


RESOURCE = CliResource()
