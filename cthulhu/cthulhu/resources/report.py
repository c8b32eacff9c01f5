"""The monthly report."""

from __future__ import annotations

from calamari_api.resources.report import ReportRow
from cthulhu.manager import Manager
from cthulhu.report.months import Month
from cthulhu.resource import ONLY_CLUSTERS, Query, ServiceResource
from cthulhu.wire import HIDDEN_SCOPES


class ReportResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[ReportRow]:
        month = Month.parse(query["month"][-1]) if "month" in query else Month.current()
        only = query.get(ONLY_CLUSTERS)
        hidden = query.get(HIDDEN_SCOPES, ())
        return manager.reports.rows(month, lambda each: only is None or each in only, hidden)


RESOURCE = ReportResource()
