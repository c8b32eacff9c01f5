"""The clients of CephFS file systems."""

from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.slashes import PATH
from cthulhu.resources.fs_client import FsClientRow

FACE = ResourceFace(
    name="fs_client",
    scope=Scope.CEPHFS,
    help="Who has a file system mounted. If an MDS does not answer, the list lacks its clients and "
    "is marked as stale. `evict` blocklists a client, which loses what it has not written yet.",
    row=FsClientRow,
    in_cluster=True,
    id_pattern=PATH,
    commands=True,
    timeout=90.0,
)
