"""Which finders answer for each kind of object."""

from __future__ import annotations

from collections.abc import Callable

from ...cluster.dependents import FINDERS, Finder, Findings, Subject
from . import cephx, exports, files, images, objects, owners, shares

_IMAGES, _EXPORTS = ("rbd_image", "rbd_client"), ("nfs_export",)


def register() -> None:
    of_directory = [
        Finder(("fs_client",), files.mounts),
        Finder(_EXPORTS, exports.of_directory),
        Finder(("smb_share",), shares.sharing_directory),
    ]
    subvolumes = Finder(("subvolume",), files.subvolumes, guards=False)
    FINDERS.update(
        pool=[
            Finder((*_IMAGES, "owner"), images.of_pool),
            Finder(("filesystem",), files.filesystems_of_pool),
            Finder(("fs_client",), files.mounts_of_pool, guards=False),
            Finder(("rgw",), objects.gateway_of_pool),
            Finder(("bucket",), objects.buckets_of_pool),
            Finder((*_EXPORTS, "nfs_cluster"), exports.of_pool),
            Finder(("smb_share", "smb_cluster"), shares.stored_in_pool),
            Finder(("cephx_user",), cephx.users_of_pool, guards=False),
        ],
        rbd_image=[Finder(_IMAGES, images.of_image), _of_owner(owners.of_image)],
        rbd_snapshot=[Finder(("rbd_image",), images.of_snapshot), _of_owner(owners.of_snapshot)],
        filesystem=[*of_directory, subvolumes],
        subvolume_group=[*of_directory, subvolumes],
        subvolume=[
            *of_directory,
            Finder(("smb_cluster",), shares.named_by_earmark),
            _of_owner(owners.of_subvolume),
        ],
        bucket=[Finder(_EXPORTS, exports.of_bucket)],
        s3_user=[
            # The gateway's own count of the buckets guards the deletion.
            Finder(("bucket",), objects.buckets_of_user, guards=False),
            Finder(_EXPORTS, exports.of_s3_user),
        ],
        s3_key=[Finder(_EXPORTS, exports.of_s3_key)],
        cephx_user=[
            Finder(("session",), cephx.sessions_of_user),
            Finder(_EXPORTS, exports.of_cephx_user),
        ],
    )


def _of_owner(find: Callable[[Subject], Findings]) -> Finder:
    """Deletions do not ask it: their plans have the risk `owned`."""
    return Finder(("owner",), find, guards=False)
