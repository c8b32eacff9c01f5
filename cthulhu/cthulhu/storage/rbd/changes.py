"""Plans that change an existing image. None: there is nothing to do."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from calamari_agent.protocol.rbd import FLATTEN, RENAME, place_args
from calamari_api.inputs import UNSET
from calamari_api.resources.rbd_image import (
    MAX_SIZE,
    MIN_SIZE,
    RbdBlocklist,
    RbdImageRemove,
    RbdImageUpdate,
)
from calamari_api.risks import DELETES_COPY, IN_USE, UNMAPPABLE, Override, Risk

from ...errors import Conflict, InUse, Invalid
from ...requests.plan import Command, Plan
from ...risk_check import require_accepted
from ..owner_risks import Unsafe
from ..room import risks_of_writing
from . import cache, room, validation
from .creation import require_free
from .inventory import QOS
from .kinds import ImageChange
from .owners import is_harmed_by_growth, is_owners_metadata, owner_of
from .reports import DEFAULT_DEFERMENT, Image
from .snapshots import require_no_clones
from .targets import FULL, Target, WithoutMirror

BLOCKLIST_SECONDS = 7 * 86400.0
"""Ceph's default of an hour would let a frozen client write again over a weekend."""
_NOT_FOR_KERNELS = {
    "journaling": "No Linux kernel supports the feature journaling",
    "object-map": "Linux before 5.3 does not support the feature object-map",
}


def update(target: Target, change: RbdImageUpdate) -> Plan | None:
    """The name is changed last: the other commands find the image by it."""
    change = _differences(target.image, change)
    commands = list(_metadata(target, change))
    unsafe = [Unsafe.METADATA] if commands and any(map(is_owners_metadata, change.metadata)) else []
    risks: list[Risk] = []
    is_long = False
    if change.features is not UNSET and (changed := list(_features(target, change.features))):
        commands += changed
        unsafe.append(Unsafe.FEATURES)
        risks += _risks_without_journal(target, change.features)
        risks += risks_for_kernel(target, change.features)
        is_long = True
    if (size := change.size) is not UNSET:
        if not MIN_SIZE <= size <= MAX_SIZE:
            raise Invalid("Must be a number of bytes from 512 to 1 PiB", field="size")
        if size < (target.image.size or 0):
            command, uses = _shrinking(target, size, change)
            commands.append(command)
            unsafe.append(Unsafe.SHRINK)
            risks = [*uses, *risks]
            is_long = True
        else:
            commands.append(target.command("resize", f"--size={size}B", effect={"size": size}))
            unsafe += [Unsafe.GROW] if is_harmed_by_growth(target.image) else []
    if change.name is not UNSET:
        command, uses = _renaming(target, change.name, change.override)
        commands.append(command)
        unsafe.append(Unsafe.RENAME)
        risks = risks if any(risk.code == IN_USE for risk in risks) else [*uses, *risks]
    if not commands:
        return None
    names = [
        name for name in ("name", "size", "features", "qos", "metadata") if name in change.given()
    ]
    headline = f"Changing {', '.join(names)} of image {target.spec}"
    return target.plan(headline, commands, unsafe=unsafe, risks=risks, is_long=is_long)


def _shrinking(target: Target, size: int, change: RbdImageUpdate) -> tuple[Command, list[Risk]]:
    target.require("shrink", "size")
    if not change.allow_shrink:
        lost = f"{target.spec} has {target.image.size} bytes; the data beyond {size} would be lost"
        raise Conflict(f"{lost}. Set allow_shrink", field="allow_shrink")
    uses, unused = target.judge_use(change.override)
    words = f"--size={size}B", "--allow-shrink"
    effect = {"size": size}
    return target.command("resize", *words, effect=effect, unused=unused, operation="shrink"), uses


def _renaming(target: Target, name: str, override: Override) -> tuple[Command, list[Risk]]:
    validation.name(name)
    validation.pool_of_new_name(target.pool.name, "name")
    require_free(target.view, target.spec._replace(name=name))
    target = WithoutMirror.of(target)  # rbd-mirror follows a rename
    uses, unused = target.judge_use(override)
    words = *place_args(target.pool.name, target.image.namespace, "dest-"), f"--dest={name}"
    _, arguments = target.command("rename", *words, effect={"name": name}, unused=unused)
    effect = "Such a client could not open it again by its present name"
    return (RENAME, arguments), [replace(use, detail=f"{use.detail}. {effect}") for use in uses]


