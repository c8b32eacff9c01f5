"""The agent's commands for images (docs/dev/agent.md).

Each checks, right before it changes anything, that the name still belongs to the image with the
given id. Each may run again after it was killed at any point.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import re
import time
import zlib
from collections.abc import Container, Iterator
from typing import Any

from ..containers.object_reader import Read
from ..managing import own_caps
from ..mon_client import MonClient
from ..objects import reader_of
from ..own_commands import Arguments, commands_of
from ..protocol import rbd
from ..protocol.answers import contains
from ..protocol.problems import CommandError
from ..protocol.rbd import DONE_BY, ROLLING_BACK, TEMPORARY, USAGE_LIMIT
from . import caps, encryption, images, object_map, program
from .formats import Row
from .unreadable import Causes

WATCH_TIMEOUT = 40.0
"""Seconds within which OSDs drop the watch of a killed client, such as our own last attempt."""
_WATCHER = re.compile(r"watcher=(?:v[12]:|any:)?(\S+) (\S+) cookie=")


def state(client: MonClient, image: Arguments) -> Row | None:
    """The row of the image with this `id`, or else this `name`; None if there is none."""
    with reader_of(client) as read:
        place = image["pool_id"], image["namespace"]
        image_id = image.get("id") or images.id_of(read, place, image["name"])
        (directory,) = images.read_directories(read, [place], image_id)
        field = "id" if image.get("id") else "name"
        found = [
            each
            for each in directory.entries
            if getattr(each, field) == image[field]
            if field == "id" or each.trash is None
        ][:1]
        images.read_headers(read, found)
        code = directory.code or next((each.header.code for each in found), 0)
        if code not in (0, errno.ENOENT):
            # A change follows, so an operator is asked for its cap at once
            cause = Causes(client, caps.TO_CHANGE).of(image["pool_id"], code)
            if cause["code"] == "no_change_caps" and own_caps.obtain(client, caps.TO_LIST):
                return state(client, image)
            raise CommandError.from_problem(code, cause)
        rows = images.Describer(client, read, {image["pool_id"]: image["pool"]}).rows(found)
    return {"trash": None, "mirroring": None, "error": None, **rows[0]} if rows else None


def watchers(client: MonClient, image: Arguments) -> list[Row]:
    """The clients that have it open. `without_mirror`: except for rbd-mirror daemons, which also
    watch the object `rbd_mirroring`."""
    found = _watchers_of(client, image, f"rbd_header.{image['id']}")
    daemons = _mirror_daemons(client, image) if image.get("without_mirror") else []
    return [each for each in found if each not in daemons]


def mirror_instances(client: MonClient, image: Arguments) -> list[int]:
    """Return the instance ids of the rbd-mirror daemons of all sites that watch this namespace."""
    return [int(watcher["client"].rpartition(".")[2]) for watcher in _mirror_daemons(client, image)]


def _mirror_daemons(client: MonClient, image: Arguments) -> list[Row]:
    try:
        return _watchers_of(client, image, "rbd_mirroring")
    except CommandError as error:
        if error.code != errno.ENOENT:  # the namespace has never been mirrored
            raise
        return []


def _watchers_of(client: MonClient, image: Arguments, name: str) -> list[Row]:
    place = rbd.place_args(image["pool"], image["namespace"])
    listed = program.query(client, "rados", [*place, "listwatchers", name])
    lines = str(listed or "").splitlines()
    found = [_WATCHER.match(line) for line in lines]
    if not all(found):
        raise CommandError(errno.EPROTO, f"Unexpected list of watchers: {lines!r:.200}")
    return [{"address": each[1], "client": each[2]} for each in found if each]


def query(client: MonClient, arguments: Arguments) -> Any:
    return program.query(client, "rbd", [*arguments["args"], "--format=json"], USAGE_LIMIT)


def change(client: MonClient, arguments: Arguments) -> None:
    """Run `rbd` with `args`, unless the image's row shows the effect already: it contains `effect`
    or, with `present` False, it does not."""
    if "image" in arguments:
        row, effect = state(client, arguments["image"]), arguments.get("effect")
        # That an effect is absent from a missing or unreadable image proves only its removal
        is_evidence = effect == {} or (effect and row and not row["error"])
        if is_evidence and contains(row, effect) == arguments["present"]:
            if row and arguments["args"][:2] == ["snap", "create"]:
                _finish_snapshot(client, arguments, row)
            return
        _check(client, arguments, row)
        _check_operation(client, arguments, row)
    program.change(
        client, arguments["args"], arguments.get("tolerated", ()), arguments.get("limit")
    )


def _finish_snapshot(client: MonClient, arguments: Arguments, row: Row) -> None:
    """librbd adds a snapshot to the header, and then writes its object map. After a kill in
    between, the snapshot is listed but cannot be cloned."""
    name = arguments["effect"]["snapshots"][0]["name"]
    snapshot_id = next(each["id"] for each in row["snapshots"] if each["name"] == name)
    if "object-map" in row["features"] and not object_map.exists(client, row, snapshot_id):
        _change_checked(client, arguments, "object-map rebuild", f"--snap={name}")


def rename(client: MonClient, arguments: Arguments) -> None:
    """`change`, after cleaning up what a rename that was killed has left."""
    image = arguments["image"]
    with _exclusive(client, image["id"]):
        _remove_stray_ids(client, image, [image["name"], arguments["effect"]["name"]])
        change(client, arguments)


def _remove_stray_ids(client: MonClient, image: Arguments, names: list[str]) -> None:
    """librbd writes `rbd_id.<new name>`, changes the directory, and then removes the old object.
    One that is left blocks its name."""
    row = state(client, image)
    others = [f"rbd_id.{name}" for name in names if row and name != row["name"]]
    with reader_of(client) as read:
        found = read([Read(image["pool_id"], image["namespace"], it, None, 256) for it in others])
    for at, name in enumerate(others):
        if found[at].data[4:] == image["id"].encode():
            place = rbd.place_args(image["pool"], image["namespace"])
            program.query(client, "rados", [*place, "rm", name])


@contextlib.contextmanager
def _exclusive(client: MonClient, image_id: str) -> Iterator[None]:
    """Among this host's jobs, or one would take the other's traces for those of a killed one."""
    with (client.settings.make_state_dir() / f"rbd-{client.conf.fsid}.lock").open("w") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX, 1, zlib.crc32(image_id.encode()))
        yield


def flatten(client: MonClient, arguments: Arguments) -> None:
    """librbd before 18.2.5 and 19.2.1 skips objects that the object map wrongly marks as existing,
    and so loses their data (Ceph's bug 68998). A flatten that is killed leaves such marks. The
    image's lock owner may do the work, and its release is unknown: so the map is always checked,
    and a wrong one is disabled meanwhile. `object_map`: the image had one when it was planned."""
    client.tools.require_may_open_data()
    image = arguments["image"]
    with _exclusive(client, image["id"]):
        row = _readable(client, arguments)
        try:
            if contains(row, arguments["effect"]):
                _check_operation(client, arguments, row)
                if "object-map" in row["features"] and not object_map.is_consistent(client, row):
                    _change_checked(client, arguments, "feature disable", "object-map")
                _change_checked(client, arguments, "flatten")
        finally:
            if arguments["object_map"]:
                _restore_object_map(client, arguments)


def _restore_object_map(client: MonClient, arguments: Arguments) -> None:
    row = _readable(client, arguments)
    if "object-map" not in row["features"]:
        _change_checked(client, arguments, "feature enable", "object-map")
    if "used" not in row:  # it was disabled, or is flagged as invalid
        _change_checked(client, arguments, "object-map rebuild")


def _readable(client: MonClient, arguments: Arguments) -> Row:
    """The image's row. Raises CommandError."""
    row = state(client, arguments["image"])
    _check(client, arguments, row)
    assert row
    if row["error"]:
        raise CommandError(errno.EIO, row["error"])
    return row


def _change_checked(client: MonClient, arguments: Arguments, verb: str, *more: str) -> None:
    """An earlier step may have taken hours, in which the name has passed to another image."""
    row = _readable(client, arguments)
    place = rbd.place_args(arguments["image"]["pool"], row["namespace"])
    words = [*verb.split(), *place, f"--image={row['name']}", *more]
    program.change(client, words, limit=arguments.get("limit"))


def make(client: MonClient, arguments: Arguments) -> None:
    """Create, clone or copy under a temporary name, so that the name only ever has a whole image,
    and so that an image of somebody else is never taken for ours."""
    target, token = arguments["target"], arguments["token"]
    if existing := state(client, target):
        if existing.get("metadata", {}).get(DONE_BY) == token:
            return
        raise CommandError(errno.EEXIST, f"There is an image {target['name']} already")
    place = rbd.place_args(target["pool"], target["namespace"])
    name = TEMPORARY + token
    temporary = [*place, f"--image={name}"]
    _remove_temporary(client, target, name)
    if "image" in arguments:
        source = state(client, arguments["image"])
        _check(client, arguments, source)
        _check_operation(client, arguments, source)
    try:
        option = "--dest" if "image" in arguments else "--image"
        program.change(client, [*arguments["args"], f"{option}={name}"])
        for key, value in {**arguments["metadata"], DONE_BY: token}.items():
            program.change(client, ["image-meta", "set", *temporary, "--", key, value])
        destination = rbd.place_args(target["pool"], target["namespace"], "dest-")
        program.change(client, ["rename", *temporary, *destination, f"--dest={target['name']}"])
    except CommandError:
        _remove_temporary(client, target, name)
        raise


def _remove_temporary(client: MonClient, target: Arguments, name: str) -> None:
    """`rbd rm` also removes the beginnings of an image that is in no directory."""
    if row := state(client, {**target, "name": name}):
        image = {**target, "name": name, "id": row["id"]}
        _remove_stray_ids(client, image, [target["name"]])
        if not row["error"]:
            _require_unused(client, image, accepted=())
    place = rbd.place_args(target["pool"], target["namespace"])
    program.change(client, ["rm", *place, f"--image={name}"], [errno.ENOENT])


def rollback(client: MonClient, arguments: Arguments) -> None:
    """Nothing in an image shows that a rollback has stopped half-way, so its metadata does."""
    client.tools.require_may_open_data()  # before the image is marked
    image, token = arguments["image"], arguments["token"]
    named = [*rbd.place_args(image["pool"], image["namespace"]), f"--image={image['name']}"]
    with _exclusive(client, image["id"]):
        row = state(client, image)
        if not contains(row, {"metadata": {DONE_BY: token}}):
            _check(client, arguments, row)
            if row and _has_map_of_snapshot(row):
                _change_checked(client, arguments, "object-map rebuild")
                _check(client, arguments, state(client, image))
            mark = f"{image['id']}@{arguments['snapshot']['name']}"
            program.change(client, ["image-meta", "set", *named, "--", ROLLING_BACK, mark])
            program.change(client, arguments["args"])
            program.change(client, ["image-meta", "set", *named, DONE_BY, token])
        program.change(client, ["image-meta", "remove", *named, ROLLING_BACK], [errno.ENOENT])


def _has_map_of_snapshot(row: Row) -> bool:
    """librbd rolls the object map back before the objects. After an unfinished rollback, the next
    would skip the objects that are newer than the snapshot, and their data would come back."""
    is_unfinished = row.get("metadata", {}).get(ROLLING_BACK, "").startswith(f"{row['id']}@")
    return is_unfinished and "object-map" in row["features"]


def _check(client: MonClient, arguments: Arguments, row: Row | None) -> None:
    """Raises CommandError unless it is the image, and the snapshot, that the user has seen."""
    image = arguments["image"]
    accepted = arguments.get("accepted_clients", ())
    if row and arguments.get("unused") and _require_unused(client, image, accepted):
        row = state(client, image)
    if not row or row["name"] != image["name"] or (row["trash"] is not None) != image["in_trash"]:
        raise CommandError(
            errno.ESTALE, f"Image {image['name']} was renamed, removed or restored meanwhile"
        )
    if "snapshot" in arguments and not contains(row, {"snapshots": [arguments["snapshot"]]}):
        name = arguments["snapshot"]["name"]
        raise CommandError(errno.ESTALE, f"Snapshot {name} was renamed or removed meanwhile")


def _check_operation(client: MonClient, arguments: Arguments, row: Row | None) -> None:
    """Refuses what `rbd` would do although it does damage. Raises CommandError."""
    assert row
    image, operation = arguments["image"], arguments.get("operation")
    if operation == "remove" and "group" in row:
        raise CommandError(errno.EMLINK, f"Image {image['name']} was added to a group meanwhile")
    if operation in rbd.NEED_PASSPHRASES and row.keys() & {"parent", "by_librbd"}:
        encryption.require_one_key(client, image, arguments.get("snapshot", {}).get("name"))


def _require_unused(client: MonClient, image: Arguments, accepted: Container[str]) -> bool:
    """Whether it had to wait. `accepted` has the addresses of clients that may have it open."""
    deadline, waited = time.monotonic() + WATCH_TIMEOUT, False
    while found := [it for it in watchers(client, image) if it["address"] not in accepted]:
        if time.monotonic() > deadline:
            addresses = ", ".join(each["address"] for each in found[:5])
            raise CommandError(errno.EBUSY, f"Image {image['name']} is in use by {addresses}")
        time.sleep(2)
        waited = True
    return waited


COMMANDS = commands_of(
    "calamari rbd",
    {
        "state": state,
        "watchers": watchers,
        "query": query,
        "change": change,
        "rename": rename,
        "flatten": flatten,
        "make": make,
        "rollback": rollback,
    },
)
