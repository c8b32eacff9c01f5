"""Replies that combine several kinds of storage leave out those that a role may not read."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ...wire import HIDDEN_SCOPES

SCOPE_OF = {
    "rbd_image": "rbd",
    "owner": "cluster",
    "rbd_snapshot": "rbd",
    "rbd_client": "rbd",
    "filesystem": "cephfs",
    "fs_client": "cephfs",
    "subvolume": "cephfs",
    "subvolume_group": "cephfs",
    "nfs_cluster": "nfs",
    "nfs_export": "nfs",
    "smb_cluster": "cephfs",
    "smb_share": "cephfs",
    "rgw": "s3",
    "bucket": "s3",
    "s3_user": "s3",
    "s3_key": "s3",
    "pool": "pool",
    "rados_client": "pool",
    "cephx_user": "cephx",
    "session": "cephx",
}


def visible(kinds: Sequence[str], query: Mapping[str, Sequence[str]]) -> tuple[str, ...]:
    return tuple(kind for kind in kinds if SCOPE_OF[kind] not in query.get(HIDDEN_SCOPES, ()))