def risks_for_kernel(target: Target, features: Collection[str]) -> list[Risk]:
    """Return the risk that a client which has the image open cannot map it with these features.

    Ceph does not tell the kernel's client from librbd, and a read-only mapping is not seen at all.
    """
    present = target.image.features
    reasons = [
        why for name, why in _NOT_FOR_KERNELS.items() if name in features and name not in present
    ]
    if "exclusive-lock" in present and "exclusive-lock" not in features:
        reasons.append("The kernel's option `exclusive` needs the feature exclusive-lock")
    if not reasons or not (use := WithoutMirror.of(target).risk_of_use()):
        return []
    detail = f"{use.detail}. {reasons[0]}, so such a client could not map the image again"
    return [Risk.of(UNMAPPABLE, detail, [target.spec])]


def _differences(image: Image, change: RbdImageUpdate) -> RbdImageUpdate:
    """What the row shows is neither checked nor written: `rbd` allows more than Calamari, and a
    row's metadata may be hidden or cut off."""

    def differing(given: Mapping[str, Any], prefix: str) -> dict[str, Any]:
        held = image.metadata
        return {k: it for k, it in given.items() if it is None or str(it) != held.get(prefix + k)}

    same_features = change.features is not UNSET and {*change.features} == {*image.features}
    return replace(
        change,
        name=UNSET if change.name == image.name else change.name,
        size=UNSET if change.size == image.size else change.size,
        features=UNSET if same_features else change.features,
        metadata=differing(change.metadata, ""),
        qos=differing(change.qos, QOS),
    )


def _metadata(target: Target, change: RbdImageUpdate) -> Iterator[Command]:
    keys, present = validation.metadata(change), target.image.metadata
    if change.qos:
        validation.bursts({**present, **keys})
    for key, value in keys.items():
        if value is None and key in present:
            effect = {"metadata": {key: present[key]}}
            yield target.command("image-meta remove", "--", key, effect=effect, present=False)
        elif value is not None and value != present.get(key):
            yield target.command(
                "image-meta set", "--", key, value, effect={"metadata": {key: value}}
            )


def _features(target: Target, given: list[str]) -> Iterator[Command]:
    wanted, current = validation.features(given), validation.features(target.image.features)
    added = [each for each in wanted if each not in current]
    dropped = [each for each in current if each not in wanted]
    if fixed := ({"layering", "deep-flatten"} & {*added}) | ({"layering"} & {*dropped}):
        raise Invalid(f"{min(fixed)} can only be chosen when an image is created", field="features")
    if (added or dropped) and ("object-map" in wanted) != ("fast-diff" in wanted):
        raise Invalid("object-map and fast-diff go together", field="features")
    if dropped:
        yield target.command(
            "feature disable", *dropped, effect={"features": dropped}, present=False
        )
    if added:
        yield target.command("feature enable", *added, effect={"features": added})
    if "object-map" in added:
        yield target.command("object-map rebuild")


def _risks_without_journal(target: Target, features: Collection[str]) -> list[Risk]:
    """In a pool of the mode `pool`, Ceph disables mirroring together with the journal."""
    mirroring = target.image.mirroring
    if "journaling" in features or not (mirroring and mirroring.mode == "journal"):
        return []
    detail = (
        f"{target.spec} is mirrored by its journal. Without the feature journaling, the other "
        "cluster deletes its copy"
    )
    return [Risk.of(DELETES_COPY, detail, [target.spec])]


