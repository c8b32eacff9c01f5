"""The three sets of caps that the manual offers for Calamari's cephx user, by service."""

from __future__ import annotations

READ_ONLY = {"mon": "allow r", "mgr": "allow r"}
MANAGE = {"mon": "allow rw", "mgr": "allow rw"}
TO_MANAGE_USERS = "allow service auth rwx"
TO_PEER = ", ".join(
    f'allow command "config-key {verb}" with key prefix rbd/mirror/' for verb in ("get", "set")
)
"""Monitor caps. Ceph keeps a site's name and the keys of its RBD mirroring peers there."""
STORAGE_WITHOUT_PEERING = {
    "mon": f"allow rw, {TO_MANAGE_USERS}, allow command sessions",
    "mgr": "allow rw",
    "mds": "allow *",
    "osd": "profile rbd, allow rwx tag rgw *=*, allow r pool=.nfs",
}
"""A key with these counts as `storage`: only the set-up of a recovery plan needs more."""
STORAGE = STORAGE_WITHOUT_PEERING | {"mon": f"{STORAGE_WITHOUT_PEERING['mon']}, {TO_PEER}"}
PROFILES = {"read_only": READ_ONLY, "manage": MANAGE, "storage": STORAGE}
"""Each allows all that the one before it does."""
_RBD_METADATA = (
    "rbd_directory", "rbd_namespace", "rbd_trash", "rbd_mirroring", "rbd_group_directory",
    "rbd_header.", "rbd_object_map.", "journal.", "csi.volume.",
)  # fmt: skip
TO_LIST_STORAGE = {
    "mds": "allow r",
    "osd": ", ".join(f"allow r object_prefix {prefix}" for prefix in _RBD_METADATA),
}
"""An addition to `read_only` or `manage`. No object with these prefixes has data of an image."""
