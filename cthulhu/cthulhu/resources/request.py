"""UserRequests, finished or not, newest first."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.request import STATES, OutputRow, RequestRow
from cthulhu.errors import Invalid, NotFound
from cthulhu.listing.parameters import between, parse
from cthulhu.manager import Manager
from cthulhu.requests.user_request import row_of
from cthulhu.resource import ONLY_CLUSTERS, Caller, Query, Result, ServiceResource


class RequestResource(ServiceResource):
    queries_itself = True

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """`?state=complete|submitted`, `?since=`, `?until=` (times of the request)."""
        state = query.get("state", [None])[-1]
        if state not in (None, *STATES):
            raise Invalid("state must be complete or submitted", field="state")
        finished = None if state is None else state == "complete"
        listing = parse(between(query, "requested_at"))
        page = manager.requests.page(fsid, finished, listing, query.get(ONLY_CLUSTERS))
        return page.reply(listing, row_of)

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> RequestRow:
        return manager.requests.detail(identifier, fsid)

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> OutputRow:
        """`output?offset=`: a command's output."""
        if name != "output":
            raise NotFound.of(self.name, f"{identifier}/{name}")
        text = query.get("offset", ["0"])[-1]
        if not (text.isascii() and text.isdigit() and len(text) <= 15):
            raise Invalid("offset must be a whole number", field="offset")
        return manager.requests.output(identifier, fsid, int(text))

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: None,
        caller: Caller,
    ) -> Result:
        if command != "cancel":
            return super().apply(manager, fsid, identifier, command, arguments, caller)
        manager.requests.cancel(identifier, fsid)
        return Result(200, manager.requests.detail(identifier, fsid))


RESOURCE = RequestResource()
