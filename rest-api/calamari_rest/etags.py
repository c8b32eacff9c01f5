"""Which members of an object its ETag covers: its identity, and what can be written.

`id` is covered, and each member with the name of a field of the resource's `create`, `update` or
`replace`. The tables say what cannot be derived from that. `a.b` is a nested member.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache

from cthulhu.listing.tags import REST

from .faces import all_endpoints
from .inputs import InputSerializer

IDENTITY = {
    "alert_mute": "since",
    "bucket": "instance created_at",
    "cache_tier": "pool_id cache_pool_id",
    "cephx_user": "key_created",
    "cluster_spec": "fsid",
    "daemon": "host service",
    "disk": "identity device_id size osd cluster holds.kind holds.osd_uuid",
    "filesystem": "fscid",
    "flag": "set_by since",
    "fs_directory": "inode",
    "host": "fqdn added_at",
    "metrics_board": "owner created",
    "nfs_export": "s3_user",
    "osd": "uuid",
    "osd_removal": "started_at",
    "rbd_image": "image_id created_at",
    "rbd_schedule": "image_id",
    "rbd_snapshot": "snapshot_id created_at",
    "rbd_trash": "image_id name deleted_at",
    "server": "fqdn",
    "service": "created_at",
    "snapshot": "created_at",
    "subvolume": "path",
    "subvolume_snapshot": "created",
    "token": "user created",
    "user": "source",
}
"""What tells an object from a later one with its id."""

WRITTEN = {
    "alert_mute": "until",
    "bucket": "acl public_access_block disabled_limits",
    "cephx_user": "pending_key_created",
    "crash": "archived",
    "crush_node": "weight",
    "daemon": "stopped",
    "device_class": "osds",
    "erasure_profile": "parameters",
    "filesystem": "data_pools",
    "fs_schedule": "intervals keep_minutely",
    "health_check": "mute.until mute.sticky mute.reason",
    "host": "clusters status",
    "nfs_export": "custom_rules rules security",
    "notification_target": "address has_secret",
    "orchestrator": "upgrade.version upgrade.paused",
    "osd": "destroyed",
    # Not `mirroring.interval`: it is null while the manager is slow, which would refuse a promotion
    "rbd_image": "parent.id parent.snapshot mirroring.mode mirroring.primary",
    "s3_user": "keys subusers account disabled_limits",
    "service": "placement unmanaged changed_at",
}
"""What a command changes, or a field with another name."""

UNMEASURED = frozenset(
    {
        *("cache_tier", "config_option", "crash", "crush_node", "crush_rule", "crush_tunables"),
        *("device_class", "erasure_profile", "health_check", "mgr_module", "nfs_export", "osd"),
        *("pool", "rbd_snapshot", "snapshot", "subvolume_snapshot", "metrics_board", "user"),
    }
)
"""Their objects have no usage or age, so their tags can follow the whole body and allow a 304."""


def covered(resource: str, inputs: Iterable[type[InputSerializer] | None]) -> tuple[str, ...]:
    """Names that are no member of the object, such as `force`, have no effect."""
    names = {"id", *IDENTITY.get(resource, "").split(), *WRITTEN.get(resource, "").split()}
    names.update(str(name) for serializer in inputs if serializer for name in serializer().fields)
    if resource in UNMEASURED:
        names.add(REST)
    return tuple(sorted(names))


@cache
def coverage_of(resource: str) -> tuple[str, ...]:
    """For `RpcClient`. Empty for a resource without writes, whose tags cover the whole body."""
    for each in all_endpoints():
        if each.name == resource and any(set(route.actions) - {"get"} for route in each.routes()):
            return covered(resource, (each.create, each.update, each.replace))
    return ()
