"""Long-running commands as requests, with streamed output and cancellation."""

from __future__ import annotations

import secrets

from calamari_api.resources import async_command as api
from cthulhu.manager import Manager
from cthulhu.rados.command_lines import checked, parse
from cthulhu.requests.kind import AsyncCommand
from cthulhu.requests.plan import Plan
from cthulhu.resource import Caller, Result
from cthulhu.resources.shared.bases import PostOnlyResource


class AsyncCommandResource(PostOnlyResource):
    def create(
        self, manager: Manager, fsid: str | None, body: api.AsyncCommand, caller: Caller
    ) -> Result:
        view = manager.cluster(fsid or "").view
        program = checked(parse(body), view)
        view.asker.minion()
        options = {"args": list(program.arguments), "limit": body.timeout}
        if program.secret_scope:
            options["output_secret"] = secrets.token_hex(32)
        plan = Plan(
            kind=AsyncCommand.name,
            headline=f"Running {program}",
            commands=[(program.tool, options)],
            repeatable=False,
        )
        return Result.accepted(manager.requests.submit(view.fsid, plan, caller))


RESOURCE = AsyncCommandResource()
