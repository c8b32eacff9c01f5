"""How far rbd-mirror has copied each mirrored image.

The daemon stores its status in the object `rbd_mirroring` of both clusters. Reading that needs only
the caps to list images, unlike `rbd mirror pool status`.
"""

from __future__ import annotations

import contextlib
import errno
import re
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ..containers.object_reader import Read
from ..mon_client import MonClient
from ..objects import ReadObjects, reader_of
from ..own_commands import Arguments, commands_of
from ..protocol import rbd
from ..protocol.problems import CommandError
from ..protocol.rbd_copy_content import DRILL_SNAPSHOT, INCOMPLETE, KEPT
from ..protocol.rbd_history import Role
from ..protocol.rbd_primary import REPLAYING
from . import formats, images, many, mirror_daemons, mirror_reports, mirror_schedules
from .formats import Row, UnknownFormat
from .mirror_formats import (
    is_resync_requested,
    marks_of_journal,
    marks_of_snapshots,
    peers_in,
    status_of,
)

_COPY_TIME = re.compile(r'"local_snapshot_timestamp":\s*(\d{1,10})\b')
"""When the primary took the last snapshot that is copied completely. The time of the copy's own
snapshot is later: that is when copying began."""

Omap = Mapping[bytes, bytes]
PoolNamespace = tuple[int, str]


class Status(NamedTuple):
    """Times are 0 if they are not known."""

    copy_time: int = 0
    replaying_at: int = 0
    description: str = ""


def copies(client: MonClient, arguments: Arguments) -> Row:
    """Describe the mirrored images of the `pools` (pairs of id and name), and their peering.

    With `id`, only that image is read. With `with_others`, images that are not mirrored are listed too.
    With `without_manager`, the schedules and the daemons stay unknown.
    """
    pools = dict(arguments["pools"])
    unread: list[str] = []
    with reader_of(client) as read:
        omaps = _mirroring_objects(read, list(pools), unread)
        entries = _entries(read, omaps, arguments, unread)
        images.read_headers(read, entries)
        described = images.Describer(client, read, pools).rows(entries)
        journals = _journal_tags(read, entries, described)
        delays = _delete_delays(read, list(pools))
    is_mirrored = any(omap.get(b"mirror_uuid") for omap in omaps.values())
    schedules = daemons = None
    if is_mirrored and not arguments.get("without_manager"):
        with contextlib.suppress(CommandError):
            schedules = mirror_schedules.read(client)
        with contextlib.suppress(CommandError):
            daemons = mirror_daemons.read(client)
    peers = {pool: _receivers(omaps.get((pool, ""))) for pool in pools}
    rows, others = [], []
    for at, entry in enumerate(entries):
        image = described[at]
        if not entry.mirroring:
            others.append(_basics(entry, image))
        elif (history := _history(entry, image, journals)) is None:
            unread.append(entry.key)
        else:
            omap = omaps[entry.pool, entry.namespace]
            rows.append(_row(entry, image, omap, peers[entry.pool], schedules) | history)
    peering = {
        str(pool): _peering(pool, omaps, schedules, daemons) | {"delete_delay": delays.get(pool)}
        for pool in pools
        if (pool, "") in omaps
    }
    return {"images": rows, "others": others, "unread": unread, "pools": peering}


def _entries(
    read: ReadObjects, omaps: Mapping[PoolNamespace, Omap], arguments: Arguments, unread: list[str]
) -> list[images.Entry]:
    with_others = arguments.get("with_others")
    places = [
        place
        for place, omap in omaps.items()
        if with_others or any(key.startswith(b"image_") for key in omap)
    ]
    entries = []
    for at, found in enumerate(images.read_directories(read, places, arguments.get("id", ""))):
        listed = [entry for entry in found.entries if entry.trash is None]
        entries += [entry for entry in listed if entry.mirroring or with_others]
        if found.code:
            unread.append("{}/{}/".format(*places[at]))
    return entries


def _journal_tags(
    read: ReadObjects, entries: Sequence[images.Entry], described: Sequence[Row]
) -> dict[str, Omap]:
    modes = [image.get("mirroring", {}).get("mode") for image in described]
    wanted = [entry for at, entry in enumerate(entries) if modes[at] == "journal"]
    found = read([entry.read(f"journal.{entry.id}", "tag_") for entry in wanted])
    return {entry.key: found[at].omap for at, entry in enumerate(wanted) if not found[at].code}


def _history(entry: images.Entry, image: Row, journals: Mapping[str, Omap]) -> Row | None:
    """Return the image's marks and its role; None if they cannot be read."""
    if "error" in image or "mirroring" not in image:
        return None
    try:
        if image["mirroring"]["mode"] == "snapshot":
            marks = marks_of_snapshots(entry.header.omap)
        else:
            marks = marks_of_journal(journals[entry.key])
    except (UnknownFormat, KeyError):
        return None
    return {
        "marks": marks,
        "primary": bool(marks) and marks[-1].role == Role.PRIMARY,
        "is_read_only": "non-primary" in image["features"],
        "resync_requested": is_resync_requested(entry.header.omap),
    }


