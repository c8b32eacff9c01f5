"""The history of health checks."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.health_history import HealthHistoryRow
from cthulhu.base.clock import iso
from cthulhu.errors import NotFound
from cthulhu.listing.parameters import between, parse
from cthulhu.manager import Manager
from cthulhu.persistence import health as table
from cthulhu.persistence.models import HealthCheckRecord
from cthulhu.resource import Query, ServiceResource


class HealthHistoryResource(ServiceResource):
    queries_itself = True

    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """`?code=OSD_DOWN`, `?to=null` (still raised), `?since=`, `?until=`."""
        listing = parse(between(query, "from"))
        page = manager.store.run(table.page, fsid or "", listing)
        return page.reply(listing, _row)

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> HealthHistoryRow:
        record = manager.store.run(table.get, fsid or "", self.numeric_id(identifier, 18))
        if record is None:
            raise NotFound.of(self.name, identifier)
        return _row(record)


def _row(record: HealthCheckRecord) -> HealthHistoryRow:
    return HealthHistoryRow(
        id=record.pk,
        code=record.code,
        severity=record.severity,
        message=record.message,
        since=iso(record.since),
        until=iso(record.until),
    )


RESOURCE = HealthHistoryResource()
