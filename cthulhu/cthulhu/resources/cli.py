"""Runs `ceph`, `rbd` or `radosgw-admin` synchronously on a monitor's host."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources.cli import CliCommand, CliReply
from cthulhu.cluster.command_output import typed
from cthulhu.manager import Manager
from cthulhu.rados.command_lines import Program, checked, parse
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource

GRACE = 15.0
"""Seconds that the reply may take beyond the command's timeout."""


class _Sealed(CliReply, omit_defaults=True):
    sealed: str = ""
    """The output with its secrets, for the process that sent `public_key`."""


class CliResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, body: CliCommand, caller: Caller
    ) -> Result:
        """Returns 200 whatever the exit status."""
        cluster = manager.cluster(fsid or "")
        program, timeout = checked(parse(body), cluster.view), body.timeout
        function, given = _call_of(program, cluster.fsid)
        given = [*given, timeout]
        if body.public_key:
            given.append(body.public_key)
        answer = cluster.view.call(function, *given, timeout=timeout + GRACE, resume=False)
        cluster.view.changes += 1  # any command may have made cached replies stale
        return Result(200, typed(answer, _Sealed))


def _call_of(program: Program, fsid: str) -> tuple[str, Sequence[Any]]:
    """The agent's function, and its arguments before the timeout."""
    words = list(program.arguments)
    if program.tool == "rbd":
        return "ceph.rbd_command", (words, None, fsid)
    if program.tool == "radosgw-admin":
        return "ceph.radosgw_admin_command", (words, fsid)
    return "ceph.ceph_command", (fsid, words)


RESOURCE = CliResource()
