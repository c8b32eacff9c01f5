"""What the loss of a host, rack or data center would do."""

from __future__ import annotations

from calamari_api.resources.failure_domain import FailureDomainRow
from cthulhu.manager import Manager
from cthulhu.resource import LastKnown, Query, ServiceResource


class FailureDomainResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> object:
        found, is_stale = manager.surveys.current(manager.cluster(fsid or "").view)
        return LastKnown(found.domains) if is_stale else found.domains

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> FailureDomainRow:
        found, _ = manager.surveys.current(manager.cluster(fsid or "").view)
        row: FailureDomainRow = self.row_among(found.domains, identifier)
        return row


RESOURCE = FailureDomainResource()
