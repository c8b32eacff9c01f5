"""The checks of the checkup, and whether each could be run."""

from __future__ import annotations

from calamari_api.resources.checkup import CheckRow
from cthulhu.manager import Manager
from cthulhu.resource import Query, ServiceResource
from cthulhu.wire import HIDDEN_SCOPES


class CheckupResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[CheckRow]:
        return manager.checkups.checks(manager.cluster(fsid or ""), query.get(HIDDEN_SCOPES, ()))


RESOURCE = CheckupResource()
