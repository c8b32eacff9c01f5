"""cephx users, with their caps and who is connected. No row has a key."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, Time
from calamari_api.inputs import BLANK, EXACT, UNSET, Input, Unset
from calamari_api.scopes import Scope


class CephxSession(msgspec.Struct):
    """A client's session with a monitor."""

    address: str
    """With its nonce, such as 10.0.0.5:0/3141592653"""
    host: str
    """The name that the client reports; may be empty"""


class CephxUserRow(msgspec.Struct):
    """A cephx user."""

    id: str
    """Its name, such as client.backup"""
    caps: dict[str, str]
    """By service: mon, mgr, osd, mds"""
    protected: str | None
    """admin, bootstrap, calamari or daemon: neither changed nor its key shown; null: not"""
    key_created: Time | None
    """When its key was created"""
    pending_key_created: Time | None
    """null: it has no pending key"""
    supports_pending_key: bool
    """The cluster can keep the old key valid until the new one is first used"""
    in_use: bool | None
    """Somebody is connected as this user; null: not known, because a monitor did not answer"""
    sessions: list[CephxSession]
    """Those that are known"""


class CephxUserCreate(Input):
    name: str
    """Such as client.backup"""
    caps: dict[str, Annotated[str, BLANK, EXACT]] | Unset = UNSET
    """By service: mon, mgr, osd, mds. In place of a template"""
    template: Annotated[str, EXACT] | Unset = UNSET
    """rbd, rbd_read_only, cephfs, cephfs_read_only, read_only, kubernetes_rbd, kubernetes_cephfs,
    proxmox, openstack_glance, openstack_cinder or openstack_cinder_backup"""
    pool: Annotated[str, EXACT] | Unset = UNSET
    """For the templates that use RBD: the pool's name"""
    namespace: Annotated[str, EXACT] | Unset = UNSET
    """Only this RBD namespace; by default all"""
    data_pool: Annotated[str, EXACT] | Unset = UNSET
    """The pool for the images' data, if it is another one"""
    vms_pool: Annotated[str, EXACT] | Unset = UNSET
    """For openstack_cinder: Nova's pool"""
    images_pool: Annotated[str, EXACT] | Unset = UNSET
    """For openstack_cinder: Glance's pool, read-only"""
    fs: Annotated[str, EXACT] | Unset = UNSET
    """For the templates that use CephFS: the file system's name"""
    path: Annotated[str, EXACT] | Unset = UNSET
    """Only this directory; by default /"""
    subvolume_group: Annotated[str, EXACT] | Unset = UNSET
    """For kubernetes_cephfs; by default csi"""


class CephxUserUpdate(Input):
    caps: dict[str, Annotated[str, BLANK, EXACT]] | Unset = UNSET
    """The services to change. An empty string removes a service's cap"""
    previous_caps: dict[str, Annotated[str, BLANK, EXACT]] | Unset = UNSET
    """All caps as you read them: 409 (caps_changed) if they differ now"""


class CephxForce(Input):
    force: bool = False
    """Even if somebody is connected as this user, or that is not known"""


class CephxRotate(CephxForce):
    immediately: bool = False
    """End the old key now, instead of creating a pending key"""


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
    delete=Operation("Delete the user if nobody is connected as it", DELETE, WITH_KEY),
    commands={
        "rotate": Operation("Give the user a new key", UPDATE, WITH_KEY, CephxRotate),
        "commit_key": Operation(
            "Replace the old key with the pending key", UPDATE, WITH_KEY, CephxForce
        ),
        "discard_key": Operation("Discard the pending key", UPDATE, WITH_KEY),
        "remove": Operation("Delete the user", DELETE, WITH_KEY, CephxForce),
    },
)
