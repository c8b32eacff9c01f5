from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.logs import CLUSTER_LOG
from cthulhu.resources.log_entry import LogEntryRow

FACE = ResourceFace(
    name="log_entry",
    scope=Scope.LOG,
    help="The latest cluster log entries, oldest first. New ones arrive on the stream.",
    row=LogEntryRow,
    in_cluster=True,
    id_pattern=r"[A-Za-z0-9_.:?-]{1,255}",
    query=CLUSTER_LOG,
)
