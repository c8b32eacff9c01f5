"""Pool snapshots (`osd pool mksnap`), from the OSD map. The id is `<pool id>.<snapshot id>`."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Parameter, Resource
from calamari_api.formats import Time
from calamari_api.inputs import UNSET, Int32, NewName, Unset
from calamari_api.resources.pool import PrintableInput
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class SnapshotRow(msgspec.Struct):
    """A snapshot of a pool."""

    id: str
    """Pool and snapshot, such as 3.1"""
    pool: int
    """Id of the pool"""
    pool_name: str
    snapshot: int
    """Number of the snapshot in its pool"""
    name: str
    created_at: Time


class SnapshotCreate(AcceptsRisks, PrintableInput):
    name: NewName
    """Name of the snapshot"""
    pool: Int32 | Unset = UNSET
    """Id of the pool. It is required unless the URL is below `pool/<id>`"""


RESOURCE = Resource(
    name="snapshot",
    scope=Scope.POOL,
    help="Pool snapshots. A pool has either these or self-managed snapshots (RBD, CephFS), never "
    "both.",
    row=SnapshotRow,
    in_cluster=True,
    id_pattern=r"[^/]{1,255}",
    below={"pool": "pool"},
    bulk=False,
    identity="created_at",
    unmeasured=True,
    query=(Parameter("pool", Int32, "Only snapshots of the pool with this id"),),
    create=Operation("Create a snapshot of a pool", CREATE, WITH_KEY, SnapshotCreate),
    delete=Operation(
        "Delete the snapshot",
        DELETE,
        WITH_KEY,
        harmless="It deletes only the snapshot that it names.",
    ),
)
