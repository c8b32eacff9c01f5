from __future__ import annotations

from calamari_rest.faces import HOST, ResourceFace, Scope
from cthulhu.resources.nfs_cluster import NfsClusterRow

FACE = ResourceFace(
    name="nfs_cluster",
    scope=Scope.NFS,
    help="NFS clusters and their gateways. A service of type nfs creates one.",
    row=NfsClusterRow,
    in_cluster=True,
    id_pattern=HOST,
)
