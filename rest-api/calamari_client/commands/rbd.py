"""The commands of `rbd` (docs/calamari-ctl.md)."""

from __future__ import annotations

from functools import partial

from ..errors import ClientError
from . import arguments as given
from . import rbd_arguments as parse
from . import rbd_load
from . import rbd_output as columns
from .arguments import argument, flag
from .calls import Calls
from .parsers import AddCommand, Group
from .resource_command import add_subject, on

IMAGE = argument("IMAGE", "pool/image or pool/namespace/image", parse.image, "id")
SNAPSHOT = argument("SNAPSHOT", "pool/image@snapshot", parse.snapshot, "id")
TRASHED = argument("ID", "as in `trash list`", parse.image, "id")
NAMESPACE = argument("NAMESPACE", "pool/namespace, or pool for its default one", field="id")
SCHEDULE = argument("ID", "as in `schedule list`")
NAME = argument("NAME", "the new name, without a pool")
IN_USE = flag("--force", "also if a client has the image open")
SORT = (
    argument("--sort", "fields of the API's rows, such as size or last_opened", default="id"),
    flag("--reverse", "in descending order"),
)
OF_POOL = argument("--pool", "only those of this pool", field="pool__eq")
FILTERS = (
    OF_POOL,
    argument("--namespace", "only those of this namespace", given.name, "namespace__eq"),
    *SORT,
)
SEARCH = (
    argument("--search", "words in the name, id or owner"),
    argument("--unused-days", "not opened for so long, without locks or clones", given.number),
)
FEATURES = "such as layering,exclusive-lock"
NEW_IMAGE = (
    argument("NEW_IMAGE", IMAGE.help, parse.new_image, "name"),
    argument("--features", FEATURES, given.words),
    argument("--data-pool", "another pool for its data"),
    argument("--object-size", "such as 4M", given.size),
)
SIZE = argument("--size", "with a unit, such as 10G", given.size, required=True)
SHRINK = flag("--allow-shrink", "discard the data beyond a smaller size")
EVERY = partial(argument, "--every", "such as 15m, 6h or 1d", given.duration, "interval")
KEEP = partial(argument, "--keep", "snapshots of each image", given.number)
OWNED = flag("--include-owned", "also volumes of Kubernetes and OpenStack; delays their deletion")
START = argument("--start", "02:00 (UTC), or a time such as 2030-01-31T02:00Z", given.start)


def _unreadable_pools(calls: Calls) -> list[str]:
    try:
        rows = calls.list("rbd_namespace", fsid=calls.cluster()).data
    except ClientError:
        return []
    return [
        f"{row['id']}: {columns.problem_of(row)}"
        for row in rows
        if row["problem"] and not row["mirroring"]
    ]


image = partial(on("rbd_image"), why_stale=_unreadable_pools)
snap = partial(on("rbd_snapshot", "snap"), why_stale=_unreadable_pools)
trash = partial(on("rbd_trash", "trash"), why_stale=_unreadable_pools)
mirror = on("rbd_image", "mirror")
namespace, schedule = on("rbd_namespace", "namespace"), on("rbd_schedule", "schedule")

