"""Quotas, and the days until they are full."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.quota import KINDS, QuotaRow
from cthulhu.listing.parameters import parse
from cthulhu.listing.rows import query_rows
from cthulhu.manager import Manager
from cthulhu.resource import LastKnown, Query, ServiceResource
from cthulhu.storage.usage.scopes import visible


class QuotaResource(ServiceResource):
    queries_itself = True  # to keep the sort orders

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        view, kinds, listing = manager.cluster(fsid or "").view, visible(KINDS, query), parse(query)
        statuses = manager.quotas.statuses(view, kinds)
        rows = manager.quotas.rows(view.fsid, kinds)
        found = rows.rows
        if listing is not None:
            found = query_rows(listing, found, self.id_of, QuotaRow, rows.orders)
        is_stale = any(each.state in ("no_answer", "incomplete") for each in statuses)
        return LastKnown(found) if is_stale else found


RESOURCE = QuotaResource()