def remove(target: Target, arguments: RbdImageRemove, *further: Risk) -> Plan:
    """Moves the image to the trash. `further` risks are listed together with its use."""
    target.require("remove")
    if arguments.skip_trash:
        _require_deletable(target)
    elif target.pool.flags & FULL:
        raise Conflict(
            f"Pool {target.pool.name} is full, so Ceph moves nothing to its trash. Purge images that "
            "are there, delete snapshots, make room, or delete this image for good with `skip_trash`",
            field="pool",
        )
    uses, unused = target.judge_use(arguments.override)
    if arguments.skip_trash:
        return _deletion(target, unused, [*further, *uses])
    # `rbd` passes this to `date`. A span depends on neither the host's zone nor its clock
    seconds = DEFAULT_DEFERMENT if arguments.keep_days is UNSET else arguments.keep_days * 86400
    expiry = [f"--expires-at={seconds} seconds"] if seconds else []
    command = target.command(
        "trash move", *expiry, effect={"trash": {}}, unused=unused, operation="remove"
    )
    return target.plan(
        f"Moving image {target.spec} to the trash",
        [command],
        unsafe=[Unsafe.REMOVE],
        risks=[*further, *uses],
        frees_space=True,
        operation="remove",
    )


def _require_deletable(target: Target) -> None:
    """`rbd rm` would refuse only after the request has begun. Raises Conflict."""
    if target.image.namespace and target.pool.flags & FULL:  # `rbd rm` waits for room there
        raise Conflict(
            f"Ceph cannot delete {target.spec} from its namespace while the pool is full. Raise the "
            "pool's quota, or else the full ratio with `calamari full-ratio raise`"
        )
    require_no_clones(target, None)
    if any(each.kind == "user" for each in target.image.snapshots):
        raise Conflict(f"{target.spec} has snapshots. Delete them first")


def _deletion(target: Target, unused: Override, risks: list[Risk]) -> Plan:
    command = target.command("remove", effect={}, present=False, unused=unused, operation="remove")
    return target.plan(
        f"Deleting image {target.spec} for good",
        [command],
        unsafe=[Unsafe.REMOVE, Unsafe.PURGE],
        risks=risks,
        is_long=True,
        frees_space=True,
        operation="remove",
    )


def flatten(target: Target) -> Plan | None:
    parent = target.image.parent
    if parent is None or parent.only_snapshots:
        return None
    effect = {"parent": {"id": parent.id, "only_snapshots": False}}
    arguments = target.command("flatten", effect=effect, present=False, operation="flatten")[1]
    command = FLATTEN, {**arguments, "object_map": "object-map" in target.image.features}
    headline = f"Flattening image {target.spec}"
    unsafe = [Unsafe.FLATTEN] if _owner_tracks_parent(target) else []
    plan = target.plan(headline, [command], unsafe=unsafe, is_long=True, operation="flatten")
    inherited = room.bytes_of(target) - (target.image.used or 0)
    plan.risks += risks_of_writing(target.view, target.pool_of_data, inherited)
    return plan


def _owner_tracks_parent(target: Target) -> bool:
    """Proxmox has the parent in the disk's id. Cinder cleans up a volume with its last clone."""
    owner = owner_of(target.image)
    if owner is None or owner.kind not in ("proxmox", "cinder"):
        return False
    parent = cache.last_known(target.view).images.get(target.image.parent_key or "")
    parents_owner = owner_of(parent) if parent else None
    return parents_owner is None or parents_owner.kind != "glance"


def blocklist(target: Target, arguments: RbdBlocklist) -> Plan:
    """One client instance, never a whole host; then its locks on this image are removed."""
    address = arguments.address
    locks = [lock for lock in target.image.locks if lock.address == address]
    is_watching = any(each.address == address for each in target.watchers())
    if address.endswith("/0") or not (locks or is_watching):
        raise Invalid(f"No such client has {target.spec} open or locked", field="address")
    if is_watching:
        alive = f"{address} has answered within the last 30 seconds"
        detail = f"{alive}. It would lose access to all of its images"
        risk = Risk.of(IN_USE, detail, [target.use_by(address)])
        require_accepted(arguments.override, [risk], InUse)
    listing = {"blocklistop": "add", "addr": address, "expire": BLOCKLIST_SECONDS}
    commands: list[Command] = [("osd blocklist", listing)]
    for lock in locks:
        effect = {"locks": [{"address": address, "cookie": lock.cookie}]}
        words = "--rbd-blocklist-on-break-lock=false", "--", lock.cookie, lock.client
        commands.append(target.command("lock remove", *words, effect=effect, present=False))
    return Plan(
        kind=ImageChange.name,
        headline=f"Blocklisting {address}, a client of image {target.spec}",
        commands=commands,
        note={"images": [target.image.id]},
    )
