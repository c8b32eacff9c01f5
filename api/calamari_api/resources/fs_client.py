"""The clients of CephFS file systems. A list that lacks those of an MDS is marked as stale."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH
from calamari_api.scopes import Scope


class FsClientRow(msgspec.Struct):
    """A client that has a file system mounted."""

    id: str
    """`<file system>/<client id>`"""
    filesystem: str
    client_id: int
    """Ceph's id of this client instance. Each new mount gets a new one"""
    user: str | None
    """The cephx user, such as client.backup"""
    hostname: str | None
    """The host name that the client reports"""
    address: str
    """The client's address with its nonce, such as 10.0.0.5:0/3141592653"""
    root: str | None
    """The directory that it has mounted"""
    subvolume: str | None
    """Id of the subvolume that `root` is in"""
    mount_point: str | None
    """Where the client has mounted it. Only ceph-fuse reports this"""
    type: str
    """kernel, fuse or library"""
    version: str | None
    """The version of the client's kernel, or of its Ceph library"""
    state: str
    """open; stale if it has not renewed its caps in time"""
    caps: int
    """The number of inodes for which it holds capabilities, summed over all ranks"""
    request_load: float
    """The MDS's decaying count of its recent requests, summed over all ranks"""

    @property
    def label(self) -> str:
        """Its name in messages."""
        place = f" at {self.mount_point}" if self.mount_point else ""
        return f"client.{self.client_id} on {self.hostname or self.address}{place}"


RESOURCE = Resource(
    name="fs_client",
    scope=Scope.CEPHFS,
    help="The clients of the file systems. If an MDS does not answer, the list lacks its clients "
    "and is marked as stale. `evict` blocklists a client, which loses what it has not "
    "written yet.",
    row=FsClientRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=90,
    commands={
        "evict": Operation(
            "Evict and blocklist the client",
            UPDATE,
            WITH_KEY,
            harmless="It blocklists only the client instance that it names, and never a whole host.",
        )
    },
)
