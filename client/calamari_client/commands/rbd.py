"""The commands of `rbd` (docs/block-storage.md)."""

from __future__ import annotations

from functools import partial

from ..errors import ClientError
from . import arguments as given
from . import rbd_arguments as parse
from . import rbd_load
from . import rbd_output as columns
from .arguments import argument, opposite
from .calls import Calls
from .command import ACCEPT_RISK, command, setting
from .subjects import Subject


def _unreadable_pools(calls: Calls) -> list[str]:
    try:
        rows = calls.read("rbd_namespace")
    except ClientError:
        return []
    unreadable = [row for row in rows if row["problem"] and not row["mirroring"]]
    lines = [f"{row['id']}: {row['problem']['message']}" for row in unreadable]
    # The command that adds caps fills several lines, and would bury the list
    if any(row["problem"]["fix"] for row in unreadable):
        lines.append(f"`{calls.program} rbd namespace list` shows how to fix this")
    return lines


IMAGE = argument("IMAGE", "id", parse.image, "The image, as pool/image or pool/namespace/image")
SNAPSHOT = argument("SNAPSHOT", "id", parse.snapshot, "The snapshot, as pool/image@snapshot")
NEW_IMAGE = argument("NEW_IMAGE", "name pool namespace", parse.new_image, IMAGE.help)
OF_POOL = argument("--pool", "pool__eq", help="List only those of this pool")
FILTERS = (
    OF_POOL,
    argument("--namespace", "namespace__eq", given.text_or_empty, "List only this namespace"),
)
LIMITS = "A limit, such as iops_limit=500 or bps_limit=100M. KEY= removes one"
METADATA = "A key and its value. KEY= removes a key"
SETTINGS = (
    argument("--qos", "", parse.limit, LIMITS, metavar="KEY=VALUE"),
    argument("--metadata", "", parse.metadata, METADATA, metavar="KEY=VALUE"),
)
SIZE, EVERY = argument("--size", required=True), argument("--every", "interval")
BY_ID = {"sort": "id"}
new = partial(command, without="size clone_of copy_of")
of_images = partial(Subject, why_stale=_unreadable_pools)

# fmt: off
SUBJECTS = (
    of_images("rbd", "rbd_image", help="Block storage: RBD images and their snapshots", id=IMAGE, commands=[
        command("list", "list", *FILTERS, fixed=BY_ID, columns=columns.IMAGES),
        new("create", "create", NEW_IMAGE, SIZE, *SETTINGS, help="Create an empty image"),
        new("clone", "create", argument("SNAPSHOT", "clone_of", parse.snapshot, SNAPSHOT.help),
            NEW_IMAGE, *SETTINGS, help="Clone a snapshot"),
        new("copy", "create", argument("SOURCE", "copy_of", parse.image_or_snapshot, "The image or snapshot"), NEW_IMAGE, *SETTINGS,
            help="Copy an image or a snapshot"),
        command("update", "update", *SETTINGS),
        setting("resize", "Resize an image", SIZE, argument("--allow-shrink"), ACCEPT_RISK),
        setting("rename", "Rename an image", argument("NAME"), ACCEPT_RISK),
        setting("features", "Set all features of an image", argument("FEATURES"), ACCEPT_RISK),
        setting("qos", "Set or remove limits",
                argument("KEY=VALUE", "qos", parse.limit, LIMITS, nargs="+")),
        setting("metadata", "Set or remove metadata",
                argument("KEY=VALUE", "metadata", parse.metadata, METADATA, nargs="+"), ACCEPT_RISK),
        command("clients", "get clients", columns=columns.CLIENTS),
        command("blocklist", "blocklist", argument("ADDRESS")),
        command("du", "get usage", columns=columns.USAGE),
        command("top", "list", resource="rbd_load", run=rbd_load.top)]),
    Subject("rbd tree", "rbd_clone_tree", [command("", "list", columns=columns.TREE)]),
    of_images("rbd snap", "rbd_snapshot", id=SNAPSHOT, commands=[
        command("list", "list", argument("IMAGE", "", parse.image, IMAGE.help, nargs="?"),
                columns=columns.SNAPSHOTS, fixed={"sort": "image,snapshot_id"}),
        command("create", "create",
                argument("SNAPSHOT", "name image", parse.new_snapshot, SNAPSHOT.help)),
        setting("rename", "Rename a snapshot", argument("NAME"), ACCEPT_RISK),
        setting("protect", "Protect a snapshot from deletion", ACCEPT_RISK, protected=True),
        setting("unprotect", "Allow the deletion of a snapshot", ACCEPT_RISK, protected=False)]),
    Subject("rbd schedule", "rbd_schedule", help="Snapshot schedules", commands=[
        command("list", "list", OF_POOL, columns=columns.SCHEDULES),
        command("create", "create", argument("--image", parse=parse.image), EVERY,
                opposite("--paused", "enabled", "Do not run it until it is resumed")),
        command("update", "update", EVERY, argument("--include-owned", action="store_true"),
                opposite("--skip-owned", "include_owned", "Skip what Kubernetes or OpenStack owns"),
                without="enabled"),
        setting("pause", "Pause a schedule", enabled=False),
        setting("resume", "Resume a schedule", enabled=True)]),
    of_images("rbd trash", "rbd_trash",
              id=argument("ID", "id", parse.image, "The id that `trash list` shows"), commands=[
        command("list", "list", *FILTERS, fixed=BY_ID, columns=columns.TRASH),
        command("purge", "purge", covers="delete")]),
    Subject("rbd namespace", "rbd_namespace", help="Namespaces, and the mirroring of pools",
            id=argument("NAMESPACE", "id", parse.namespace, "pool/namespace, or pool for its default one"), commands=[
        command("list", "list", OF_POOL, columns=columns.NAMESPACES),
        command("create", "create", argument(
            "NAMESPACE", "name pool", parse.new_namespace, "The namespace, as pool/namespace")),
        command("mirroring", "update", argument("MODE", "mirroring"))]),
    Subject("rbd mirror", "rbd_image", help="Mirroring of images", id=IMAGE, commands=[
        command("status", "get mirror_status", columns=columns.SITES),
        command("loss", "get mirror_loss"),
        command("enable", "enable_mirroring", EVERY),
        command("disable", "disable_mirroring"),
        *(command(verb, verb) for verb in ("promote", "demote", "resync"))]),
)
# fmt: on
