from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.crash import CrashReportRow, CrashRow

FACE = ResourceFace(
    name="crash",
    scope=Scope.HEALTH,
    help="Crash reports of daemons and mgr modules (`ceph crash ls`; `archived=null` lists only "
    "new ones). Archiving a report clears its health warning.",
    row=CrashReportRow,
    listed=CrashRow,
    in_cluster=True,
    id_pattern=r"[A-Za-z0-9_.+:-]{1,255}",
    commands=True,
)