GROUPS = {
    "snap": "Snapshots",
    "schedule": "Snapshot schedules",
    "trash": "Removed images",
    "namespace": "Namespaces",
    "mirror": "Mirroring",
}
# fmt: off
COMMANDS = (
    image("list", "List images", "list", *FILTERS, *SEARCH, columns=columns.IMAGES),
    image("show", "Show all about an image", "get", IMAGE),
    image("create", "Create an image", "create", *NEW_IMAGE, SIZE),
    image("clone", "Clone a snapshot", "create",
          argument("SNAPSHOT", SNAPSHOT.help, parse.snapshot, "clone_of"), *NEW_IMAGE),
    image("copy", "Copy an image or a snapshot", "create",
          argument("SOURCE", "pool/image[@snapshot]", field="copy_of"), *NEW_IMAGE),
    image("resize", "Resize an image", "update", IMAGE, SIZE, SHRINK,
          flag("--force", "shrink it, also if a client has it open")),
    image("rename", "Rename an image", "update", IMAGE, NAME),
    image("flatten", "Make a clone independent of its parent", "flatten", IMAGE),
    image("features", "Set all features of an image", "update", IMAGE,
          argument("FEATURES", FEATURES, given.words),
          flag("--force", "even if the other cluster deletes the copy that the journal feeds")),
    image("qos", "Set or remove limits", "update", IMAGE,
          argument("KEY=VALUE", "such as iops_limit=500 or bps_limit=100M; KEY= removes one",
                   parse.limit, "qos", nargs="+")),
    image("metadata", "Set or remove metadata", "update", IMAGE,
          argument("KEY=VALUE", "KEY= removes one", parse.metadata, "metadata", nargs="+")),
    image("remove", "Move an image to the trash", "remove", IMAGE,
          flag("--force", f"{IN_USE.help}, or the other cluster deletes its mirrored copy"),
          argument("--keep-days", "until then, purging it needs --force", given.number)),
    image("clients", "Show who has an image open or locked", "get clients", IMAGE,
          columns=columns.CLIENTS),
    image("blocklist", "Blocklist a client of an image, and remove its locks", "blocklist", IMAGE,
          argument("ADDRESS", "as in `clients`"), flag("--force", "also if it still answers")),
    image("du", "Measure an image and its snapshots", "get usage", IMAGE, columns=columns.USAGE),
    on("rbd_clone_tree")("tree", "Show the trees of clones", "list", columns=columns.TREE),

    snap("list", "List the snapshots of all images, or of one", "list",
         argument("IMAGE", IMAGE.help, parse.image, nargs="?"),
         columns=columns.SNAPSHOTS, fixed={"sort": "image,snapshot_id"}),
    snap("create", "Create a snapshot", "create",
         argument("SNAPSHOT", SNAPSHOT.help, parse.new_snapshot, "name")),
    snap("rename", "Rename a snapshot", "update", SNAPSHOT, NAME),
    snap("protect", "Protect it from deletion", "update", SNAPSHOT, fixed={"protected": True}),
    snap("unprotect", "Allow its deletion", "update", SNAPSHOT, fixed={"protected": False}),
    snap("rollback", "Replace the image's data by the snapshot's", "rollback", SNAPSHOT, IN_USE),
    snap("remove", "Delete a snapshot", "delete", SNAPSHOT),

    schedule("list", "List schedules", "list", OF_POOL, columns=columns.SCHEDULES),
    schedule("show", "Show a schedule and the problems of its last run", "get", SCHEDULE),
    schedule("create", "Create a schedule for an image, a namespace or a pool", "create",
             argument("--image", IMAGE.help, parse.image), argument("--pool", "all of its images"),
             argument("--namespace", "only these of the pool; '' is the default one", given.name),
             EVERY(required=True), KEEP(required=True), START, OWNED,
             flag("--paused", "until it is resumed", "enabled", False)),
    schedule("update", "Change a schedule", "update", SCHEDULE, EVERY(), KEEP(), START, OWNED,
             flag("--skip-owned", "the opposite", "include_owned", False),
             flag("--allow-deletion", "also if old snapshots are then deleted earlier")),
    schedule("pause", "Pause a schedule", "update", SCHEDULE, fixed={"enabled": False}),
    schedule("resume", "Resume a schedule", "update", SCHEDULE, fixed={"enabled": True}),
    schedule("remove", "Delete a schedule; its snapshots stay", "delete", SCHEDULE),

    trash("list", "List the trash", "list", *FILTERS, columns=columns.TRASH),
    trash("show", "Show all about an image in the trash", "get", TRASHED),
    trash("restore", "Restore an image", "restore", TRASHED, argument("--name", NAME.help)),
    trash("purge", "Delete an image and its data for good", "purge", TRASHED,
          flag("--snapshots", "with its snapshots"), flag("--force", "also before it expires")),

    namespace("list", "List RBD pools and namespaces", "list", OF_POOL, columns=columns.NAMESPACES),
    namespace("create", "Create a namespace", "create",
              argument("NAMESPACE", "pool/namespace", parse.new_namespace, "name")),
    namespace("remove", "Delete an empty namespace", "delete", NAMESPACE),
    namespace("mirroring", "Set the mirroring of a pool or namespace", "update", NAMESPACE,
              argument("MODE", "disabled, image or pool", field="mirroring"),
              flag("--force", "also if the other cluster then deletes the images")),

    mirror("status", "Show what rbd-mirror reports", "get mirror_status", IMAGE,
           columns=columns.SITES),
    mirror("loss", "Show what a forced promotion would lose", "get mirror_loss", IMAGE),
    mirror("enable", "Mirror an image, or change its interval", "enable_mirroring", IMAGE,
           argument("--mode", "snapshot (the default) or journal"), EVERY()),
    mirror("disable", "Stop mirroring; the other cluster deletes its copy", "disable_mirroring",
           IMAGE, flag("--force", "also if it is not the primary")),
    mirror("promote", "Make an image the primary", "promote", IMAGE,
           flag("--force", "even if the other cluster has not demoted it"),
           argument("--max-loss", "refuse if the copy is older, such as 30m", given.duration)),
    mirror("demote", "Make an image a copy", "demote", IMAGE, IN_USE),
    mirror("resync", "Discard a copy and fetch the primary again", "resync", IMAGE),
)
# fmt: on


def add_commands(group: Group, command: AddCommand) -> None:
    text = "Block storage: RBD images and their snapshots"
    adders = add_subject(group, command, "rbd", text, COMMANDS, GROUPS)
    adders[""]("top", rbd_load.top, "Show the busiest images", False)
