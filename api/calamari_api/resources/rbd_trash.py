"""RBD images in the trash."""

from __future__ import annotations

from calamari_api.declaration import DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, Time
from calamari_api.inputs import UNSET, Name, Unset
from calamari_api.resources.rbd_image import RbdImageRow
from calamari_api.risks import STILL_KEPT, AcceptsRisks
from calamari_api.scopes import Scope


class RbdTrashRow(RbdImageRow, gc=False):
    """An image in the trash. Its `id` is `pool/image_id` or `pool/namespace/image_id`."""

    deleted_at: Time | None
    expires_at: Time | None
    """From then on, Cinder and Ceph's trash purge schedules may purge it"""
    kept_until: Time | None
    """Until then, purging it is the risk `still_kept`"""
    source: str
    """What moved it here: `user`, `mirroring`, `migration`, `user_parent`, or `removing` for a
    removal that is running or was broken off"""
    purge_error: str | None = None
    """Why the manager's task to remove it fails. The manager tries again every few minutes. Null
    if no task fails, or if the manager does not answer"""


class RbdRestore(AcceptsRisks):
    name: Name | Unset = UNSET
    """The name of the restored image; by default its earlier name"""


class RbdPurge(AcceptsRisks):
    forces = (STILL_KEPT,)

    snapshots: bool = False
    """Delete the image's snapshots too, even protected ones"""
    force: bool = False
    """Purge the image even if `kept_until` has not passed, as accepting `still_kept` does"""


RESOURCE = Resource(
    name="rbd_trash",
    scope=Scope.RBD,
    help="RBD images in the trash. Deleting one purges it: its data is gone for good.",
    row=RbdTrashRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=70,
    bulk=False,
    identity="image_id name deleted_at",
    delete=Operation("Purge the image, unless it has snapshots or must be kept", DELETE, WITH_KEY),
    commands={
        "restore": Operation("Restore the image from the trash", UPDATE, WITH_KEY, RbdRestore),
        "purge": Operation("Delete the image and its data for good", DELETE, WITH_KEY, RbdPurge),
    },
)
