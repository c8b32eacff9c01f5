"""The findings of the checkup."""

from __future__ import annotations

from calamari_api.inputs import Input
from calamari_api.resources.finding import FindingAccept, FindingRow
from cthulhu.manager import Manager
from cthulhu.resource import Caller, Query, Result, ServiceResource
from cthulhu.wire import HIDDEN_SCOPES


class FindingResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[FindingRow]:
        return manager.checkups.findings(manager.cluster(fsid or ""), query.get(HIDDEN_SCOPES, ()))

    def one(self, manager: Manager, fsid: str | None, identifier: str, query: Query) -> FindingRow:
        return self.row_among(self.list(manager, fsid, query), identifier)  # type: ignore[no-any-return]

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: Input,
        caller: Caller,
    ) -> Result:
        cluster, row = manager.cluster(fsid or ""), self.one(manager, fsid, identifier, {})
        if isinstance(arguments, FindingAccept):
            manager.checkups.accept(cluster, row, arguments, caller.user)
        else:
            manager.checkups.reopen(cluster, identifier)
        return Result(204)


RESOURCE = FindingResource()
