"""Events: what happened, newest first."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.event import EventRow
from cthulhu.errors import NotFound
from cthulhu.events.event import row_of, severity_of
from cthulhu.listing.parameters import between, parse
from cthulhu.manager import Manager
from cthulhu.persistence import events as table
from cthulhu.resource import ONLY_CLUSTERS, ONLY_HOSTS, Query, ServiceResource


class EventResource(ServiceResource):
    queries_itself = True

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """`?severity=WARNING` (or more severe), `?fqdn=`, `?since=`, `?until=`."""
        severity = severity_of(query)
        fqdn = query.get("fqdn", [None])[-1]
        listing = parse(between(query, "when"))
        only = table.Only.of(query.get(ONLY_CLUSTERS), query.get(ONLY_HOSTS))
        page = manager.store.run(table.page, fsid, fqdn, severity, listing, only)
        if fqdn is not None and not page.records and not page.count:
            manager.servers.get(fqdn)  # NotFound, unless there is such a server without events
        return page.reply(listing, lambda record: row_of(record.id, record))

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> EventRow:
        record = manager.store.run(table.get, self.numeric_id(identifier, 18))
        if record is None or fsid not in (None, record.fsid):
            raise NotFound.of(self.name, identifier)
        return row_of(record.id, record)


RESOURCE = EventResource()