def _basics(entry: images.Entry, image: Row) -> Row:
    parent = image.get("parent")
    metadata = image.get("metadata", {})
    snapshots = [snapshot for snapshot in image.get("snapshots", ()) if "primary" not in snapshot]
    names = [snapshot["name"] for snapshot in snapshots]
    return {
        **entry.bare_row(),
        "created": image.get("created", 0),
        "kept_snapshot": max((name for name in names if name.startswith(KEPT)), default=""),
        "incomplete_snapshots": [name for name in names if name.startswith(INCOMPLETE)],
        "size": image.get("size", 0),
        "used": image.get("used"),
        "data_pool": image.get("data_pool"),
        "error": image.get("error", ""),
        "is_clone": parent is not None and not parent["only_snapshots"],
        "is_discarded": rbd.DISCARDED in metadata and entry.name.startswith("discarded-"),
        "enabled_by_calamari": rbd.INTERVAL in metadata,
        "drill_snapshots": [
            [snapshot["name"], snapshot["id"], snapshot["size"]]
            for snapshot in snapshots
            if snapshot["name"].startswith(DRILL_SNAPSHOT) and snapshot.get("kind") == "user"
        ],
    }


def _peering(
    pool: int,
    omaps: Mapping[PoolNamespace, Omap],
    schedules: mirror_schedules.Schedules | None,
    daemons: Mapping[int, list[Row]] | None,
) -> Row:
    namespaces = {name: omap for (of_pool, name), omap in omaps.items() if of_pool == pool}
    intervals = None
    if schedules is not None:
        intervals = {
            name: mirror_schedules.interval_of(schedules, pool, name, "") for name in namespaces
        }
    return {
        "mirror_uuid": namespaces[""].get(b"mirror_uuid", b"").decode(errors="replace"),
        "peers": [peer._asdict() for peer in peers_in(namespaces[""])],
        "modes": {name: _mode(omap) for name, omap in namespaces.items()},
        "intervals": intervals,
        "daemons": None if daemons is None else daemons.get(pool, []),
    }


def _delete_delays(read: ReadObjects, pools: list[int]) -> dict[int, str]:
    """Return what `rbd config pool set` has stored; empty if nothing. A pool that cannot be read is missing."""
    key = f"metadata_conf_{rbd.DELETE_DELAY}"
    return {
        pools[at]: found.omap.get(key.encode(), b"")[:20].decode(errors="replace")
        for at, found in enumerate(read([Read(pool, "", "rbd_info", key) for pool in pools]))
        if found.code in (0, errno.ENOENT)
    }


def _mode(omap: Omap) -> str:
    with contextlib.suppress(UnknownFormat):
        return formats.mirror_mode(omap)
    return "unknown"


def _mirroring_objects(
    read: ReadObjects, pools: list[int], unread: list[str]
) -> dict[PoolNamespace, Omap]:
    places = []
    for at, names in enumerate(read([Read(it, "", "rbd_namespace", "name_") for it in pools])):
        if names.code in (0, errno.ENOENT):
            places += [(pools[at], key[5:].decode(errors="replace")) for key in (b"", *names.omap)]
        else:
            unread.append(f"{pools[at]}/")
    omaps: dict[PoolNamespace, Omap] = {}
    for at, found in enumerate(read([Read(*place, "rbd_mirroring", "") for place in places])):
        if found.code in (0, errno.ENOENT):
            omaps[places[at]] = found.omap
        else:
            unread.append("{}/{}/".format(*places[at]))
    return omaps


def _receivers(omap: Omap | None) -> list[str]:
    """The mirror uuids of the pool's peers that get its images; "" for one that is not known."""
    if omap is None:
        return [""]
    return [peer.mirror_uuid for peer in peers_in(omap) if peer.receives]


def _row(
    entry: images.Entry,
    image: Row,
    omap: Omap,
    peers: Sequence[str],
    schedules: mirror_schedules.Schedules | None,
) -> Row:
    mode = image["mirroring"]["mode"]
    primary = image["mirroring"].get("primary")
    global_id = formats.global_id(entry.mirroring)
    keys = [f"status_global_{global_id}"]
    if primary:
        keys = [f"remote_status_global_{global_id}_{peer}" for peer in peers]
    statuses = [_status(omap.get(key.encode(), b""), image.get("created", 0)) for key in keys]
    interval = is_scheduled = None
    if mode == "snapshot":
        here = mirror_schedules.interval_of(schedules or {}, entry.pool, entry.namespace, entry.id)
        is_certain = primary and schedules is not None
        interval = here if is_certain else rbd.noted_interval(image) or here
        is_scheduled = bool(here) if is_certain else None
    return {
        **_basics(entry, image),
        **min(statuses, default=Status())._asdict(),
        "global_id": global_id,
        "mode": mode,
        "interval": interval,
        "is_scheduled": is_scheduled,
        "has_peer": bool(keys),
    }


def _status(raw: bytes, created: int) -> Status:
    try:
        state, description, updated = status_of(raw)
    except UnknownFormat:
        return Status()
    if updated < created:  # it is about the copy that a resync has deleted
        return Status()
    if state != REPLAYING:
        return Status(description=description[:200])
    copied = _COPY_TIME.search(description)
    return Status(int(copied[1]) if copied else 0, updated)


COMMANDS = commands_of(
    "calamari rbd mirror",
    {
        "copies": copies,
        "read_many": many.read,
        "change_many": many.change,
        "schedule": mirror_schedules.ensure,
        "reports": mirror_reports.reports,
        "await_primary": mirror_reports.await_primary,
    },
)
