"""The tail of the cluster log as text, in the original's format."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.log import Lines
from cthulhu.cluster.cluster_log import log_line
from cthulhu.cluster.log_range import query_lines
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotReady
from cthulhu.manager import Manager
from cthulhu.resource import LastKnown, Query, ServiceResource


class LogResource(ServiceResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> Any:
        """`?lines=40&channel=cluster|audit|cephadm|*&level=info&since=&until=`."""
        cluster = manager.cluster(fsid or "")
        rows, confirmed = query_lines(cluster.view, cluster.log, query)
        text = Lines("\n".join(log_line(row, address_of(cluster.view, row.who)) for row in rows))
        return text if confirmed else LastKnown(text)


def address_of(view: ClusterView, who: str) -> str:
    """The address of a monitor or OSD in the maps; empty for others."""
    kind, _, name = who.partition(".")
    try:
        if kind == "mon":
            return next((m.public_addr or m.addr for m in view.mon_map.mons if m.name == name), "")
        if kind == "osd" and name.isdigit() and int(name) in view.osd_map.osd_by_id:
            return view.osd_map.osd_by_id[int(name)].public_addr
    except NotReady:
        pass
    return ""


RESOURCE = LogResource()
