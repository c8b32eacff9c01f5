"""Long-running commands as requests, with streamed output and cancellation."""

from __future__ import annotations

import secrets
from typing import Any

from calamari_api.common import RequestAccepted
from cthulhu.errors import Invalid
from cthulhu.manager import Manager
from cthulhu.rados.command_lines import checked, parse
from cthulhu.requests.kind import AsyncCommand
from cthulhu.requests.plan import Plan
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource

TIMEOUT = 3600
MAX_TIMEOUT = 7 * 24 * 3600 - 3600
"""The minion's journal remembers a request for seven days."""


class AsyncCommandResource(PostOnlyResource):
    name = "async_command"

    def create(
        self, manager: Manager, fsid: str | None, attributes: dict[str, Any], caller: Caller
    ) -> Result:
        view = manager.cluster(fsid or "").view
        known = manager.requests.known(caller)
        if known is not None:
            return Result(202, RequestAccepted(known))
        program = parse(attributes.get("command"))
        limit = attributes.get("timeout", TIMEOUT)
        if type(limit) is not int or not 1 <= limit <= MAX_TIMEOUT:
            raise Invalid(f"Must be from 1 to {MAX_TIMEOUT} seconds", field="timeout")
        program = checked(program, view)
        view.asker.minion()
        options = {"args": list(program.arguments), "limit": limit}
        if program.secret_scope:
            options["output_secret"] = secrets.token_hex(32)
        plan = Plan(
            kind=AsyncCommand.name,
            headline=f"Running {program}",
            commands=[(program.tool, options)],
            repeatable=False,
        )
        return Result(202, RequestAccepted(manager.requests.submit(view.fsid, plan, caller)))


RESOURCE = AsyncCommandResource()
