"""cephx users, with their caps and who is connected. No row has a key."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import BLANK, EXACT, UNSET, Id, InvalidInput, NewName, Unset
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

_ON_POOL = "pool", "namespace", "data_pool"
TEMPLATES = {
    "rbd": _ON_POOL,
    "rbd_read_only": _ON_POOL,
    "cephfs": ("fs", "path"),
    "cephfs_read_only": ("fs", "path"),
    "read_only": (),
    "kubernetes_rbd": _ON_POOL,
    "kubernetes_cephfs": ("fs", "subvolume_group"),
    "proxmox": _ON_POOL,
    "openstack_glance": ("pool", "data_pool"),
    "openstack_cinder": ("pool", "data_pool", "vms_pool", "images_pool"),
    "openstack_cinder_backup": ("pool", "data_pool"),
}
"""The fields of each template. The first is required."""
TEMPLATE_FIELDS = sorted({field for fields in TEMPLATES.values() for field in fields})
KeyType = Annotated[str, one_of("aes", "aes256k")]
Caps = dict[str, Annotated[str, BLANK, EXACT]]
Value = Annotated[Id, EXACT]


class CephxSession(msgspec.Struct):
    """A client's session with a monitor."""

    address: str
    """The client's address with its nonce, such as 10.0.0.5:0/3141592653"""
    host: str
    """The name that the client reports; may be empty"""


class CephxUserRow(msgspec.Struct):
    """A cephx user."""

    id: str
    """Its name, such as client.backup"""
    caps: dict[str, str]
    """Its cap for each of the services mon, mgr, osd and mds"""
    protected: str | None
    """admin, bootstrap, calamari or daemon. Calamari does not change a protected user or show its
    key; null: the user is not protected"""
    key_created: Time | None
    """When its key was created"""
    pending_key_created: Time | None
    """null: it has no pending key"""
    supports_pending_key: bool
    """The cluster can keep the old key valid until the new one is first used"""
    in_use: bool | None
    """Whether a client is connected as this user; null: a monitor did not answer"""
    sessions: list[CephxSession]
    """Its sessions with the monitors that have answered"""
    key_type: KeyType | None = None
    """Kernels before Linux 7.0 and older Ceph clients can read only aes; null: not known"""


class CephxUserCreate(AcceptsRisks):
    name: NewName
    """The name of the user, such as client.backup"""
    caps: Caps | Unset = UNSET
    """The cap for each of the services mon, mgr, osd and mds, instead of a template"""
    template: Annotated[str, one_of(*TEMPLATES)] = ""
    """Give the user the caps that this kind of client needs"""
    pool: Value = ""
    """The name of the pool, for the templates that use RBD"""
    namespace: Value = ""
    """Limit the user to this RBD namespace"""
    data_pool: Value = ""
    """The pool that holds the data of the images, if that is not `pool`"""
    vms_pool: Value = ""
    """Nova's pool, for the template openstack_cinder"""
    images_pool: Value = ""
    """Glance's pool, which a user of the template openstack_cinder may read"""
    fs: Value = ""
    """The name of the file system, for the templates that use CephFS"""
    path: Value = ""
    """Limit the user to this directory of the file system"""
    subvolume_group: Value = ""
    """The subvolume group for the template kubernetes_cephfs. The default is csi"""
    key_type: KeyType | Unset = UNSET
    """The type of the key. The templates for RBD and CephFS get aes, which every kernel can read,
    if the cluster allows it. Otherwise the default is the type that the cluster prefers"""

    def check(self) -> None:
        super().check()
        if bool(self.template) == (self.caps is not UNSET):
            raise InvalidInput.of("template", "Give either a template or caps")
        fields = TEMPLATES.get(self.template, ())
        if fields and not getattr(self, fields[0]):
            raise InvalidInput.of(fields[0], f"The template {self.template} needs {fields[0]}")
        for field in TEMPLATE_FIELDS:
            if getattr(self, field) and field not in fields:
                names = [name for name in TEMPLATES if field in TEMPLATES[name]]
                raise InvalidInput.of(field, f"Only these templates use it: {', '.join(names)}")


class CephxUserUpdate(AcceptsRisks):
    caps: Caps = {}
    """The new cap for each service that is to change. An empty string removes the service's cap"""
    previous_caps: Caps | Unset = UNSET
    """All caps of the user as you last read them. If they have changed since, the call fails with
    409 (`caps_changed`)"""


class CephxRotate(AcceptsRisks):
    immediately: bool = False
    """Replace the key at once, instead of creating a pending key. The old key stops working"""
    key_type: KeyType | Unset = UNSET
    """The type of the new key. The default is that of the old key"""


RESOURCE = Resource(
    name="cephx_user",
    scope=Scope.CEPHX,
    help="cephx users with their caps, and who is connected as each. cephx_key shows a key.",
    row=CephxUserRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=75,
    identity="key_created",
    written="pending_key_created",
    create=Operation("Create a cephx user", CREATE, WITH_KEY, CephxUserCreate),
    update=Operation("Change the user's caps", UPDATE, WITH_KEY, CephxUserUpdate),
    delete=Operation("Delete the user", DELETE, WITH_KEY),
    commands={
        "rotate": Operation("Give the user a new key", UPDATE, WITH_KEY, CephxRotate),
        "commit_key": Operation("Replace the old key with the pending key", UPDATE, WITH_KEY),
        "discard_key": Operation(
            "Discard the pending key",
            UPDATE,
            WITH_KEY,
            harmless="No client has connected with a key that is still pending, and the old key "
            "stays valid.",
        ),
        "remove": Operation("Delete the user", DELETE, WITH_KEY),
    },
)
