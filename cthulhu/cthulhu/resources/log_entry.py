"""The cluster log as rows."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.log_entry import LogEntryRow
from cthulhu.cluster.log_queries import MAX_LINES
from cthulhu.cluster.log_range import query_lines
from cthulhu.manager import Manager
from cthulhu.resource import LastKnown, Query, ServiceResource


class LogEntryResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """The last lines, oldest first; query as for `log`. If no monitor answers, the lines
        already known are served as stale."""
        rows, confirmed = _lines(manager, fsid, query)
        return rows if confirmed else LastKnown(rows)

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> Any:
        """Raises NotFound for a line that is no longer among the last ones."""
        everything = {"channel": ["*"], "level": ["debug"]}
        # Audit and debug lines soon push out those that the plain list still shows
        queries = ({"lines": [str(MAX_LINES)], **more} for more in (everything, {}))
        rows = (row for query in queries for row in _lines(manager, fsid, query)[0])
        return self.row_among(rows, identifier)


def _lines(manager: Manager, fsid: str | None, query: Query) -> tuple[list[LogEntryRow], bool]:
    cluster = manager.cluster(fsid or "")
    return query_lines(cluster.view, cluster.log, query)


RESOURCE = LogEntryResource()
