"""The risk `owned`: what a change would break for a volume's owner, and how the owner makes it."""

from __future__ import annotations

import shlex
from collections.abc import Iterable
from enum import StrEnum

from calamari_api.owners import PLATFORMS, Owner
from calamari_api.risks import OWNED, Risk


class Unsafe(StrEnum):
    """A change that is not safe without the owner's knowledge. Its value says what would break."""

    GROW = (
        "{platform} would keep the old size, and its own next resize could cut off the data "
        "beyond the size that it sets"
    )
    SHRINK = "{platform} would keep the old size, and the data beyond the new one is lost"
    QUOTA = "{platform} would keep the old size, and sets the quota again at its next resize"
    RENAME = "{platform} finds it by its name, and could no longer attach, extend or delete it"
    REMOVE = "{platform} would still list it, and its guest or pod could no longer start"
    PURGE = "If {platform} still lists it, its data is lost for good"
    FEATURES = "{platform} has chosen its features, and its clients may not support others"
    METADATA = "{platform} keeps the volume's identity and encryption keys in this metadata"
    FLATTEN = "{platform} would still take it for a clone, and could mishandle it or its parent"
    SNAPSHOT = "{platform} cannot delete it while it has a snapshot that {platform} has not made"
    CHANGE_SNAPSHOT = "If {platform} has made this snapshot, it could no longer use or delete it"
    CLONE = "{platform} cannot delete the snapshot, or its image, while the clone exists"
    ROLLBACK = "Its content and size would change, and {platform} would not know"
    DEMOTE = "It becomes read-only, so {platform} could no longer attach, extend or snapshot it"
    REPLICATION = "{platform} may replicate it itself, and would not know of this change"
    CANCEL_CLONE = "{platform} has asked for this clone, and waits for it"


_OF_CLAIMS = {
    Unsafe.QUOTA: "kubectl --namespace {namespace} edit pvc {name}",
    Unsafe.REMOVE: "kubectl --namespace {namespace} delete pvc {name}",
    Unsafe.SNAPSHOT: "kubectl --namespace {namespace} create -f VOLUMESNAPSHOT.yaml",
    Unsafe.CHANGE_SNAPSHOT: "kubectl --namespace {namespace} delete volumesnapshot NAME",
    Unsafe.CANCEL_CLONE: "kubectl --namespace {namespace} delete pvc {name}",
}
_DELETE_SNAPSHOT = "kubectl --namespace {namespace} delete volumesnapshot {name}"
_COMMANDS = {
    ("kubernetes", "claim"): _OF_CLAIMS,
    ("kubernetes", "snapshot"): dict.fromkeys(
        (Unsafe.REMOVE, Unsafe.CHANGE_SNAPSHOT), _DELETE_SNAPSHOT
    ),
    ("kubernetes", "persistent_volume"): {
        Unsafe.REMOVE: "kubectl --namespace NAMESPACE delete pvc CLAIM",
    },
    ("proxmox", "vm"): {
        Unsafe.RENAME: "qm disk move {name} DISK --target-vmid VM",
        Unsafe.REMOVE: "qm disk unlink {name} --idlist DISK",
        Unsafe.CHANGE_SNAPSHOT: "qm delsnapshot {name} NAME",
        Unsafe.CLONE: "qm clone {name} NEW_VM",
        Unsafe.ROLLBACK: "qm rollback {name} SNAPSHOT",
    },
    ("cinder", "volume"): {
        Unsafe.GROW: "openstack volume set --size GIB {name}",
        Unsafe.RENAME: "openstack volume set --name NAME {name}",
        Unsafe.REMOVE: "openstack volume delete {name}",
        Unsafe.SNAPSHOT: "openstack volume snapshot create --volume {name} NAME",
        Unsafe.CHANGE_SNAPSHOT: "openstack volume snapshot list --volume {name}",
        Unsafe.CLONE: "openstack volume create --snapshot SNAPSHOT NAME",
        Unsafe.ROLLBACK: "openstack volume revert SNAPSHOT",
        Unsafe.REPLICATION: "openstack volume host failover HOST",
    },
    ("nova", "instance"): {
        Unsafe.GROW: "openstack server resize --flavor FLAVOR {name}",
        Unsafe.REMOVE: "openstack server delete {name}",
        Unsafe.SNAPSHOT: "openstack server image create {name}",
    },
    ("glance", "image"): {
        Unsafe.RENAME: "openstack image set --name NAME {name}",
        Unsafe.REMOVE: "openstack image delete {name}",
        Unsafe.CLONE: "openstack volume create --image {name} --size GIB NAME",
    },
    ("manila", "share"): {
        Unsafe.QUOTA: "openstack share resize SHARE GIB",
        Unsafe.REMOVE: "openstack share delete SHARE",
        Unsafe.SNAPSHOT: "openstack share snapshot create SHARE",
        Unsafe.CHANGE_SNAPSHOT: "openstack share snapshot delete SNAPSHOT",
    },
}
"""By the kind and the type of the owner. Words in capitals are for the operator to fill in."""


def risks_for(owner: Owner | None, volume: str, changes: Iterable[Unsafe]) -> list[Risk]:
    """Return one risk for each of the changes; none for a volume without an owner."""
    if owner is None:
        return []
    return [
        Risk.of(OWNED, _detail(owner, volume, change), [f"{volume} {change.name.lower()}"])
        for change in dict.fromkeys(changes)
    ]


def _detail(owner: Owner, volume: str, change: Unsafe) -> str:
    platform = PLATFORMS[owner.kind]
    detail = f"{volume} belongs to {owner.label}. {change.format(platform=platform)}"
    command = _COMMANDS.get((owner.kind, owner.type), {}).get(change)
    if command is None:
        return detail
    names = {"name": owner.name, "namespace": owner.namespace or "NAMESPACE"}
    filled = command.format_map({key: shlex.quote(text) for key, text in names.items()})
    return f"{detail}. Use {platform} instead: `{filled}`"
