"""NFS exports of directories and buckets. No row has a secret."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, one_of
from calamari_api.inputs import EXACT, UNSET, InvalidInput, Unset, at_most, between
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

SQUASH = ("none", "root", "root_id", "all")
MAX_CLIENTS = 256
Text = Annotated[str, at_most(1000), EXACT]


class NfsRule(msgspec.Struct):
    """What some clients may do with an export."""

    clients: list[str]
    """Addresses, networks, host names and netgroups. `*`: everybody. Empty: nobody"""
    access: Annotated[str, one_of("rw", "ro", "none")]
    """Read and write, read-only, or refused"""
    squash: Annotated[str, one_of(*SQUASH)]
    """Who is mapped to the anonymous user"""


class NfsExportRow(msgspec.Struct):
    """A directory of CephFS, or a bucket, that NFS clients can mount."""

    id: str
    """NFS cluster and export id, such as share/1. Ceph reuses the ids of deleted exports"""
    nfs_cluster: str
    """The NFS cluster that serves it"""
    pseudo_path: str
    """The path that clients mount, such as /projects"""
    filesystem: str | None
    """null: it exports buckets"""
    path: str | None
    """The directory in the file system"""
    subvolume: str | None
    """Id of the subvolume that has this path"""
    bucket: str | None
    """If this is null and `s3_user` is set, all buckets of that user are exported"""
    s3_user: str | None
    """The user with whose key the gateways access buckets"""
    read_only: bool
    """Whether clients can only read"""
    squash: Annotated[str, one_of(*SQUASH)]
    """The users that are mapped to the anonymous user: none, root, root_id (only root's uid and
    gid) or all"""
    clients: list[str]
    """The addresses and networks that may mount the export. An empty list allows all clients"""
    custom_rules: bool
    """It has rules that differ between clients, or admits nobody. `read_only`, `squash` and
    `clients` then describe the widest access, and `rules` has the details"""
    mount: str
    """The mount command for a client. It says GATEWAY if no gateway's address is known"""
    rules: list[NfsRule]
    """The rules as Ceph stores them. The first rule that names a client applies to it"""
    security: list[str]
    """How clients must authenticate: sys, none, or with Kerberos krb5, krb5i, krb5p. Empty: the
    gateway's default, which needs no Kerberos"""
    public: bool
    """Everybody who can reach a gateway may mount it, without Kerberos"""
    behind_proxy: bool
    """cephadm's ingress hides the addresses of clients: the rule for its hosts applies to
    everybody who uses the virtual IP address"""


class NfsAccess(AcceptsRisks):
    read_only: bool | Unset = UNSET
    """Allow clients only to read"""
    squash: Annotated[str, one_of(*SQUASH)] | Unset = UNSET
    clients: list[str] | Unset = UNSET
    """The addresses and networks that may mount the export. `*` alone, or none, admits everybody"""


class NfsExportCreate(NfsAccess, kw_only=True):
    nfs_cluster: Annotated[str, EXACT] = ""
    """The NFS cluster that serves the export. It can be left out if there is only one"""
    pseudo_path: Text
    clients: Annotated[list[str], between(1, MAX_CLIENTS)]
    """The addresses and networks that may mount the export. `*` alone admits everybody"""
    squash: Annotated[str, one_of(*SQUASH)] | Unset = UNSET
    """The users that are mapped to the anonymous user: none, root, root_id (only root's uid and
    gid) or all. The default is root"""
    filesystem: Text = ""
    """Export a directory of this file system"""
    path: Text = ""
    """The directory of `filesystem` to export, which must exist. The default is /"""
    subvolume: Text = ""
    """Export the subvolume with this id, such as shared/_nogroup/projects"""
    bucket: Text = ""
    """Export this bucket. The gateways use the first S3 key of its owner"""

    def check(self) -> None:
        super().check()
        sources = [it for it in ("filesystem", "subvolume", "bucket") if getattr(self, it)]
        if len(sources) != 1:
            field = sources[-1] if sources else "filesystem"
            raise InvalidInput.of(field, "Give exactly one of filesystem, subvolume and bucket")
        if self.path and not self.filesystem:
            raise InvalidInput.of("path", "Only the export of a file system has a path")


class NfsExportUpdate(NfsAccess):
    custom_rules: bool | Unset = UNSET
    """Set this to false to replace the export's custom rules. A change of `clients` replaces them
    too. In both cases, give all of `read_only`, `squash` and `clients`"""


RESOURCE = Resource(
    name="nfs_export",
    scope=Scope.NFS,
    help="NFS exports of directories, subvolumes and buckets. Deleting one deletes no data.",
    row=NfsExportRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=75,
    identity="s3_user",
    written="custom_rules rules security",
    unmeasured=True,
    create=Operation("Create an NFS export", CREATE, WITH_KEY, NfsExportCreate),
    update=Operation("Change who has access to the export", UPDATE, WITH_KEY, NfsExportUpdate),
    delete=Operation("Delete the export and keep its data", DELETE, WITH_KEY),
)
